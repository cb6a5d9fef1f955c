// The findings about the masters and their election.
import { createMessage } from "../../../../contract/i18n/message";
import type { FindingGroup } from "../../api/findings";
import type { ConfirmedOrSuspectedProblem } from "../../api/rules";
import { detectNoActiveMaster, createTwoActiveRule, listActiveMasters } from "../../shared/daemons/masters";
import { checkLinks } from "../../shared/investigate/check-link";
import { checkLogs } from "../../shared/investigate/check-logs";
import { startupMs } from "../model/application-state";
import { checkMastersRun, selectMasters, listStoreLinks } from "./diagnostics";
import { getValue } from "../reading/probes";
import { serviceNames } from "../settings";
import { type SparkSnapshot, listUnmonitoredMasters, getWorkerTimeoutMs, isDown } from "../snapshot";
import { each } from "./common";

/** Only the workers know all masters, so without a worker a lone standby may have an active peer. */
function findNoActiveMaster(snapshot: SparkSnapshot): readonly ConfirmedOrSuspectedProblem[] {
  const { masters, daemons } = snapshot;
  const problems = detectNoActiveMaster("spark", masters, () => listUnmonitoredMasters(snapshot));
  const isAlone = masters.length === 1 && !daemons.some(({ kind }) => kind === "worker");
  if (!isAlone || masters[0]?.memberState.kind !== "standby") return problems;
  const unconfirmedReason = createMessage("spark/lone-standby", { member: masters[0].member });
  return problems.map((problem) => ({ ...problem, unconfirmedReason }));
}

export const masterFindings = {
  "spark/NoActiveMaster": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: [checkMastersRun, checkLogs({ of: selectMasters })],
    find: findNoActiveMaster,
  },
  "spark/NoResourceManager": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["spark/DaemonNotRead"],
    checks: "states-its-cause",
    find: ({ members }: SparkSnapshot) => {
      const readers = members.filter(({ kind }) => kind === "yarn");
      // A lone standby has a peer that is not monitored.
      return detectNoActiveMaster("spark", readers, () =>
        readers.length === 1 && readers[0]?.memberState.kind === "standby" ? [serviceNames.yarn] : [],
      );
    },
  },
  "spark/TwoActiveMasters": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: createTwoActiveRule(({ members }) => listActiveMasters(members)),
  },
  "spark/MasterStuckInRecovery": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["spark/NoActiveMaster"],
    checks: [checkLogs({ isLoggedOnce: true })],
    find: each((daemon, { recovering }) => {
      const forMs = recovering.find(({ master }) => master === daemon)?.forMs ?? 0;
      const [, amount, unit] =
        /^(\d+)(m|min|s|)$/.exec(daemon.configuration?.current["spark.deploy.recoveryTimeout"] ?? "") ?? [];
      const timeoutMs = Number(amount) * (unit?.startsWith("m") ? 60_000 : 1_000) || getWorkerTimeoutMs(daemon);
      return forMs > timeoutMs + startupMs ? { facts: { forMs } } : null;
    }),
  },
  "spark/NoZooKeeper": {
    level: "degraded",
    traits: ["whole-cluster", "ends-servers"],
    consequences: { usually: ["clients-refused eventually"], ifCritical: ["clients-refused now"] },
    explains: ["spark/NoActiveMaster"],
    checks: [checkLinks(listStoreLinks)],
    find: each(({ readings, store }, { masters }) =>
      getValue(readings.store)?.kind === "outage"
        ? {
            facts: { servers: store?.zooKeepers ?? "" },
            level: masters.every((one) => isDown(one) || one.memberState.kind === "standby") ? "critical" : "degraded",
          }
        : null,
    ),
  },
  "spark/RecoveryNotConfigured": {
    level: "watch",
    kind: "data",
    consequences: ["work-ended on-restart"],
    find: each((one) => (one.kind === "master" && !isDown(one) && one.store?.mode === "NONE" ? {} : null)),
  },
} satisfies FindingGroup<"spark", SparkSnapshot>;
