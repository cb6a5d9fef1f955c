import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { Reading } from "../../../../remote/probe/probe";
import type { Command } from "../../../../remote/ssh/access";
import type { IntendedRole, StartCheck } from "../../../api/start-checks";
import { buildHostOrContainerCommand, findContainer } from "../../control/container";
import { parseServiceControl } from "../../control/service-control";

export interface StartedMember {
  readonly member: string;
  readonly node: string;
  readonly memberConfig: { readonly settings: { readonly control: string; readonly account: string } };
  readonly liveness: Reading<{ readonly kind: "not-running" } | { readonly kind: "running"; readonly pid: number }>;
}

interface Validator {
  /** A read-only command, with paths as the server sees them. */
  readonly argv: Command["argv"];
  /** Matches only output that proves a fault. The first group, or else the whole match, is quoted. */
  readonly complaint: RegExp;
  /** Replaces the general text. The complaint becomes its parameter `problem`. */
  readonly message?: Message;
  readonly isWarning?: boolean;
}

/** Runs a validator as the server's account: on its host, in its container, or in a copy of its stopped container. */
export function createValidatorCheck(
  target: StartedMember,
  { argv, complaint: { source, flags }, message, isWarning = false }: Validator,
): StartCheck {
  const { control, account } = target.memberConfig.settings;
  const state = findPid(target) === null ? "stopped" : "running";
  return {
    kind: "validates",
    command: buildHostOrContainerCommand(parseServiceControl(control), account, argv, state),
    complaint: { source, flags },
    message: message ?? createMessage("control/configuration-invalid", { member: target.member, problem: "" }),
    isWarning,
  };
}

/** The margin covers the rounding of the boot time. */
const editedFilesScript = `read -r line <"/proc/$1/stat" || exit; root=$2; shift 2
ticks=$(echo "\${line##*) }" | cut -d' ' -f20); boot=$(sed -n 's/^btime //p' /proc/stat); edited=
for file; do [ "$(stat -Lc %Y "$root$file")" -gt $((boot + ticks / 100 + 2)) ] && edited="$edited, $file"; done 2>/dev/null
[ -z "$edited" ] || echo "edited \${edited#, }"`;

/** Warns about files that changed after the process started. Leave out files that the server rewrites or reloads. */
export function listEditedFileChecks(target: StartedMember, paths: readonly string[]): readonly StartCheck[] {
  const pid = findPid(target);
  const files = paths.filter((path) => path.startsWith("/"));
  const { control, account } = target.memberConfig.settings;
  if (pid === null || files.length === 0) return [];
  const container = findContainer(parseServiceControl(control));
  // An entry script writes the container's own files again at each start, so only mounted files can hold an edit.
  const kept = files.filter(
    (path) => container?.mounts.some(({ destination }) => `${path}/`.startsWith(`${destination}/`)) ?? true,
  );
  const root = container === null ? "" : `/proc/${pid}/root`;
  return [
    {
      kind: "validates",
      command: {
        argv: ["/bin/sh", "-c", editedFilesScript, "sh", String(pid), root, ...kept],
        runAs: container === null ? account : "root",
      },
      complaint: { source: "^edited (.+)", flags: "m" },
      message: createMessage("control/files-edited", { member: target.member, problem: "" }),
      isWarning: true,
    },
  ];
}

/** Compares a role with what the member's entry script, unit and command line do. Add it to a step on the member's host. */
export function createRoleCheck(
  { member, memberConfig }: Pick<StartedMember, "member" | "memberConfig">,
  intended: IntendedRole,
): StartCheck {
  const { control, account } = memberConfig.settings;
  return { kind: "starts-as", member, control, account, ...intended };
}

function findPid({ liveness }: StartedMember): number | null {
  return liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : null;
}
