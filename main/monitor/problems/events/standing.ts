// Carries the age of a problem over a restart of Evenkeel. It is only shown: no hold counts time that nobody observed.
import { getStandingSinceMs, identifyFinding } from "../../../../contract/logic/findings";
import { withChanges } from "../../../../contract/logic/with-changes";
import type { Assessment } from "../../../../contract/model/assessment";
import type { Finding } from "../../../../contract/model/health";
import type { StandingFinding } from "./record";

export interface StandingFollower {
  /** Returns the assessment with the earlier starts, and what the next start of Evenkeel must know. */
  note(assessment: Assessment): { readonly assessment: Assessment; readonly standing: StandingFinding[] };
}

/** Some findings need a minute of readings, or a backup tool's answer. One that appears later than this is a new occurrence. */
const returnWithinMs = 120_000;

/** `recorded` has the findings that stood when Evenkeel last watched the cluster. */
export function followStanding(recorded: readonly StandingFinding[]): StandingFollower {
  const inherited = new Map(recorded.map(({ key, sinceMs }) => [key, sinceMs]));
  /** The wait begins with the first poll that reads a server, since a laptop may start without its VPN. */
  let returnByMs = Infinity;

  function addEarlierStart(finding: Finding): Finding {
    const sinceMs = finding.firstSeenAt <= returnByMs ? inherited.get(identifyFinding(finding)) : undefined;
    return sinceMs !== undefined && sinceMs < finding.firstSeenAt ? { ...finding, standingSince: sinceMs } : finding;
  }

  return {
    note: (polled) => {
      const { members, takenAt } = polled;
      if (members.some(({ role }) => role.state === "known"))
        returnByMs = Math.min(returnByMs, takenAt + returnWithinMs);
      const assessment =
        inherited.size === 0
          ? polled
          : withChanges(polled, {
              findings: polled.findings.map(addEarlierStart),
              setAside: polled.setAside.map(addEarlierStart),
            });
      const starts = new Map(takenAt <= returnByMs ? inherited : []);
      for (const one of [...assessment.findings, ...assessment.setAside])
        starts.set(identifyFinding(one), getStandingSinceMs(one));
      return { assessment, standing: [...starts].map(([key, sinceMs]) => ({ key, sinceMs })) };
    },
  };
}
