import { useEffect, useState } from "react";
import type { RequestReply } from "../../../contract/ipc/channels";
import { listHostImpacts } from "../../../contract/logic/host-stop";
import { isStale } from "../../../contract/logic/level";
import type { Assessment } from "../../../contract/model/assessment";
import { request } from "../../api";
import { useNow } from "../../state/clock";

type Reply = RequestReply<"host:predict">;

/** A change in a dependent cluster, or in the login's rights, shows after this long. */
const refreshIntervalMs = 60_000;

/**
 * Asks the core what stopping the host would do, and again when that may have changed. It does not ask at every poll,
 * because a prediction may plan a failover, which starts processes on the hosts.
 */
export function useHostStop(node: string, assessments: readonly Assessment[] | null): Reply | null {
  const nowMs = useNow();
  const [reply, setReply] = useState<Reply | null>(null);
  const basis =
    assessments &&
    JSON.stringify([Math.floor(nowMs / refreshIntervalMs), assessments.map((one) => describeBasis(one, node, nowMs))]);
  useEffect(() => {
    let isCurrent = true;
    if (basis !== null)
      void request("host:predict", { node, poll: "last" }).then((answer) => {
        if (isCurrent) setReply(answer);
      });
    return () => {
      isCurrent = false;
    };
  }, [node, basis]);
  return reply;
}

function describeBasis(assessment: Assessment, node: string, nowMs: number): unknown {
  const handovers = assessment.recoveries
    .filter(({ objections }) => objections.length === 0)
    .flatMap(({ targets }) => targets.filter((one) => one.relieves !== undefined && one.objections.length === 0));
  return [
    isStale(assessment, nowMs),
    assessment.tolerances.map(({ tolerates }) => tolerates),
    assessment.members.map(({ roleTraits }) => roleTraits),
    listHostImpacts(assessment, node).map(({ member, level, outcome }) => [member, level, outcome.code]),
    handovers.map(({ target }) => target).sort(),
  ];
}
