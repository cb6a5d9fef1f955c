// The checks that engines without a validator apply to the configuration of a server's next start.
import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { getFileOwner, locateOnHost, readOnHost, type FilteredFile, type ServerOnHost } from "./read";

export function assessUnreadConfiguration({ member }: ServerOnHost, file?: FilteredFile): PartialRecoveryPlan {
  if (file?.kind === "absent")
    return { blockers: [createMessage("safety/start.file-missing", { member, path: file.path })] };
  // A container's entry script writes the files that are not on a volume, and has a check of its own.
  if (file?.kind === "unread" && file.reason.code === "safety/start.path-unknown") return {};
  return { warnings: [createWarning("safety/start.configuration-unread", ["start-fails unchecked"], { member })] };
}

export function refuseInvalidSettings({ member }: ServerOnHost, settings: readonly string[]): PartialRecoveryPlan {
  return { blockers: settings.map((setting) => createMessage("safety/start.setting-invalid", { member, setting })) };
}

/** Refuses a restart with valid settings, such as `port = 3307`, that would take the server away from its clients or peers. */
export function refuseDisruptiveSettings({ member }: ServerOnHost, settings: readonly string[]): PartialRecoveryPlan {
  const problem = settings.join(", ");
  return { blockers: problem === "" ? [] : [createMessage("safety/start.setting-disrupts", { member, problem })] };
}

type KnownValue = string | number | null | undefined;

/** Refuses a start if a setting that must stay the same for the life of the data is known to differ. */
export function requireSameSetting(
  { member }: ServerOnHost,
  setting: string,
  configured: KnownValue,
  actual: KnownValue,
): PartialRecoveryPlan {
  if (configured == null || actual == null || String(configured) === String(actual)) return {};
  return {
    blockers: [
      createMessage("safety/start.setting-changed", {
        member,
        setting,
        configured: String(configured),
        actual: String(actual),
      }),
    ],
  };
}

/** Refuses a start that would leave the data behind in its old directory. Data that was moved along passes. */
export function requireDataInPlace(
  server: ServerOnHost,
  setting: string,
  { configured, saved }: { readonly configured: readonly string[]; readonly saved: readonly string[] },
  hasData: (directory: string) => boolean | null,
): PartialRecoveryPlan {
  const dropped = saved.filter((path) => !configured.includes(path) && hasData(path) === true);
  const added = configured.filter((path) => !saved.includes(path));
  // Dropping one of several directories without a substitute is the usual way to retire a disk.
  return dropped.length > 0 && added.length > 0 && added.every((path) => hasData(path) === false)
    ? requireSameSetting(server, setting, configured.join(","), saved.join(","))
    : {};
}

/**
 * Checks files such as key stores, given by their paths as the server sees them. An unreadable file is only a warning,
 * because a unit can grant groups that the account lacks. Files under /run are usually created by the start.
 */
export function requireFiles(
  server: ServerOnHost,
  lookUp: PlanLookup,
  paths: readonly (string | null | undefined)[],
): PartialRecoveryPlan {
  const located = paths
    .flatMap((path) => locateOnHost(server, path) ?? [])
    .filter((path) => !/^(\/var)?\/run\/|\$/.test(path));
  if (located.length === 0) return {};
  const owner = getFileOwner(server);
  const script = `for file in ${quoteShellArgs(located)}; do
 if is_absent "$file"; then printf 'absent %s\\n' "$file"
 elif [ ! -r "$file" ] && [ "$(id -un)" = ${quoteShellArgs([owner])} ]; then printf 'unreadable %s\\n' "$file"; fi
done`;
  const text = readOnHost(server, lookUp, script, [owner, null]);
  if (typeof text !== "string") return assessUnreadConfiguration(server);
  const describe = (state: string) =>
    located
      .filter((path) => text.split("\n").includes(`${state} ${path}`))
      .map((path) => createWarning("safety/start.file-missing", ["start-fails now"], { member: server.member, path }));
  return { blockers: describe("absent"), warnings: describe("unreadable") };
}
