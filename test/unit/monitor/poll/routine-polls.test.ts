import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { createSteadiness } from "../../../../main/monitor/poll/steadiness";
import type { Probe, ProbeResultWithRawResponse } from "../../../../main/remote/probe/probe";
import { createProbeRunner, type ProbePurpose } from "../../../../main/remote/probe/run-probes";
import type { HostSshClient } from "../../../../main/remote/ssh/access";
import { SshError } from "../../../../main/remote/ssh/ssh-error";
import { createFakeClock } from "../../../support/fake-clock";

/** `settings` is reused for a minute while `sign` answers "same". */
function createHost(more: Record<string, object> = {}) {
  const clock = createFakeClock();
  const host = { sign: "same" as string | Error, sent: [] as string[] };
  const read = (script: string): Probe<string> => ({ ask: { kind: "read", script }, parse: (text) => text });
  const probes: Record<string, Probe<string>> = {
    settings: {
      ...read("settings"),
      reuse: { forMs: 60_000, isUnchanged: (_, { sign }) => sign?.kind === "value" && sign.value === "same" },
    },
    sign: read("sign"),
    detail: { ...read("detail"), isNeeded: ({ settings }) => settings?.kind === "value" },
    ...Object.fromEntries(Object.entries(more).map(([name, options]) => [name, { ...read(name), ...options }])),
  };
  const access = {
    node: "n1",
    read: (script: string) => {
      host.sent.push(script);
      if (script === "sign" && host.sign instanceof Error) return Promise.reject(host.sign);
      return Promise.resolve({ stdout: script === "sign" ? host.sign : script, droppedBytes: 0 });
    },
  } as unknown as HostSshClient;
  const take = createProbeRunner({ clock, wire: {} as never });
  let results: Readonly<Record<string, ProbeResultWithRawResponse>> = {};
  const poll = async (purpose: ProbePurpose = "routine", afterMs = 5_000) => {
    clock.pass(afterMs);
    host.sent = [];
    const previous = new Map(Object.values(results).map((one) => [one.reading.evidence.id, one]));
    results = await take(access, "m", probes, previous, purpose);
    return host.sent.join(" ");
  };
  return { host, poll, getReading: (name: string) => results[name]?.reading };
}

describe("a reading behind a sign of change", () => {
  it("is kept by routine polls until it is too old, and conditional probes still see it", async () => {
    const { poll } = createHost();
    expect(await poll()).toBe("settings sign detail");
    expect(await poll()).toBe("sign detail");
    expect(await poll("routine", 54_000)).toBe("sign detail");
    expect(await poll("routine", 1_000)).toBe("settings sign detail");
  });

  it.each(["cycle", "recovery"] as const)("is read again by a %s poll", async (purpose) => {
    const { poll } = createHost();
    await poll();
    expect(await poll(purpose)).toBe("settings sign detail");
  });

  it("is read in the poll that sees the sign, and without waiting for it in the next", async () => {
    const { host, poll } = createHost();
    await poll();
    host.sign = "changed";
    expect(await poll()).toBe("sign settings detail");
    expect(await poll()).toBe("settings sign detail");
  });

  it("is not kept if the sign cannot be read", async () => {
    const { host, poll } = createHost();
    await poll();
    host.sign = new SshError("link-lost", "n1", { problem: "reset" });
    expect(await poll()).toBe("sign settings detail");
  });

  it("shares a timeout of its service instead of waiting for another", async () => {
    const { host, poll, getReading } = createHost();
    await poll();
    host.sign = new SshError("deadline", "n1", { deadlineMs: 5_000 });
    expect(await poll()).toBe("sign");
    expect(getReading("settings")).toMatchObject({ kind: "failed", reason: { code: "ssh/deadline" } });
  });
});

describe("a seldom probe with a long deadline", () => {
  const hash = { everyMs: 30_000, deadlineMs: 20_000 };
  const timeout = new SshError("deadline", "n1", { deadlineMs: 5_000 });

  it("is not sent to a service that hangs, and is sent once that answers again", async () => {
    const { host, poll, getReading } = createHost({ hash });
    expect(await poll()).toBe("settings sign hash detail");
    expect(await poll()).toBe("sign detail");
    host.sign = timeout;
    expect(await poll("routine", 30_000)).toBe("sign");
    expect(getReading("hash")).toMatchObject({ kind: "failed", reason: { code: "ssh/deadline" } });
    host.sign = "same";
    expect(await poll()).toBe("settings sign hash detail");
  });

  it("is sent if only one request to its service times out", async () => {
    const { host, poll } = createHost({ hash });
    host.sign = timeout;
    expect(await poll()).toBe("settings sign hash detail");
  });
});

describe("a steady cluster", () => {
  const assess = (level: string, ...roles: string[]) =>
    ({ level, members: roles.map((value) => ({ role: { state: "known", value } })) }) as unknown as Assessment;

  it.each([
    ["a problem", assess("degraded", "primary", "standby")],
    ["an unknown state", assess("unknown", "primary", "standby")],
    ["a change of role", assess("ok", "standby", "primary")],
  ])("is steady again only a minute after %s has passed", (_, event) => {
    const steadiness = createSteadiness();
    expect(steadiness.isSteady(0)).toBe(false);
    steadiness.note(assess("watch", "primary", "standby"), 0);
    expect(steadiness.isSteady(5_000)).toBe(true);
    steadiness.note(event, 5_000);
    expect(steadiness.isSteady(10_000)).toBe(false);
    steadiness.note(assess("ok", "primary", "standby"), 100_000);
    expect([steadiness.isSteady(159_000), steadiness.isSteady(160_000)]).toEqual([false, true]);
  });

  it("is not steady for a minute after a recovery has polled it", () => {
    const steadiness = createSteadiness();
    steadiness.note(assess("ok", "primary"), 0);
    steadiness.disturb(10_000);
    expect([steadiness.isSteady(69_000), steadiness.isSteady(70_000)]).toEqual([false, true]);
  });
});
