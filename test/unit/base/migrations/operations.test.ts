// Long operations that an earlier release left unfinished.
import { expect, it } from "vitest";
import { jsonReleases, openFixture } from "./fixture";

const latest = jsonReleases.at(-1);
const emptyLists = [
  "leftOut",
  "interruptions",
  "waitsFor",
  "problems",
  "remains",
  "knownFaults",
  "stopped",
  "draining",
  "windows",
];

it("a paused patch keeps its approval, its hosts and the role that it owes", async () => {
  const fixture = openFixture(latest);
  const [{ clusterId }] = fixture.readJson("inventory.json");
  const approvedAt = Date.now();
  const hosts = [
    ["keel-2", "done"],
    ["keel-3", "waiting"],
  ];
  const patch = {
    ...{
      format: 3,
      patchId: "0123456789",
      state: "paused",
      operator: "ann",
      reason: "",
      approvedAt,
      updatedAt: approvedAt,
    },
    work: {
      command: "true",
      reboots: false,
      rebootTimeoutMs: 60_000,
      returnsRoles: true,
      lastStartAt: null,
      outForMs: null,
    },
    waves: hosts.map(([node]) => ({ hosts: [{ node, clusters: ["orders"] }], moves: [] })),
    hosts: hosts.map(([node, state]) => ({ node, state, before: null, after: null })),
    ...{ limits: { harms: [], outages: [], stayingLeaders: [] }, setup: "", isReturning: false },
    ...Object.fromEntries(emptyLists.map((name) => [name, []])),
    formerLeaders: [{ clusterId, member: "keel-2" }],
  };
  fixture.write("patches.json", JSON.stringify([patch]));
  const { ask } = await fixture.openCore();
  expect(await ask("operation:list", {})).toMatchObject([
    {
      ...{ operationId: "0123456789", kind: "patch", state: "paused", clusterIds: [clusterId] },
      ...{ expiresAt: approvedAt + 12 * 3_600_000, actions: ["continue", "abandon"] },
      parts: [{ stage: "done" }, { stage: "waiting" }],
      owes: [{ message: { code: "operation/owes.role", facts: { member: "keel-2" } } }],
    },
  ]);
  expect(await ask("damage:read")).toEqual([]);
});

/** The restart of keel-2 is done, and that of keel-3 has failed. */
async function openWithRollingRestart(change) {
  const fixture = openFixture(latest);
  const { run } = fixture.readLog("journal.log").findLast((line) => line.run.state === "done");
  const buildStep = (turnOf, state) => ({ ...run.steps[0], state, step: { ...run.steps[0].step, turnOf } });
  const rolling = {
    ...run,
    ...{ runId: "rolling", action: "postgresql/rolling-restart", traits: [], handover: undefined, state: "failed" },
    ...{ rolling: { leftOut: [], command: "" }, steps: [buildStep("keel-2", "kept"), buildStep("keel-3", "broken")] },
    ...change,
  };
  fixture.write("journal.log", "");
  fixture.appendLine("journal.log", { format: 3, run: rolling });
  return fixture.openCore();
}

it.each([
  [{ needsAcknowledgement: true }, { operationId: "rolling", state: "stopped", actions: ["continue", "abandon"] }],
  [{ needsAcknowledgement: false }, { operationId: "rolling", state: "abandoned", actions: [] }],
  [
    { needsAcknowledgement: false, operationId: "op" },
    { operationId: "op", state: "stopped" },
  ],
  [
    { needsAcknowledgement: false, operationId: "op", isAbandoned: true },
    { state: "abandoned", owes: [] },
  ],
])("a rolling restart with %j is shown as %j", async (change, expected) => {
  const { ask } = await openWithRollingRestart(change);
  expect(await ask("operation:list", {})).toMatchObject([{ kind: "rolling-restart", ...expected }]);
});

it("the rest of a rolling restart is refused, rather than run without its command", async () => {
  const { ask } = await openWithRollingRestart({ rolling: { leftOut: [], command: "upgrade" } });
  expect(await ask("recovery:plan-rest", { runId: "rolling" })).toMatchObject({
    objections: [{ code: "recovery/rest-has-command", facts: { members: "keel-3" } }],
  });
});
