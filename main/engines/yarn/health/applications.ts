// The findings about applications and their queues.
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { selectLeaders } from "../../shared/investigate/causes";
import { checkLogs } from "../../shared/investigate/check-logs";
import { checkWaitingApplication } from "./diagnostics/applications";
import { listActiveResourceManagers, findActiveResourceManager, type YarnSnapshot } from "../snapshot";
import { clusterSubject, createClusterRule } from "./common";

/** Warn if an application has been pending for this long. It usually gets its first container within seconds. */
const waitWatchMs = 30_000;
const waitDegradedMs = 15 * 60_000;
/**
 * A queue counts as full at this fraction of its maximum capacity, because the remainder is usually too small for a
 * container.
 */
const fullRatio = 0.95;

export const applicationFindings = {
  "yarn/WritesStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["yarn/ApplicationsWait"],
    checks: [checkLogs({ of: selectLeaders, failure: /RMStateStore: .{0,200}(?:Exception|Error|Retrying)/ })],
    find: (snapshot) =>
      listActiveResourceManagers(snapshot).flatMap(({ member, storeStall, waiting }): readonly DetectedProblem[] =>
        storeStall === null
          ? []
          : [
              {
                subject: { kind: "member", member },
                facts: { member, ...storeStall },
                evidence: [waiting.evidence.id],
              },
            ],
      ),
  },
  "yarn/ApplicationsWait": {
    level: "watch",
    consequences: [],
    checks: [checkWaitingApplication],
    find: (snapshot) => {
      const waiting = findActiveResourceManager(snapshot)?.waiting;
      if (waiting?.kind !== "value") return [];
      const long = waiting.value
        .filter(({ waitMs }) => waitMs >= waitWatchMs)
        .toSorted((one, other) => other.waitMs - one.waitMs);
      const [first] = long;
      if (first === undefined) return [];
      const { name, queue, waitMs, said } = first;
      return [
        {
          subject: clusterSubject,
          facts: {
            count: long.length,
            name,
            queue,
            waitMs,
            said,
            ...(/AM resource limit|maxAMShare/i.test(said) && { cause: "masters" }),
          },
          evidence: [waiting.evidence.id],
          level: waitMs >= waitDegradedMs ? "degraded" : "watch",
        },
      ];
    },
  },
  "yarn/QueuesRejectApplications": {
    level: "degraded",
    consequences: { usually: ["some-clients-refused now"], ifCritical: ["clients-refused now"] },
    checks: "states-its-cause",
    find: (snapshot) => {
      const loaded = findActiveResourceManager(snapshot)?.loadedQueues;
      if (loaded?.kind !== "value") return [];
      const leaves = (loaded.value ?? []).filter(({ isLeaf }) => isLeaf);
      const isNoneOpen = leaves.every(({ isRunning, isAtLimit }) => !isRunning || isAtLimit);
      // Stopping some queues is routine.
      const closed = isNoneOpen ? leaves : leaves.filter(({ isAtLimit }) => isAtLimit);
      if (closed.length === 0) return [];
      const facts = { queues: formatNameList(closed.map(({ path }) => path)) };
      return [
        { subject: clusterSubject, facts, evidence: [loaded.evidence.id], level: isNoneOpen ? "critical" : "degraded" },
      ];
    },
  },
  "yarn/QueueFull": {
    level: "watch",
    consequences: [],
    find: createClusterRule(({ queues }) => {
      const full = queues.filter(
        ({ pendingMb, usedMb, maxMb }) => pendingMb > 0 && maxMb !== null && maxMb > 0 && usedMb >= maxMb * fullRatio,
      );
      return full.length === 0 ? null : { queues: full.map(({ name }) => name).join(", "), count: full.length };
    }),
  },
  "yarn/QueueStarved": {
    level: "watch",
    kind: "placement",
    consequences: [],
    find: createClusterRule(({ queues }) => {
      const over = queues.filter(({ usedMb, shareMb }) => shareMb !== null && usedMb > shareMb);
      const starved = queues.filter(
        ({ pendingMb, usedMb, shareMb }) => pendingMb > 0 && shareMb !== null && usedMb < shareMb,
      );
      if (over.length === 0 || starved.length === 0) return null;
      return { queues: starved.map(({ name }) => name).join(", "), over: over.map(({ name }) => name).join(", ") };
    }),
  },
} satisfies FindingGroup<"yarn", YarnSnapshot>;
