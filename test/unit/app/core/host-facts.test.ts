import { describe, expect, it } from "vitest";
import { parseFactListing } from "../../../../main/recovery/team/fact-files";
import { hostFactSchema, mergeFacts } from "../../../../main/recovery/team/fact-model";
import {
  closeFact,
  draftRunFacts,
  findFactHold,
  listAllPendingFences,
  listFactFindings,
  listSharedMaintenance,
} from "../../../../main/recovery/team/fact-rules";
import { referToHost, resolveHostReference } from "../../../../main/recovery/team/references";

const nowMs = 1_800_000_000_000;
const makeCluster = (...names) => ({
  clusterId: names.join(),
  name: "orders",
  engine: "postgresql",
  nodes: names.map((node) => ({ node, login: { host: node } })),
  members: names.map((node, at) => ({ member: node, node, settings: { host: `192.0.2.${at + 1}`, port: 5432 } })),
});
const [theirs, ours] = [makeCluster("a", "b"), makeCluster("db-1", "db-2")];
const makeView = (trusted, others = [], cluster = ours) => ({
  cluster,
  nowMs,
  runs: [],
  machines: new Map(),
  facts: { trusted: mergeFacts(trusted), all: mergeFacts([...trusted, ...others]) },
});
const store = (drafts, revision = 1) =>
  drafts.map((draft) =>
    hostFactSchema.parse({ revision, at: nowMs, operator: "ann", computer: "laptop", isClosed: false, ...draft }),
  );
const failover = {
  ...{
    runId: "r",
    action: "postgresql/failover",
    target: "b",
    state: "approved",
    operator: "ann",
    endedAt: null,
    acknowledgement: null,
    acts: [],
    steps: [],
  },
  deferredFences: [{ action: "postgresql/fence-primary", member: "a", node: "a" }],
};
const started = store(draftRunFacts(makeView([], [], theirs), failover));

describe("another installation's failover", () => {
  it("leaves a fence for the same member under its local name, if its account is trusted", () => {
    expect(listAllPendingFences(makeView(started))).toMatchObject([{ member: "db-1", failover: { target: "db-2" } }]);
    expect(listAllPendingFences(makeView([], started))).toEqual([]);
  });

  it("leaves no fence if it ends before its promotion, although a host still has the first record", () => {
    const ended = store(
      draftRunFacts(makeView(started, [], theirs), { ...failover, state: "failed", endedAt: nowMs }),
      2,
    );
    expect(listAllPendingFences(makeView([...ended, ...started]))).toEqual([]);
  });

  it("holds automatic recoveries for an hour, but not a fence", () => {
    const view = makeView([], started);
    expect(findFactHold(view, "db-1", false)?.code).toBe("team/RecoveryElsewhere");
    expect(findFactHold(view, "db-1", true)).toBeNull();
    expect(findFactHold({ ...view, nowMs: nowMs + 3_600_000 }, "db-1", false)).toBeNull();
  });
});

it("an untrusted account can neither suppress findings with maintenance nor end another's", () => {
  const window = store([
    {
      key: "m",
      content: {
        kind: "maintenance",
        host: referToHost(theirs, new Map(), "a"),
        sinceMs: 0,
        untilMs: nowMs + 1,
        reason: "",
      },
    },
  ]);
  expect(listSharedMaintenance(makeView(window))).toMatchObject([{ node: "db-1" }]);
  expect(listSharedMaintenance(makeView([], window))).toEqual([]);
  expect(findFactHold(makeView(window, store(window.map(closeFact), 2)), "db-2", false)?.code).toBe(
    "recovery/held.maintenance",
  );
});

it("a watch that has stopped renewing its record is reported", () => {
  const view = makeView(store([{ key: "w", content: { kind: "watcher" } }]));
  expect(listFactFindings({ ...view, nowMs: nowMs + 300_000 })).toEqual([]);
  expect(listFactFindings({ ...view, nowMs: nowMs + 660_000 })).toMatchObject([
    { code: "team/WatchSilent", level: "degraded" },
  ]);
});

it("a reference that fits two hosts equally names neither", () => {
  const clones = new Map([
    ["db-1", "same"],
    ["db-2", "same"],
  ]);
  expect(resolveHostReference(ours, clones, { machine: "same", names: ["db-1", "192.0.2.2"] })).toBeNull();
});

it("damaged records are skipped, and output that was cut off is not read at all", () => {
  const text = `trusted {"key":\ntrusted ${JSON.stringify(started[0])}\n`;
  expect(parseFactListing(`${text}end`).trusted).toEqual([started[0]]);
  expect(parseFactListing(text)).toBeNull();
});
