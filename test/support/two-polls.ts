import { parseProbeResponse } from "../../main/remote/probe/run-probes";
import { runSeries } from "../../main/remote/probe/run-series";
import { findResponse, replayCase } from "../../tools/record/case";
import { assessMembers } from "../../tools/record/evaluate-case";

export const toHttp = (body: unknown): string =>
  `HTTP/1.1 200 OK\n\n${typeof body === "string" ? body : JSON.stringify(body)}`;

export function editBody(raw: string, edit): string {
  const body = JSON.parse(raw.slice(raw.indexOf("{")));
  edit(body);
  return raw.slice(0, raw.indexOf("{")) + JSON.stringify(body);
}

/** Replays a case as two polls, ten seconds apart. Each edit gets a probe's recorded response and the poll's number, 0 or 1. */
export function pollTwice(anyEngine, name: string, edits, settings = {}) {
  const engine = anyEngine.open((one) => one);
  const members = replayCase(engine, name).map((recorded) => {
    const memberConfig = { ...recorded.memberConfig, settings: { ...recorded.memberConfig.settings, ...settings } };
    const probes = engine.reading.probes(memberConfig);
    const [previous, readings] = [0, 1].map((poll) => {
      const entries = Object.entries(recorded.readings).map(([probe, reading]) => {
        const evidence = { ...reading.evidence, takenAt: reading.evidence.takenAt + (poll - 1) * 10_000 };
        if (!(probe in edits)) return [probe, { ...reading, evidence }];
        const raw = edits[probe](findResponse(engine.id, name, memberConfig.member, probe), poll);
        return [probe, parseProbeResponse(probes[probe], probes[probe].condense?.(raw) ?? raw, () => evidence)];
      });
      return Object.fromEntries(entries);
    });
    return { ...recorded, memberConfig, previous, readings };
  });
  const snapshot = engine.reading.snapshot(members);
  const [{ counters, operations, notes }] = engine.activity.describeServers(snapshot);
  return {
    snapshot,
    counters: counters.value,
    rows: operations.flatMap(({ value }) => value?.rows ?? []),
    notes: notes.map(({ code }) => code),
    assess: () => assessMembers(engine, name, members),
  };
}

/** Runs a series against `respond`, which gets each request's path. */
export async function answerSeries({ series }, others, respond, earlier = new Map()) {
  const paths: string[] = [];
  const send = ({ call: { path } }) => {
    paths.push(path);
    return Promise.resolve(path).then(respond);
  };
  const describeError = (error) => {
    throw error;
  };
  const responses = await runSeries(
    { clock: { nowMs: () => 0, monotonicMs: () => 0 }, send, describeError },
    series,
    others,
    earlier,
  );
  return { paths, responses, value: series.combine(responses) };
}
