import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { ReplicationConnection } from "../../../engines/api/member";
import { createConnectionProbe, isHostCutOff } from "../../../remote/probe/parse/connection-outcomes";
import type { Probe } from "../../../remote/probe/probe";
import type { ExecutionDeps } from "./live-run";
import type { SnapshotConditionChecker } from "./observe";

/** Most replicas follow within this time, and are then never tested. */
const testEveryMs = 4_000;
const failuresToGiveUp = 3;

/**
 * Returns a test of whether a run that has promoted a leader should stop waiting for another host: because that host does
 * not respond, or cannot connect to the new leader. A replica that is merely slow, as in a full copy, is waited for.
 */
export function createCutOffCheck(
  { performer, clock }: Pick<ExecutionDeps, "performer" | "clock">,
  { steps }: Pick<RunRecord, "steps">,
): (observation: SnapshotConditionChecker, node: string) => Promise<Message | null> {
  const leader = steps.findLast(({ state, promotes }) => state === "kept" && promotes !== undefined)?.promotes;
  let testedAtMs = clock.monotonicMs();
  let failureCount = 0;
  return async (observation, node) => {
    if (leader === undefined || performer.read === undefined) return null;
    if (clock.monotonicMs() - testedAtMs < testEveryMs) return null;
    const leaderNode = observation.listProcesses().find(({ member }) => member === leader)?.node;
    if (node === leaderNode) return null;
    const link = observation.listLinks().find(({ from, to }) => from === node && to === leaderNode);
    const tested = await performer.read(node, createCutOffProbe(link));
    testedAtMs = clock.monotonicMs();
    const isSilent = tested.kind === "failed" && tested.reason.code.startsWith("ssh/");
    failureCount = isSilent || (tested.kind === "value" && tested.value === true) ? failureCount + 1 : 0;
    if (failureCount < failuresToGiveUp) return null;
    return isSilent ? tested.reason : createMessage("recovery/cut-off-from-leader", { node, leader });
  };
}

/** Without a link, the probe shows only whether the host responds. */
function createCutOffProbe(link: ReplicationConnection | undefined): Probe<boolean> {
  if (link === undefined) return { ask: { kind: "read", script: ":" }, parse: () => false };
  const { ask, parse } = createConnectionProbe(link.target, link.protocol);
  return { ask, parse: (text) => isHostCutOff(parse(text)) };
}
