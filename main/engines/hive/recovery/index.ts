import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { PartialRecoveryPlan } from "../../api/plan-parts";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { createUnreadBlocker, mayBeDownUnnoticed } from "../../shared/health/failed-readings";
import { defineRecoveryConditions, type MemberConditionParams } from "../../shared/plans/conditions";
import { createRestartAction, type RestartDetails } from "../../shared/plans/restart-action";
import { createRollingRestartAction, planRollingRestartPerMember } from "../../shared/plans/rolling-restart";
import { createStopClusterAction } from "../../shared/plans/stop-cluster";
import { createProcessStateConditionChecks, createStopStartStepBuilders } from "../../shared/process/member-process";
import { createStartClusterAction } from "../../shared/start/cold-start/start-cluster";
import { getValue } from "../reading/probes";
import { hiveSafetyFacts } from "./safety";
import {
  checkInService,
  findDaemon,
  isAddressOf,
  isServing,
  isUnread,
  listOfKind,
  type Daemon,
  type HiveSnapshot,
} from "../snapshot";
import { listStandIns } from "../model/tolerance";

const { stopped, hung, ended } = createProcessStateConditionChecks<HiveSnapshot>("hive", findDaemon);

/** The property names are stored in journals, so never rename one. */
const { conditions, checks, evaluators } = defineRecoveryConditions<HiveSnapshot>("hive")({
  stopped,
  hung,
  ended,
  runs: (now, { member }: MemberConditionParams) => {
    const daemon = findDaemon(now, member);
    return daemon === null ? createMessage("hive/not-serving", { member }) : checkInService(daemon);
  },
  othersServe: (now, { member }: MemberConditionParams) => {
    const daemon = findDaemon(now, member);
    return daemon !== null && listStandIns(now, daemon).length > 0
      ? null
      : createMessage("hive/last-of-kind", { member });
  },
  allServe: ({ daemons }): Message | null => daemons.map(checkInService).find((one) => one !== null) ?? null,
});
export const hiveEvaluators = evaluators;

/** HiveServer2 waits a minute between its attempts to start. */
const stepMs = 300_000;
const steps = createStopStartStepBuilders("hive", conditions, { stopMs: stepMs, startMs: stepMs });

/** A HiveServer2 does not open its port without a metastore. */
function checkMetastoreServes(snapshot: HiveSnapshot, daemon: Daemon): Message | null {
  const { member, node, memberConfig, memberState } = daemon;
  const named = splitCommaList(memberConfig.settings.metastores).map((address) =>
    snapshot.daemons.find((one) => isAddressOf(one, address, node)),
  );
  if (named.length === 0 || named.some((one) => one === undefined || isServing(one))) return null;
  const unread = named.filter((one) => one !== undefined).filter(isUnread);
  const [first] = unread;
  if (first === undefined) return createMessage("hive/needs-metastore", { member });
  // A daemon that is down loses nothing by trying.
  const isDown = memberState.kind === "stopped" || memberState.kind === "hung";
  return !isDown && unread.every((one) => mayBeDownUnnoticed(one, one.liveness))
    ? createUnreadBlocker("hive", first.member, "process")
    : null;
}

function describeRestart(snapshot: HiveSnapshot, daemon: Daemon): RestartDetails {
  const { member, kind, readings } = daemon;
  const recovered = [conditions.runs(member)];
  if (!isServing(daemon)) return { safeToStop: [], recovered };
  const isLast = listStandIns(snapshot, daemon).length === 0;
  // The number of clients changes all the time, so the plan says only whether there are any.
  const hasClients = kind === "hiveserver2" && getValue(readings.sockets)?.clientCount !== 0;
  return {
    safeToStop: isLast ? [] : [conditions.othersServe(member)],
    recovered,
    warnings: [
      ...(isLast ? [createWarning(`hive/warning.last-${kind}`, ["clients-refused during-run"], { member })] : []),
      ...(hasClients
        ? [
            createWarning("hive/warning.sessions-end", ["some-clients-refused during-run", "work-ended now"], {
              member,
            }),
          ]
        : []),
    ],
  };
}

export const restartDaemon = createRestartAction<HiveSnapshot, Daemon>({
  engine: "hive",
  action: "hive/restart-daemon",
  answers: ["hive/DaemonStopped", "hive/DaemonHung", "hive/RequestsFail", "hive/NotRegistered", "hive/HeapFull"],
  automatic: { kind: "start", answers: ["hive/DaemonStopped"] },
  verifyWithinMs: stepMs,
  steps,
  listMembers: ({ daemons }) => daemons,
  isKnownOutOfService: (_snapshot, { failure }) => failure !== null,
  listMemberBlockers: (snapshot, daemon) => [checkMetastoreServes(snapshot, daemon)],
  describeRestart,
});

const listInStartOrder = (snapshot: HiveSnapshot) => [
  ...listOfKind(snapshot, "metastore"),
  ...listOfKind(snapshot, "hiveserver2"),
];

export const rollingRestart = createRollingRestartAction<HiveSnapshot>({
  action: "hive/rolling-restart",
  between: { holds: conditions.allServe, check: checks.allServe },
  turns: (snapshot) => planRollingRestartPerMember(restartDaemon, snapshot, listInStartOrder(snapshot)),
});

const planStart = (daemon: Daemon): PartialRecoveryPlan => ({
  steps: [steps.start(daemon, [conditions.runs(daemon.member)])],
});

export const startCluster = createStartClusterAction<HiveSnapshot, Daemon>({
  ...hiveSafetyFacts,
  engine: "hive",
  answers: ["hive/NoMetastore", "hive/NoHiveServer", "hive/DaemonStopped"],
  listMembers: listInStartOrder,
  listStages: (snapshot) =>
    (["metastore", "hiveserver2"] as const).map((kind) => ({
      members: listOfKind(snapshot, kind),
      rule: { kind: "any" },
      planStart,
    })),
});

export const stopCluster = createStopClusterAction<HiveSnapshot, Daemon>({
  engine: "hive",
  steps,
  listMembers: (snapshot) => listInStartOrder(snapshot).toReversed(),
});
