// Follows from poll to poll whether a cluster's clients get their usual work done.
import { findPlannedStop } from "../../../contract/logic/platform";
import type { Assessment } from "../../../contract/model/assessment";
import { longStatementMs } from "../../engines/api/activity";
import type { JudgedServer } from "../assess/activity/findings";
import { describeLostWork, type LostWork } from "./findings";
import { forgetWork, listLostWork, noteWork, noWork } from "./lost-work";
import { sumWork } from "./usual-work";

interface ServicePoll {
  readonly servers: readonly JudgedServer[];
  readonly leaders: readonly string[];
  readonly previous: Assessment | null;
  readonly nowMs: number;
}

export interface ServiceFollower {
  note(poll: ServicePoll): LostWork;
  /** The operator states that the clients have moved to the new leader, or are not expected there. */
  confirmMoved(nowMs: number): void;
}

/** After a longer pause in monitoring, the earlier work says nothing about the present. */
const minPauseMs = 60_000;

export function followService(): ServiceFollower {
  let memory = noWork;
  return {
    note: ({ servers, leaders, previous, nowMs }) => {
      const { findings = [], setAside = [], takenAt = nowMs, staleAfterMs = 0 } = previous ?? {};
      const wasPaused = nowMs - takenAt > Math.max(minPauseMs, staleAfterMs);
      if (wasPaused || findPlannedStop(findings) !== undefined) memory = forgetWork(memory, takenAt);

      const needsLeader = servers.some(({ server: { access } }) => access !== undefined && !access.servesInEveryRole);
      const workers = servers.filter(({ server }) =>
        needsLeader ? leaders.includes(server.member) : server.counters.kind === "value",
      );
      const spans = workers.flatMap(({ span }) => span ?? []);
      memory = noteWork(memory, {
        work: spans.length > 0 && spans.length === workers.length ? sumWork(spans) : null,
        isSlow: workers.some(isMerelySlow),
        leaders: needsLeader ? leaders : [],
        findings: [...findings, ...setAside],
        foundAtMs: takenAt,
      });
      return describeLostWork(memory, listLostWork(memory, nowMs, staleAfterMs), nowMs);
    },
    confirmMoved: (nowMs) => {
      const isWaiting = memory.gap === null ? memory.outage !== null : memory.gap.successor !== null;
      if (isWaiting) memory = forgetWork(memory, nowMs);
    },
  };
}

/** Requests that take longer than a batch's statements have stalled, and their clients give up. */
function isMerelySlow({ verdict: { slow, failing } }: JudgedServer): boolean {
  return slow !== undefined && failing === undefined && !slow.isStalled && slow.timeMs < longStatementMs;
}
