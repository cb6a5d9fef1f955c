import { getNamedNode } from "../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { RecoveryActionPreflightResult } from "../../../contract/model/preflight";
import type { Reading } from "../../remote/probe/probe";

interface PolledMember {
  readonly memberConfig: { readonly node: string };
  readonly readings: Readonly<Record<string, Reading<unknown> | undefined>>;
}

interface PreflightResults {
  readonly problems: readonly Message[];
  readonly recoveries: readonly RecoveryActionPreflightResult[];
}

/**
 * A host that timed out blocks plans in many ways that say nothing about its set-up. No recovery is then called blocked,
 * although the reasons stay listed.
 */
export function withholdVerdictsAfterTimeout(
  results: PreflightResults,
  members: readonly PolledMember[],
): PreflightResults {
  const blockers = results.recoveries.flatMap(({ checks }) => checks.flatMap((check) => check.blockers));
  const nodes = new Set([
    ...members.filter(hasTimedOut).map(({ memberConfig }) => memberConfig.node),
    ...blockers.filter(isTimeout).map(({ facts }) => getNamedNode(facts) ?? ""),
  ]);
  if (nodes.size === 0) return results;
  return {
    problems: [createMessage("discover/preflight.timed-out", { nodes: [...nodes].join(", ") }), ...results.problems],
    recoveries: results.recoveries.map((one) =>
      one.status === "would-work" ? one : { ...one, status: "not-checked" },
    ),
  };
}

function hasTimedOut({ readings: { liveness } }: PolledMember): boolean {
  return liveness?.kind === "failed" && isTimeout(liveness.reason);
}

function isTimeout({ code }: Message): boolean {
  return code === "ssh/deadline";
}
