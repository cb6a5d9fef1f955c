// What is needed to debug a round.
import type { RunRecord } from "../../contract/model/recovery";
import type { LabConsole } from "../lab/console";
import type { AcknowledgedWrite } from "./writes";
import type { EventHistory } from "../../contract/model/history/event-history";

export async function readEvenkeelState(evenkeel: LabConsole) {
  const { clusterId, findings, recoveries } = await evenkeel.read();
  const runs = await evenkeel.ask("recovery:runs", { clusterId });
  return { findings, recoveries, runs, automatic: await evenkeel.ask("automatic:read", { clusterId }) };
}

export function describeRun({ isAutomatic, action, target, risk, state, verdict, steps }: RunRecord): string {
  const failed = steps.filter((one) => one.state === "broken" || one.state === "unknown");
  const details = failed.map(({ step, reason, output }) => JSON.stringify([step.title, reason, output?.slice(-300)]));
  const outcome = [state, verdict?.code, ...details].join(" ");
  return `${isAutomatic ? "automatic" : "approved"} ${action} ${target} ${risk}: ${outcome}`;
}

/** Formats a time by `performance.now()` as the time of day in UTC. The servers' logs use the zone of the hosts' profile. */
export function formatTime(atMs: number): string {
  return new Date(Date.now() - performance.now() + atMs).toISOString().slice(11, 21);
}

/** Describes each period in which one host acknowledged writes without a pause of a second. */
export function describeWrites(writes: readonly AcknowledgedWrite[]): readonly string[] {
  const periods: { first: AcknowledgedWrite; last: AcknowledgedWrite; count: number }[] = [];
  for (const write of writes) {
    const open = periods.findLast(({ last }) => last.host === write.host);
    if (open === undefined || write.acknowledgedAt - open.last.acknowledgedAt > 1_000)
      periods.push({ first: write, last: write, count: 1 });
    else Object.assign(open, { last: write, count: open.count + 1 });
  }
  return periods.map(
    ({ first, last, count }) =>
      `${first.host}: ${count} writes, IDs ${first.id} to ${last.id}, ${formatTime(first.acknowledgedAt)} to ${formatTime(last.acknowledgedAt)}`,
  );
}

export function describeHistory({ episodes, fromMs }: EventHistory): readonly string[] {
  return episodes.map(({ told, ...span }) => {
    const what = told.kind === "finding" ? told.finding.code : JSON.stringify(told);
    return `${span.fromMs - fromMs} to ${span.untilMs - fromMs} ms: ${what}`;
  });
}
