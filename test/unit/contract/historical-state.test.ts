import { expect, it } from "vitest";
import type { Finding } from "../../../contract/model/health";
import { getClusterStateAtTime } from "../../../contract/logic/historical-state";
import type { EventActivePeriod, HistoryEvent } from "../../../contract/model/history/event-history";

const finding: Finding = {
  code: "postgresql/NoPrimary",
  level: "critical",
  subject: { kind: "cluster" },
  facts: { members: "pg-1" },
  evidence: [],
  explainedBy: null,
  firstSeenAt: 100,
};
const role = (member: string, name: string): HistoryEvent => ({ kind: "role", member, role: name });
const episode = (
  fromMs: number,
  untilMs: number,
  end: EventActivePeriod["end"],
  told: HistoryEvent,
): EventActivePeriod => ({
  fromMs,
  untilMs,
  end,
  told,
});
/**
 * The cluster is healthy from 0 and has no primary from 100 to 200, when pg-2 takes over. It is not monitored from 300
 * to 400.
 */
const past = {
  watched: [
    { fromMs: 0, untilMs: 300 },
    { fromMs: 400, untilMs: 500 },
  ],
  episodes: [
    episode(0, 100, "over", { kind: "level", level: "ok" }),
    episode(0, 100, "over", role("pg-1", "primary")),
    episode(0, 200, "over", role("pg-2", "standby")),
    episode(100, 200, "over", { kind: "level", level: "critical" }),
    episode(100, 200, "over", { kind: "finding", finding }),
    episode(200, 300, "unwatched", { kind: "level", level: "ok" }),
    episode(200, 300, "unwatched", role("pg-2", "primary")),
    episode(400, 500, "lasts", { kind: "level", level: "watch" }),
  ],
};

it.each([
  [50, "ok", 0, { "pg-1": "primary", "pg-2": "standby" }],
  [100, "critical", 1, { "pg-2": "standby" }],
  [199, "critical", 1, { "pg-2": "standby" }],
  [200, "ok", 0, { "pg-2": "primary" }],
  [300, "ok", 0, { "pg-2": "primary" }],
  [350, null, 0, {}],
  [500, "watch", 0, {}],
  // This time is after the latest reading.
  [501, "watch", 0, {}],
])("at %i the cluster was %s with %i findings", (atMs, level, findings, roles) => {
  const moment = getClusterStateAtTime(past, atMs);
  expect([moment.level, moment.findings.length]).toEqual([level, findings]);
  expect(Object.fromEntries(moment.roles)).toEqual(roles);
});
