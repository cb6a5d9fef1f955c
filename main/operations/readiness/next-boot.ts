// Reads what each running server would find at its next boot: its mounts, its start commands and its saved configuration.
import { createMessage } from "../../../contract/i18n/message";
import { groupBy } from "../../../contract/logic/lists";
import { hasTrait } from "../../../contract/logic/traits";
import type { Engine } from "../../engines/api/engine";
import { resolveLookups } from "../../engines/api/lookups";
import type { MemberConfig, MemberProbeResults, SettingFields } from "../../engines/api/member";
import { remarkOnStart, toRemarks, type RebootRemark } from "../../engines/api/reboot";
import type { PlanLookup } from "../../engines/api/recovery";
import { listHostPaths } from "../../engines/shared/investigate/path-state";
import { buildBootMountsScript, findMountProblem, parseBootMounts } from "../../engines/shared/prediction/boot-mounts";
import { inspectOpenFiles } from "../../engines/shared/prediction/open-files";
import { inspectStartCommands, validateForBoot } from "../../engines/shared/prediction/start-commands";
import { readOnHost, type FileOwningServer, isInContainer } from "../../engines/shared/start/server-files/read";
import { createOnDemandReader } from "../../monitor/activity/server-load";
import { findPid } from "../../remote/probe/server-pid";
import type { Probes } from "../../remote/probe/probe";
import { describeProbeError } from "../../remote/probe/run-probes";
import type { Services } from "../../services";
import { SshError } from "../../remote/ssh/ssh-error";
import { loadKnownPrograms } from "../../engines/registry";

type Deps = Pick<Services, "access" | "wire" | "clock">;

/** Returns the remarks by member. The servers of one host are read in turn, to leave SSH channels for the polls. */
export async function inspectNextBoots<F extends SettingFields, P extends Probes, S>(
  deps: Deps,
  engine: Engine<F, P, S>,
  snapshot: S,
  servers: readonly MemberProbeResults<F, P>[],
): Promise<ReadonlyMap<string, readonly RebootRemark[]>> {
  const remarks = new Map<string, readonly RebootRemark[]>();
  const inspectHost = async (own: typeof servers): Promise<void> => {
    for (const server of own) {
      const { member, node } = server.memberConfig;
      try {
        remarks.set(member, await inspectServer(deps, engine, snapshot, server));
      } catch (error) {
        if (!(error instanceof SshError)) throw error;
        remarks.set(member, toRemarks("unread", describeProbeError(error, node)));
      }
    }
  };
  await Promise.all(groupBy(servers, ({ memberConfig }) => memberConfig.node).map(inspectHost));
  return remarks;
}

async function inspectServer<F extends SettingFields, P extends Probes, S>(
  deps: Deps,
  engine: Engine<F, P, S>,
  snapshot: S,
  { memberConfig, reachability, readings }: MemberProbeResults<F, P>,
): Promise<readonly RebootRemark[]> {
  if (reachability.state === "unreachable") return toRemarks("unread", reachability.reason);
  const { member, node, settings } = memberConfig;
  const server = { member, control: String(settings["control"] ?? ""), account: String(settings["account"] ?? "") };
  const read = createOnDemandReader(deps);
  const { own, configuration, damage } = await resolveLookups(read, (lookUp) => ({
    own: engine.model.inspectReboot?.(snapshot, member, lookUp) ?? {},
    damage: engine.recovery.safety?.describeStart(snapshot, member, lookUp)?.damage,
    configuration: engine.recovery.safety?.inspectConfiguration?.(snapshot, member, lookUp) ?? {},
  }));

  const listed = engine.health.diagnostics?.listFiles(memberConfig, snapshot).directories ?? [];
  const withData = own.keepsNoData === true ? [] : listDataDirectories(engine, snapshot, memberConfig);
  const directories = {
    data: [...listHostPaths(server, withData), ...(own.directories ?? [])],
    all: listHostPaths(
      server,
      listed.map(({ path }) => path),
    ),
  };
  const owner = { member, node, reachability, memberConfig: { settings: server } };
  const remarks = [
    ...(await resolveLookups(read, (lookUp) => inspectMounts(owner, directories, lookUp))),
    ...(own.remarks ?? []),
    ...remarkOnStart(configuration),
    ...toRemarks("start-fails", ...(damage?.faults ?? [])),
  ];
  if (withData.length > 0 && directories.data.length === 0) {
    // A container without a volume keeps its data in its own layer, which outlasts a reboot.
    const kind = isInContainer(owner) ? "limit" : "unread";
    remarks.push(...toRemarks(kind, createMessage("prediction/boot.no-directory", { member })));
  }

  const pid = findPid(readings);
  if (pid !== null)
    remarks.push(...(await resolveLookups(read, (lookUp) => inspectOpenFiles(owner, pid, directories.data, lookUp))));

  const access = deps.access.node(node);
  for (const check of engine.recovery.safety?.listStartChecks(snapshot, member) ?? [])
    if (check.kind === "validates") remarks.push(...(await validateForBoot(access, server, check)));
  return [...remarks, ...(await inspectStartCommands(access, server, own.role, await loadKnownPrograms()))];
}

/** The paths are those that the server sees. */
export function listDataDirectories<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  snapshot: S,
  memberConfig: MemberConfig<F>,
): readonly string[] {
  if (hasTrait(engine.traits, `${engine.id}/title`, "no-data")) return [];
  const listed = engine.health.diagnostics?.listFiles(memberConfig, snapshot).directories ?? [];
  return listed.filter(({ content }) => content !== "investigate/content.logs").map(({ path }) => path);
}

function inspectMounts(
  server: FileOwningServer & { readonly member: string },
  { data, all }: Readonly<Record<"data" | "all", readonly string[]>>,
  lookUp: PlanLookup,
): readonly RebootRemark[] {
  const directories = [...new Set([...data, ...all])].filter((path) => path.startsWith("/"));
  if (directories.length === 0) return [];
  const text = readOnHost(server, lookUp, buildBootMountsScript(directories));
  if (typeof text !== "string") return toRemarks("unread", text.reason);
  const host = parseBootMounts(text);
  const problems = directories.flatMap((directory) => {
    const holdsData = data.includes(directory);
    const problem = findMountProblem(host, directory, holdsData);
    return problem === undefined ? [] : { ...problem, holdsData };
  });
  return groupBy(problems, ({ point }) => point).flatMap(([{ kind, point, holdsData }]) => {
    const message = createMessage(`prediction/mount.${kind}`, { member: server.member, node: server.node, point });
    if (kind === "scripted") return toRemarks("unread", message);
    return toRemarks(holdsData ? "returns-empty" : "returns-changed", message);
  });
}
