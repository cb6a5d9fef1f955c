import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { PlanLookup } from "../../api/recovery";
import { mapPathToHost } from "../../shared/control/container";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  isMemberStateUnknown,
} from "../../shared/process/member-process";
import { parseServiceControl } from "../../shared/control/service-control";
import { listRefillLinkBlockers } from "../../shared/plans/refill-link";
import { findPeerLink } from "../health/diagnostics/links";
import { isDataClosed } from "../reading/probes";
import { findLeader, listLeaders, type EnsembleSnapshot, type ZookeeperServer } from "../snapshot";
import { checks, conditions, listEnsembleMembershipConflicts, listOutdatedConfigWarnings } from "./conditions";
import { buildDataBackupStep, buildRejoinStep, getBackupDirectoryName, zookeeperServerStepBuilders } from "./steps";
import { defineMemberAction } from "../../shared/plans/member-action";

/** A four-letter command whose connection is closed in order gets an empty response, which is unreadable. */
const droppedConnectionCodes = ["wire/connection-lost", "probe/unreadable"];

/**
 * Resyncs one server from the leader and moves its old data to a backup directory. This is allowed only if the other
 * servers form a quorum without it.
 */
export const resyncServer = defineMemberAction<EnsembleSnapshot, ZookeeperServer>({
  action: "zookeeper/resync-server",
  baseEffect: "interruption",
  preparesMembers: true,
  answers: ["zookeeper/DigestMismatch", "verify/DataDiffers"],
  verifyWithinMs: 120_000,

  blockers: (snapshot) => (listLeaders(snapshot).length === 1 ? [] : [createMessage("zookeeper/no-sole-leader")]),
  listMembers: ({ servers }) => servers,
  listMemberBlockers: listResyncBlockers,

  plan: (snapshot, server, _options, lookUp) => {
    const target = server.member;
    const leader = findLeader(snapshot);
    if (leader === null) return { blockers: [createMessage("zookeeper/no-sole-leader")] };
    const isRunning = server.memberState.kind !== "stopped";
    const goal = [conditions.serves(target), conditions.hasData(target), conditions.leads(leader.member)];
    return {
      steps: [
        ...(isRunning
          ? [
              zookeeperServerStepBuilders.stop(server, [
                conditions.leads(leader.member),
                conditions.majorityWithout(target),
              ]),
            ]
          : []),
        buildDataBackupStep(server),
        buildRejoinStep(server, goal, "zookeeper/no-undo.resynced"),
      ],
      warnings: [
        createWarning("zookeeper/warning.kept-aside", [], { member: target, kept: getBackupDirectoryName(server) }),
        createWarning("zookeeper/warning.leader-sends-all", [], { leader: leader.member }),
        ...listOutdatedConfigWarnings(snapshot, [target]),
      ],
      assumptions: buildRolesUnchangedConditions(
        "zookeeper",
        snapshot.servers.filter((one) => one !== server || !isRetrying(one)),
      ),
      goal,
      blockers: listRefillBlockers(server, leader, lookUp),
    };
  },
});

/**
 * A server that the leader turns away tries again at once, and drops Evenkeel's connections each time. Its own answer is not
 * needed, because the stop requires another leader that has a quorum without it.
 */
function isRetrying({ memberState, liveness }: ZookeeperServer): boolean {
  const isRunning = liveness.kind === "value" && liveness.value.kind === "running";
  const wasDropped = memberState.kind === "refusing" && droppedConnectionCodes.includes(memberState.reason.code);
  return isRunning && (memberState.kind === "waiting" || wasDropped);
}

function listRefillBlockers(server: ZookeeperServer, leader: ZookeeperServer, lookUp?: PlanLookup): readonly Message[] {
  // A server that follows the leader has the connection already.
  const link =
    "served" in server.memberState && server.memberState.kind !== "read-only"
      ? null
      : findPeerLink(server, leader, "quorumPort");
  return link === null ? [] : listRefillLinkBlockers(server, { ...link, member: leader.member }, lookUp);
}

function listResyncBlockers(snapshot: EnsembleSnapshot, server: ZookeeperServer): readonly Message[] {
  const { member, memberState } = server;
  const reasons: Message[] = [
    ...listMemberStopStartBlockers("zookeeper", server),
    ...listEnsembleMembershipConflicts(snapshot, [server]),
  ];
  if (memberState.kind === "leader") reasons.push(createMessage("zookeeper/is-the-leader", { member }));
  if (isMemberStateUnknown(memberState) && !isRetrying(server))
    reasons.push(createMessage("zookeeper/not-read", { member }));
  if (memberState.kind === "hung") reasons.push(createMessage("zookeeper/hangs", { member }));
  reasons.push(...listDataBlockers(server));
  const { control, dataDirectory, dataLogDirectory } = server.memberConfig.settings;
  const directory = [dataDirectory, dataLogDirectory].find(
    (one) => one !== "" && mapPathToHost(parseServiceControl(control), one) === null,
  );
  if (directory !== undefined) reasons.push(createMessage("zookeeper/data-not-on-volume", { member, directory }));
  const risk = checks.majorityWithout(snapshot, { member });
  return risk === null ? reasons : [...reasons, risk];
}

function listDataBlockers({ member, node, memberConfig, disk, ownerDisk }: ZookeeperServer): readonly Message[] {
  if (disk.kind !== "value") return [createMessage("zookeeper/data-not-seen", { member })];
  if (disk.value.currentEpoch !== null) return [];
  if (!isDataClosed(disk.value)) return [createMessage("zookeeper/no-data-to-move", { member })];
  // A routine poll does not use sudo for this. The plan's own poll decides.
  if (ownerDisk.kind === "not-there" && ownerDisk.reason.code === "probe/asked-seldom") return [];
  const { account } = memberConfig.settings;
  return [createMessage("zookeeper/data-closed", { member, node, account })];
}
