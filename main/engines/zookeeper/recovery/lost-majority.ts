import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../api/plan-parts";
import { uniqueIdPlaceholder, type PlanLookup } from "../../api/recovery";
import { hasReadingFailed } from "../../shared/health/failed-readings";
import { readWithPermission } from "../../shared/start/cold-start/copy-data";
import { createLostMemberFence, hasLockNotice, lockNotice } from "../../shared/start/cold-start/fence-lost";
import { createContinueAction } from "../../shared/start/cold-start/lost-majority";
import { buildFileStep } from "../../shared/start/cold-start/steps";
import { checkFilesUnmanaged } from "../../shared/control/configuration-manager";
import { buildRewriteFileArgv } from "../../shared/plans/rewrite-file";
import { getFileOwner, locateOnHost } from "../../shared/start/server-files/read";
import { readDataDirectories, readSettings } from "./safety/configuration";
import { readServerHistory } from "./safety/history";
import { findVotingServers } from "./safety/start";
import {
  getConfiguredServerList,
  hasHierarchicalQuorum,
  listServersServingClients,
  listVoters,
  type EnsembleSnapshot,
  type ZookeeperServer,
} from "../snapshot";
import { checks, conditions } from "./conditions";
import { formatZxid } from "./start-cluster";
import { zookeeperServerStepBuilders } from "./steps";
import { buildFlushCommand } from "../../shared/control/portable-shell";
import { checkSingleVoter } from "./single-voter";

export const continueWithoutLost = createContinueAction<EnsembleSnapshot, ZookeeperServer>({
  engine: "zookeeper",
  answers: ["zookeeper/QuorumLost", "zookeeper/NoLeader"],
  describeQuorum: (snapshot) => {
    const { voters, quorumSize } = findVotingServers(snapshot);
    return { voters, neededCount: quorumSize, isServing: checks.noQuorum(snapshot) !== null };
  },
  readData: (server, lookUp) => readServerHistory(server, lookUp).data,
  formatPosition: formatZxid,
  listDataDirectories: (server, lookUp) =>
    Object.values(readDataDirectories(server, lookUp)).map((path) => locateOnHost(server, `${path}/version-2`)),
  outage: () => conditions.noQuorum(),
  planContinuation: (snapshot, survivors, lookUp) => {
    const managed = checkFilesUnmanaged(survivors, "voters");
    if (managed.length > 0) return { blockers: managed };
    if (survivors[0].memberConfig.settings.isRunByHbase)
      return { blockers: [createMessage("zookeeper/list-in-hbase")] };
    const voterIds = listVoters(snapshot).map(({ id }) => id);
    const keptIds = survivors.map(({ serverId }) => serverId);
    const isUnderstood =
      keptIds.every((id) => voterIds.includes(id)) && voterIds.length === findVotingServers(snapshot).voters.length;
    if (hasHierarchicalQuorum(snapshot) || !isUnderstood)
      return { blockers: [createMessage("zookeeper/shrink-by-hand", { member: survivors[0].member })] };
    const lostIds = voterIds.filter((id) => !keptIds.includes(id));
    const single = survivors.length === 1 ? checkSingleVoter(survivors[0], lookUp) : {};
    return mergePartialRecoveryPlans(single, ...survivors.map((server) => planShorterList(server, lostIds, lookUp)), {
      steps: survivors.map((server) => zookeeperServerStepBuilders.start(server, [conditions.runs(server.member)])),
      goal: survivors.map(({ member }) => conditions.serves(member)),
      warnings: [createWarning("zookeeper/warning.shrunk", [])],
    });
  },
});

/** A standalone server could not take in new servers, and would not begin a new epoch. A dynamic file may hold only servers. */
const shrinkProgram = String.raw`$0 ~ "^[ \t]*(server[.](" word[1] ")|standaloneEnabled)[ \t]*=" { next }
{ print }
END { if (word[2] == "static") print "standaloneEnabled=false" }`;
const keepAndRunScript = `file=$1; cp -pL "$1" "$1.copy-$2" && shift 2 && "$@" &&
${buildFlushCommand('"$file"')} && ${buildFlushCommand('"$(dirname "$(readlink -f "$file")")"')} && echo "changed $file"`;

