import { describe, expect, it } from "vitest";
import type { SettingFields } from "../../../../main/engines/api/member";
import { pollClusterMembers, type ClusterPollResults } from "../../../../main/fleet/inventory/gather";
import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe } from "../../../../main/remote/probe/probe";
import { createProbeRunner } from "../../../../main/remote/probe/run-probes";
import type { SshConnectionPool } from "../../../../main/remote/ssh/access";
import { SshError } from "../../../../main/remote/ssh/ssh-error";
import { createFakeClock } from "../../../support/fake-clock";

const count: Probe<string> = { ask: { kind: "read", script: "count" }, everyMs: 30_000, parse: (text) => text };
const probes = { count, pulse: { ...count, everyMs: 0 } };
type Counts = ClusterPollResults<SettingFields, typeof probes>;

describe("the previous reading used for comparison", () => {
  it("is the last successful reading, also in cycles that reuse a cached reading", async () => {
    const clock = createFakeClock();
    let asked = 0;
    let fails = false;
    const read = (): Promise<unknown> =>
      fails
        ? Promise.reject(new Error("no answer"))
        : Promise.resolve({ stdout: String((asked += 1)), stderr: "", tookMs: 1 });
    const node = { node: "n1", read, state: () => ({ state: "idle" }) };
    const access = { node: () => node } as unknown as SshConnectionPool;
    const take = createProbeRunner({ clock, wire: {} as never });
    const engine = { settings: {}, reading: { probes: () => probes } };
    const seen: (readonly unknown[])[] = [];
    let before: Counts | null = null;
    for (const passMs of [0, 31_000, 10_000, 31_000, 31_000, 31_000]) {
      clock.pass(passMs);
      fails = seen.length === 4;
      const now: Counts = await pollClusterMembers(
        { access, take },
        engine,
        [{ member: "m", node: "n1", settings: {} }],
        before,
      );
      const [member] = now.members;
      seen.push([valueOf(member?.readings.count), valueOf(member?.previous?.count)]);
      before = now;
    }
    // The host metrics probe runs in every cycle and uses up every second number.
    expect(seen).toEqual([
      ["1", null],
      ["3", "1"],
      ["3", "1"],
      ["6", "3"],
      [null, "6"],
      ["8", "6"],
    ]);
  });

  it("comes from the same node, even if members on several nodes share a name", async () => {
    const clock = createFakeClock();
    let round = 0;
    const node = (name: string): unknown => ({
      node: name,
      read: () => Promise.resolve({ stdout: `${name} ${round}`, stderr: "", tookMs: 1 }),
      state: () => ({ state: "idle" }),
    });
    const access = { node } as unknown as SshConnectionPool;
    const take = createProbeRunner({ clock, wire: {} as never });
    const engine = { settings: {}, reading: { probes: () => probes } };
    const members = ["n1", "n2", "n3"].map((name) => ({ member: "host", node: name, settings: {} }));
    const first: Counts = await pollClusterMembers({ access, take }, engine, members, null);
    round += 1;
    const second: Counts = await pollClusterMembers({ access, take }, engine, members, first);
    expect(second.members.map(({ previous }) => valueOf(previous?.pulse))).toEqual(["n1 0", "n2 0", "n3 0"]);
  });

  it("is kept while its host is away, and read again as soon as the host is back", async () => {
    const clock = createFakeClock();
    let [said, state] = ["", {}];
    const node = {
      node: "n1",
      read: () => Promise.resolve({ stdout: said, stderr: "", tookMs: 1 }),
      state: () => state,
    };
    const deps = { access: { node: () => node }, take: createProbeRunner({ clock, wire: {} as never }) };
    const engine = { settings: {}, reading: { probes: () => probes } };
    const seen = [];
    let before = null;
    for (const [at, name] of ["ready", "broken", "ready", "ready"].entries()) {
      [said, state] = [String(at), { state: name, error: new Error("lost") }];
      clock.pass(1_000);
      before = await pollClusterMembers(deps, engine, [{ member: "m", node: "n1", settings: {} }], before);
      seen.push(valueOf(before.members[0].readings.count));
    }
    expect(seen).toEqual(["0", "0", "2", "2"]);
  });

  it("is read again if the local clock was set back to before it", async () => {
    const clock = createFakeClock();
    let asked = 0;
    const node = {
      node: "n1",
      read: () => Promise.resolve({ stdout: String((asked += 1)), stderr: "", tookMs: 1 }),
      state: () => ({ state: "idle" }),
    };
    const access = { node: () => node } as unknown as SshConnectionPool;
    const take = createProbeRunner({ clock, wire: {} as never });
    const engine = { settings: {}, reading: { probes: () => ({ count }) } };
    const members = [{ member: "m", node: "n1", settings: {} }];
    const before = await pollClusterMembers({ access, take }, engine, members, null);
    clock.set(-7_200_000);
    clock.pass(2_000);
    const after = await pollClusterMembers({ access, take }, engine, members, before);
    expect([before, after].map((one) => valueOf(one.members[0]?.readings.count))).toEqual(["1", "2"]);
  });
});

