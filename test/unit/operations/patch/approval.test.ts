import { setImmediate as turn } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { startPatching } from "../../../../main/operations/patch/start";
import { createModel } from "./model";

// The plan leaves out the leader's host, and the patch records nothing but its approval.
vi.mock("../../../../main/operations/patch/retry-hosts", () => ({
  draftWithRetries: (_collect, nodes, { work }) => {
    const waves = nodes.filter((node) => node !== "a").map((node) => ({ hosts: [{ node, clusters: [] }], moves: [] }));
    const plan = { work, waves, leftOut: [], fingerprint: "f", confirmation: { text: "b" } };
    return Promise.resolve({
      facts: { scene: { observed: new Map() } },
      draft: { plan, limits: { harms: [], outages: [], stayingLeaders: [] } },
    });
  },
}));

function openPatching() {
  const { deps, clock } = createModel();
  const launched = [];
  let exit;
  const operations = {
    ...deps.operations,
    launch: (execution) => {
      launched.push(execution.patch.reason);
      return deps.operations.launch(execution, () => new Promise((_, reject) => (exit = reject)));
    },
  };
  const { requests, resumeInterrupted } = startPatching({
    ...deps,
    operations,
    fleet: { syncInventory: () => undefined },
  });
  const work = { command: "update", reboots: false, rebootTimeoutMs: 60_000, returnsRoles: true, lastStartAt: null };
  const plan = (nodes, includes = []) => requests["patch:plan"]({ nodes, includes, maxParallel: 1, ...work });
  const approve = ({ planId }, change = {}) =>
    requests["patch:approve"]({ planId, fingerprint: "f", typed: "b", reason: "night", ...change });
  return { clock, launched, exit: () => exit(new Error("closed")), requests, resumeInterrupted, plan, approve };
}

it.each([
  ["another plan", "b", { planId: "other" }, 0, "recovery/plan-gone"],
  ["another fingerprint", "b", { fingerprint: "g" }, 0, "recovery/not-this-plan"],
  ["other words", "b", { typed: "yes" }, 0, "recovery/not-confirmed"],
  ["an old plan", "b", {}, 16 * 60_000, "recovery/plan-expired"],
  ["a plan without hosts", "a", {}, 0, "patch/plan.empty"],
])("starts nothing on the approval of %s", async (_, node, change, passedMs, code) => {
  const { plan, approve, clock, launched } = openPatching();
  const planned = await plan([node]);
  clock.pass(passedMs);
  await expect(approve(planned, change)).rejects.toThrow(code);
  expect(launched).toEqual([]);
});

it("starts a plan once, although a later one has been made", async () => {
  const { plan, approve, launched, requests } = openPatching();
  const planned = await plan(["b"]);
  await plan(["c"]);
  const { patchId } = await approve(planned);
  await expect(approve(planned)).rejects.toThrow("recovery/plan-gone");
  const list = (prefix) => requests["patch:list"]({ patchId: prefix });
  expect([launched, await list(patchId.slice(0, 8)), await list("x")]).toMatchObject([["night"], [{ patchId }], []]);
});

it("accepts the outage only of a selected host", async () => {
  await expect(openPatching().plan(["b"], ["c"])).rejects.toThrow("patch/not-selected");
});

it.each([
  [10, 2],
  [70, 1],
])(
  "resumes an interrupted patch only within an hour: after %i minutes, it has been launched %i times",
  async (minutes, count) => {
    const { plan, approve, clock, launched, exit, resumeInterrupted } = openPatching();
    await approve(await plan(["b"]));
    await resumeInterrupted();
    exit();
    await turn();
    clock.pass(minutes * 60_000);
    await resumeInterrupted();
    expect(launched).toHaveLength(count);
  },
);
