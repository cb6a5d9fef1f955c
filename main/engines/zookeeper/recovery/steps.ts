import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import type { Condition, RecoveryStepCommand, Step } from "../../api/recovery";
import { buildHostOrContainerCommand } from "../../shared/control/container";
import { createStopStartStepBuilders } from "../../shared/process/member-process";
import { parseServiceControl } from "../../shared/control/service-control";
import type { ZookeeperServer } from "../snapshot";
import { conditions } from "./conditions";
import { buildWrongRoleStop } from "../../shared/start/next-start/wrong-role";
import { buildProcessMatcher } from "../reading/probes";

export const zookeeperServerStepBuilders = createStopStartStepBuilders("zookeeper", conditions);

/** A server that starts without its server list accepts writes of its own. */
export function buildStandaloneGuard(server: ZookeeperServer): NonNullable<Step["wrongRole"]> {
  const { member, memberConfig } = server;
  return {
    when: [conditions.standing({ member, standing: "zookeeper/role.standalone" })],
    stop: buildWrongRoleStop(server, conditions.stopped(member), buildProcessMatcher(memberConfig)),
  };
}

/** Starts a server that must join the ensemble. */
export function buildRejoinStep(server: ZookeeperServer, goal: readonly Condition[], noUndo?: MessageCode): Step {
  return { ...zookeeperServerStepBuilders.start(server, goal, noUndo), wrongRole: buildStandaloneGuard(server) };
}

/** If the others elect no leader, the rollback of the first step starts the old leader again. */
export function buildLeaderRestartSteps(leader: ZookeeperServer, goal: readonly Condition[]): readonly Step[] {
  const { member } = leader;
  const safeToStop = [conditions.leads(member), conditions.allInSync(), conditions.majorityWithout(member)];
  return [
    {
      ...zookeeperServerStepBuilders.stop(leader, safeToStop, [conditions.anotherLeads(member)]),
      replacesByElection: member,
    },
    buildRejoinStep(leader, goal),
  ];
}

/**
 * Returns the name of the directory to which a server's old data is moved before a resync. The name includes the
 * server's epoch and PID.
 */
export function getBackupDirectoryName(server: ZookeeperServer): string {
  const epoch = server.disk.kind === "value" ? (server.disk.value.currentEpoch ?? 0) : 0;
  const pid =
    server.liveness.kind === "value" && server.liveness.value.kind === "running" ? server.liveness.value.pid : 0;
  return `version-2.kept-epoch-${epoch}-${pid}`;
}

/**
 * Builds the step that backs up a stopped ZooKeeper server's data by renaming its `version-2` directories. No data is
 * deleted.
 */
export function buildDataBackupStep(server: ZookeeperServer): Step {
  const { member, node, memberConfig } = server;
  const { dataDirectory, dataLogDirectory, account } = memberConfig.settings;
  const backupDirectory = getBackupDirectoryName(server);
  const directories = [...new Set([dataDirectory, dataLogDirectory].filter((one) => one !== ""))];
  const buildMoveEffect = (from: string, to: string): RecoveryStepCommand => {
    const script = `for one in "$@"; do [ ! -e "$one/${to}" ] && mv "$one/${from}" "$one/${to}" || exit 1; done`;
    const argv = ["/bin/sh", "-c", script, "sh", ...directories] as const;
    return {
      kind: "run",
      essence: directories.map((one) => `mv ${one}/${from} ${one}/${to}`).join("; "),
      command: buildHostOrContainerCommand(
        parseServiceControl(memberConfig.settings.control),
        account,
        argv,
        "stopped",
      ),
    };
  };
  return {
    title: createMessage("zookeeper/step.keepAside", { member, kept: backupDirectory }),
    node,
    effect: buildMoveEffect("version-2", backupDirectory),
    changes: true,
    deadlineMs: 30_000,
    preconditions: [conditions.stopped(member), conditions.majorityWithout(member)],
    postconditions: [conditions.emptied(member)],
    undo: {
      kind: "by",
      title: createMessage("zookeeper/step.putBack", { member, kept: backupDirectory }),
      node,
      effect: buildMoveEffect(backupDirectory, "version-2"),
      deadlineMs: 30_000,
      preconditions: [conditions.stopped(member), conditions.emptied(member)],
      postconditions: [conditions.hasData(member)],
    },
  };
}