/** The dynamic file keeps its name, and so its version. With a lower one, the server would adopt the list of a lost server. */
function planShorterList(server: ZookeeperServer, lostIds: readonly number[], lookUp: PlanLookup): PartialRecoveryPlan {
  const { member, node, memberConfig } = server;
  const dynamic = readSettings(server, lookUp).settings.get("dynamicConfigFile");
  const files = Object.entries({ static: memberConfig.settings.configFile, ...(dynamic !== undefined && { dynamic }) });
  return mergePartialRecoveryPlans(
    ...files.map(([kind, file]): PartialRecoveryPlan => {
      const path = locateOnHost(server, file);
      const access =
        path === null
          ? null
          : readWithPermission(
              server,
              lookUp,
              `f=$(readlink -f ${quoteShellArgs([path])}); [ -w "$f" ] && [ -w "\${f%/*}/" ] || echo closed`,
            );
      if (path === null || access === null)
        return { blockers: [createMessage("zookeeper/shrink-by-hand", { member })] };
      const rewrite = buildRewriteFileArgv(path, shrinkProgram, [lostIds.join("|"), kind]);
      const step = buildFileStep(
        createMessage("zookeeper/step.shrink", { member, path }),
        node,
        {
          argv: ["/bin/sh", "-c", keepAndRunScript, "sh", path, uniqueIdPlaceholder, ...rewrite],
          runAs: access.runAs,
          essence: `<remove from ${path}> ${lostIds.map((id) => `server.${id}`).join(", ")}`,
        },
        {
          preconditions: [conditions.stopped(member), conditions.noQuorum()],
          undo: { kind: "none", reason: createMessage("zookeeper/no-undo.shrunk") },
        },
      );
      return { steps: [{ ...step, effect: { ...step.effect, usesUniqueId: true } }] };
    }),
  );
}

/** A server does not start unless `myid` is a number. Entry scripts would write a missing file again. */
const lockScript = `cd "$1" && { [ -e myid.fenced ] || [ ! -e myid ] || mv myid myid.fenced; } && rm -f myid &&
echo "${lockNotice} Move version-2 aside and correct the server list before restoring myid.fenced." >myid &&
${buildFlushCommand("myid")} && ${buildFlushCommand(".")} && echo "changed $1/myid"`;

/**
 * Lists the IDs in a server's ensemble; null if they are unknown. The file may have been edited since the start, so it only
 * adds the observers that the AdminServer leaves out, or stands in if the server is set up not to tell.
 */
function listEnsembleIds(viewer: ZookeeperServer): readonly number[] | null {
  if (hasReadingFailed(viewer.list)) return null;
  const running = viewer.list.kind === "value" ? viewer.list.value : null;
  const complete = running?.isComplete === true ? running : getConfiguredServerList(viewer);
  if (complete === null || complete.servers.length === 0) return null;
  return [...complete.servers, ...(running?.servers ?? [])].map(({ id }) => id);
}

export const fenceLostMember = createLostMemberFence<EnsembleSnapshot, ZookeeperServer>({
  engine: "zookeeper",
  listMembers: ({ servers }) => servers,
  listViews: (snapshot) =>
    listServersServingClients(snapshot).flatMap((viewer) => {
      const ids = listEnsembleIds(viewer);
      if (ids === null || viewer.memberState.kind === "read-only") return [];
      const listed = snapshot.servers.filter(({ serverId }) => serverId <= 0 || ids.includes(serverId));
      return [{ viewer: viewer.member, members: listed.map(({ member }) => member) }];
    }),
  isLocked: (server, lookUp) =>
    hasLockNotice(server, lookUp, locateOnHost(server, `${server.memberConfig.settings.dataDirectory}/myid`)),
  planLock: (server) => {
    const { member, node, memberConfig } = server;
    if (memberConfig.settings.isRunByHbase) return { blockers: [createMessage("zookeeper/list-in-hbase")] };
    const directory = locateOnHost(server, memberConfig.settings.dataDirectory);
    if (directory === null) return { blockers: [createMessage("safety/start.path-unknown", { member })] };
    const command = { argv: ["/bin/sh", "-c", lockScript, "sh", directory], runAs: getFileOwner(server) } as const;
    const undo = { kind: "none", reason: createMessage("outage/no-undo.locked", { member }) } as const;
    return {
      steps: [
        buildFileStep(
          createMessage("outage/step.lock", { member }),
          node,
          { ...command, essence: `mv ${directory}/myid ${directory}/myid.fenced; echo <a notice> > ${directory}/myid` },
          { preconditions: [], undo },
        ),
      ],
    };
  },
});
