import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { uniqueIdPlaceholder } from "../../../../main/engines/api/recovery";
import { waitForOperation } from "../../../../main/recovery/runner/execute/perform-operation";
import { planWithLookups } from "../../../../main/recovery/runner/plan/lookups";
import { SshError } from "../../../../main/remote/ssh/ssh-error";
import { createFakeClock } from "../../../support/fake-clock";
import { createRunnerHarness } from "./runner-harness";

/** The first step yields its output, and the second step has the placeholder as an extra argument. */
function createYieldingHarness(extraArgument = "<value>", extras = {}) {
  const harness = createRunnerHarness([
    { name: "a", undo: "none" },
    { name: "b", undo: "none" },
  ]);
  const readResult = (output) => {
    if (output === "garbled") throw new Error("not JSON");
    return output === "failure"
      ? { problem: createMessage("fake/failed") }
      : { value: output, description: createMessage("fake/got", { output }) };
  };
  harness.engine.open(
    ({
      recovery: {
        actions: [recovery],
      },
    }) => {
      const plan = recovery.plan.bind(recovery);
      recovery.plan = (...given) => {
        const planned = plan(...given);
        const [first, second] = planned.steps;
        const command = { argv: [...second.effect.command.argv, extraArgument] };
        return {
          ...planned,
          steps: [
            { ...first, effect: { ...first.effect, readResult, yields: "<value>" } },
            {
              ...second,
              title: createMessage("fake/use", { used: "<value>" }),
              effect: { kind: "run", command, ...extras },
            },
          ],
        };
      };
    },
  );
  harness.service.output = "/path/$&";
  return harness;
}

describe("a value that a step yields", () => {
  it("is in the journal, with the completed later step, before that step is sent", async () => {
    const harness = createYieldingHarness();
    expect((await harness.plan()).steps[1].shown).toBe("turn on b <value>");
    let journaled;
    harness.service.onSend = () => (journaled = harness.journal.lines.at(-1).steps);
    expect((await harness.run()).state).toBe("done");
    expect(harness.service.sends).toEqual(["turn on a", "turn on b /path/$&"]);
    expect(journaled).toMatchObject([
      { result: { facts: { output: "/path/$&" } } },
      { step: { shown: "turn on b /path/$&", title: { facts: { used: "/path/$&" } } } },
    ]);
  });

  it("stays in the record when the later step fails", async () => {
    const harness = createYieldingHarness();
    harness.service.faults.set("turn on b /path/$&", "problem-without-effect");
    expect(await harness.run()).toMatchObject({ state: "failed", steps: [{ result: { code: "fake/got" } }, {}] });
  });

  it("fails the step if the output shows a failure, although the postconditions hold", async () => {
    const harness = createYieldingHarness();
    harness.service.output = "failure";
    expect(await harness.run()).toMatchObject({ state: "failed", verdict: { code: "fake/failed" } });
    expect(harness.service.sends).toEqual(["turn on a"]);
  });

  it("fails the step if its output cannot be interpreted", async () => {
    const harness = createYieldingHarness();
    harness.service.output = "garbled";
    expect(await harness.run()).toMatchObject({ state: "failed", verdict: { facts: { problem: "not JSON" } } });
    expect(harness.service.sends).toEqual(["turn on a"]);
  });

  it("leaves the run in doubt if the output is lost, and never sends the placeholder", async () => {
    const harness = createYieldingHarness();
    harness.service.faults.set("turn on a", "lost-with-effect");
    const { runId, state } = await harness.run();
    expect([state, (await harness.runner.resolve(runId)).state]).toEqual(["in-doubt", "stopped"]);
    expect(harness.service.sends).toEqual(["turn on a"]);
  });

  it("does not let a command through that differs from the approved text in another way", async () => {
    const harness = createYieldingHarness();
    const { performer } = harness.service;
    const show = performer.show.bind(performer);
    harness.service.onSend = () => (performer.show = (node, effect) => `sudo ${show(node, effect)}`);
    expect(await harness.run()).toMatchObject({ state: "failed", verdict: { code: "fake/not-as-shown" } });
  });
});

it("fills in the unique ID only for a plan that asks for it", async () => {
  const [asking, other] = [{ usesUniqueId: true }, {}].map((extras) =>
    createYieldingHarness(uniqueIdPlaceholder, extras),
  );
  for (const harness of [asking, other]) await harness.run();
  expect(asking.service.sends[1]).toMatch(/^turn on b [0-9a-f]{32}$/);
  expect(other.service.sends[1]).toBe(`turn on b ${uniqueIdPlaceholder}`);
});

it("makes each lookup of a plan once, including one that depends on another", async () => {
  const asked = [];
  const read = (node, { ask }) => (asked.push(ask.script), Promise.resolve({ kind: "value", value: `${ask.script}!` }));
  const probe = (script) => ({ ask: { kind: "read", script }, parse: String });
  const planned = await planWithLookups({ read }, (lookUp) => {
    const first = lookUp("n1", probe("a"));
    return { warnings: [first && lookUp("n1", probe(first.value))?.value] };
  });
  expect([asked, planned.warnings]).toEqual([["a", "a!"], ["a!!"]]);
});

describe("an operation that a request starts", () => {
  const operation = {
    findStatusPath: (response) => (response === null ? "/own-id" : `/${response}`),
    isFinished: (response) => ({ done: true, running: false })[response] ?? null,
  };
  async function follow(started, responses, deadlineMs = 600_000) {
    const clock = createFakeClock();
    const calls = [];
    const call = (_, { method, path }) => {
      calls.push(`${method} ${path}`);
      const response = responses.length > 1 ? responses.shift() : responses[0];
      return response === "cut"
        ? Promise.reject(new SshError("link-lost", "n1", { problem: "" }))
        : Promise.resolve(response);
    };
    const deps = { access: { node: "n1", ready: () => Promise.resolve() }, wire: { call }, clock, pause: clock.pause };
    return { outcome: await waitForOperation(deps, { login: {} }, operation, started, deadlineMs), calls };
  }
  const accepted = { kind: "answered", output: "id", problem: null };

  it("is followed across a lost connection", async () => {
    expect(await follow(accepted, ["running", "cut", "done"])).toEqual({
      outcome: { kind: "answered", output: "done", problem: null },
      calls: Array(3).fill("GET /id"),
    });
  });

  it("is found by the ID in the request if the response was lost", async () => {
    expect(await follow({ kind: "unknown" }, ["done"])).toMatchObject({
      outcome: { output: "done" },
      calls: ["GET /own-id"],
    });
  });

  it.each(["running", "cut", "not found"])("has an unknown outcome if the status stays %s", async (response) => {
    expect((await follow(accepted, [response], 90_000)).outcome.kind).toBe("unknown");
  });

  it("is not followed if the request was refused", async () => {
    const refused = { ...accepted, problem: createMessage("fake/refused") };
    expect(await follow(refused, ["done"])).toEqual({ outcome: refused, calls: [] });
  });
});