describe("a reading without a value", () => {
  type Counted = ClusterPollResults<SettingFields, { readonly count: Probe<string> }>;

  /** Each new query gets the next number. */
  async function asked(
    answer: (text: string) => string,
    passes: readonly number[],
    everyMs = 30_000,
  ): Promise<readonly unknown[]> {
    const clock = createFakeClock();
    let count = 0;
    const node = {
      node: "n1",
      read: () => {
        const stdout = String((count += 1));
        return Promise.resolve({ stdout: answer(stdout), stderr: "", tookMs: 1 });
      },
      state: () => ({ state: "idle" }),
    };
    const access = { node: () => node } as unknown as SshConnectionPool;
    const take = createProbeRunner({ clock, wire: {} as never });
    const parse = (text: string): string => {
      if (text.startsWith("none")) throw new ValueUnavailableError(createMessage("probe/not-told"));
      if (text.startsWith("odd")) throw new ParseError("the count", text);
      if (text.startsWith("fault")) throw new Error("a fault of the parser");
      return text;
    };
    const engine = { settings: {}, reading: { probes: () => ({ count: { ...probes.count, everyMs, parse } }) } };
    const seen: unknown[] = [];
    let before: Counted | null = null;
    for (const passMs of passes) {
      clock.pass(passMs);
      const now: Counted = await pollClusterMembers(
        { access, take },
        engine,
        [{ member: "m", node: "n1", settings: {} }],
        before,
      );
      const reading = now.members[0]?.readings.count;
      seen.push([count, reading?.kind === "value" ? reading.value : reading?.reason.code]);
      before = now;
    }
    return seen;
  }

  it.each([
    ["none", "probe/not-told"],
    ["odd", "probe/unreadable"],
  ])("is cached as long as a value would be, if the node responded (%s)", async (word, code) => {
    const answer = (number: string): string => (number === "1" ? `${word} ${number}` : number);
    expect(await asked(answer, [0, 10_000, 10_000, 10_000, 10_000])).toEqual([
      [1, code],
      [1, code],
      [1, code],
      [2, "2"],
      [2, "2"],
    ]);
  });

  it("is cached for at most a minute, even if values are cached longer", async () => {
    const answer = (number: string): string => (number === "1" ? "none" : number);
    expect(await asked(answer, [0, 59_000, 1_000, 61_000], 1_800_000)).toEqual([
      [1, "probe/not-told"],
      [1, "probe/not-told"],
      [2, "2"],
      [2, "2"],
    ]);
  });

  it("is retried immediately if there was no response or the response did not cause the error", async () => {
    const silent = (number: string): string => {
      if (number !== "3") throw new SshError("link-lost", "n1", { problem: "it went away" });
      return number;
    };
    expect(await asked(silent, [0, 2_000, 2_000, 2_000])).toEqual([
      [1, "ssh/link-lost"],
      [2, "ssh/link-lost"],
      [3, "3"],
      [3, "3"],
    ]);
    expect(await asked(() => "fault", [0, 2_000])).toEqual([
      [1, "probe/fault"],
      [2, "probe/fault"],
    ]);
  });
});

function valueOf(reading: { readonly kind: string; readonly value?: unknown } | undefined): unknown {
  return reading?.kind === "value" ? reading.value : null;
}

it("repeats a request that got no response on every poll, unless the probe caches its failure", async () => {
  const clock = createFakeClock();
  const sent: string[] = [];
  const read = (script: string): Promise<never> => {
    sent.push(script);
    return Promise.reject(new Error("no answer"));
  };
  const node = { node: "n1", read, state: () => ({ state: "idle" }) };
  const access = { node: () => node } as unknown as SshConnectionPool;
  const take = createProbeRunner({ clock, wire: {} as never });
  const createProbe = (script: string) => ({ ask: { kind: "read", script }, parse: String, everyMs: 30_000 }) as const;
  const slowProbes = { count: createProbe("usual"), pulse: { ...createProbe("spared"), cachesFailure: true } } as const;
  const engine = { settings: {}, reading: { probes: () => slowProbes } };
  let before: Counts | null = null;
  for (const passMs of [0, 10_000, 21_000]) {
    clock.pass(passMs);
    before = await pollClusterMembers({ access, take }, engine, [{ member: "m", node: "n1", settings: {} }], before);
  }
  expect(["usual", "spared"].map((name) => sent.filter((script) => script === name).length)).toEqual([3, 2]);
});

it("repeats a cached probe after a recovery only if recoveries change its value", async () => {
  const clock = createFakeClock();
  let value = "before";
  const node = { node: "n1", read: () => Promise.resolve({ stdout: value }), state: () => ({ state: "idle" }) };
  const deps = { access: { node: () => node }, take: createProbeRunner({ clock, wire: {} as never }) };
  const engine = {
    settings: {},
    reading: { probes: () => ({ count, options: { ...count, isChangedByRecoveries: true } }) },
  };
  const poll = (previous, recoveryPolledAt?: number) =>
    pollClusterMembers(deps, engine, [{ member: "m", node: "n1", settings: {} }], previous, "cycle", recoveryPolledAt);
  const listValues = ({ members }) => Object.values(members[0].readings).map(valueOf);
  const first = await poll(null);
  value = "after";
  clock.pass(1_000);
  expect(listValues(await poll(first))).toEqual(["before", "before"]);
  expect(listValues(await poll(first, clock.nowMs() - 500))).toEqual(["before", "after"]);
});
