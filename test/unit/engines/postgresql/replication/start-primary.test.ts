import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { mayLoseData } from "../../../../../contract/logic/plan-risk";
import { createMessage } from "../../../../../contract/i18n/message";
import type { Condition } from "../../../../../main/engines/api/recovery";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import type { PostmasterLiveness } from "../../../../../main/engines/postgresql/replication/reading/on-disk";
import {
  buildTimelineHistoryScript,
  parseControlFile,
  parseLatestTimeline,
} from "../../../../../main/engines/postgresql/replication/reading/on-disk";
import {
  createPostgresqlProbes,
  type PostgresqlProbes,
  type ServerState,
} from "../../../../../main/engines/postgresql/replication/reading/probes";
import { failoverAction } from "../../../../../main/engines/postgresql/replication/recovery/failover";
import { postgresqlConditionChecks } from "../../../../../main/engines/postgresql/replication/recovery/conditions";
import { startPrimary } from "../../../../../main/engines/postgresql/replication/recovery/start-primary";
import { postgresqlSettings } from "../../../../../main/engines/postgresql/replication/settings";
import { buildPostgresClusterSnapshot } from "../../../../../main/engines/postgresql/replication/snapshot";
import { replayCase } from "../../../../../tools/record/case";

type Member = MemberProbeResults<typeof postgresqlSettings, PostgresqlProbes>;
type Members = readonly Member[];
type Read = Member["readings"];

const parts = { id: "postgresql", settings: postgresqlSettings, reading: { probes: createPostgresqlProbes } };
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof postgresqlSettings, PostgresqlProbes, unknown>, name);

/** Changes the readings of the named servers. */
const having = (members: Members, names: readonly string[], change: (readings: Read) => Read): Members =>
  members.map((one): Member =>
    names.includes(one.memberConfig.member) ? { ...one, readings: change(one.readings) } : one,
  );
const onTimeline = (members: Members, name: string, timeline: number): Members =>
  having(members, [name], (readings) => ({
    ...readings,
    latestTimeline: { kind: "value", value: timeline, evidence: readings.latestTimeline.evidence },
  }));
const withChangedState = (members: Members, name: string, change: Partial<ServerState>): Members =>
  having(members, [name], (readings) => {
    const { state } = readings;
    return state.kind === "value"
      ? { ...readings, state: { ...state, value: { ...state.value, ...change } } }
      : readings;
  });
const onDisk = (members: Members, names: readonly string[], change: Partial<PostmasterLiveness>): Members =>
  having(members, names, (readings) => {
    const { liveness } = readings;
    if (liveness.kind !== "value") return readings;
    return { ...readings, liveness: { ...liveness, value: { ...liveness.value, ...change } as PostmasterLiveness } };
  });
const makeUnreachable = (members: Members, name: string): Members =>
  having(members, [name], (readings) => {
    const reason = createMessage("ssh/unreachable", { node: name });
    return {
      ...readings,
      state: { kind: "failed", reason, evidence: readings.state.evidence },
      liveness: { kind: "failed", reason, evidence: readings.liveness.evidence },
    };
  });

const inCycle = recorded("primary-killed");
const identifier = inCycle.flatMap(({ readings: { state } }) =>
  state.kind === "value" ? [state.value.systemIdentifier] : [],
)[0]!;
const receivedBytes = Math.min(
  ...inCycle.flatMap(({ readings: { state } }) => (state.kind === "value" ? [state.value.receiveBytes ?? 0] : [])),
);
const closing = (members: Members, change: Partial<ReturnType<typeof parseControlFile>>): Members =>
  having(members, ["pg-1"], (readings) => {
    const value = { systemIdentifier: identifier, isShutDown: false, checkpointBytes: receivedBytes - 160, ...change };
    return { ...readings, controlFile: { kind: "value", value, evidence: readings.controlFile.evidence } };
  });
/** Adds the readings that only a recovery's polls collect to those of a regular poll. */
const killed = closing(
  ["pg-1", "pg-2", "pg-3"].reduce((members, name) => onTimeline(members, name, 1), inCycle),
  {},
);

/** Returns the targets that can be started, or the blocker codes. */
function offered(members: Members): unknown {
  const snapshot = buildPostgresClusterSnapshot(members);
  const targets = startPrimary
    .targets(snapshot)
    .flatMap(({ target, blockers }) =>
      blockers.length === 0 ? [target] : blockers.map(({ code }) => code.replace("postgresql/", "")),
    );
  const general = startPrimary.blockers(snapshot).map(({ code }) => code.replace("postgresql/", ""));
  return general.length > 0 ? general : targets;
}

/** Returns the codes of the step's failed preconditions. */
function refusals(members: Members): readonly string[] {
  const [step] = startPrimary.plan(buildPostgresClusterSnapshot(killed), "pg-1").steps;
  const evaluate = (claim: Condition): readonly string[] => {
    const why = postgresqlConditionChecks[claim.code]?.(buildPostgresClusterSnapshot(members), claim.facts);
    return why == null ? [] : [why.code.replace("postgresql/", "")];
  };
  return [...new Set((step?.preconditions ?? []).flatMap(evaluate))];
}

describe("starting a stopped primary", () => {
  it("is offered if all other servers show that none was promoted, and reconnects the standbys", () => {
    expect([offered(inCycle), offered(killed), refusals(killed)]).toEqual([["pg-1"], ["pg-1"], []]);
    const { steps, goal, warnings } = startPrimary.plan(buildPostgresClusterSnapshot(killed), "pg-1");
    expect(steps.map(({ node, title }) => [node, title.code])).toEqual([["pg-1", "postgresql/step.start"]]);
    expect(goal).toEqual([
      { code: "postgresql/holds.sole-primary", facts: { member: "pg-1" } },
      ...["pg-2", "pg-3"].map((member) => ({
        code: "postgresql/holds.streams",
        facts: { member, primary: "pg-1" },
      })),
    ]);
    expect(warnings.at(-1)?.code).toBe("postgresql/warning.recovers-first");
    const shutDown = startPrimary.plan(buildPostgresClusterSnapshot(closing(killed, { isShutDown: true })), "pg-1");
    expect(shutDown.warnings.at(-1)?.code).toBe("postgresql/warning.was-shut-down");
  });

  it("is sent only after the recovery-only readings have been collected", () => {
    expect(refusals(inCycle)).toHaveLength(1);
  });

  it("does not wait for a delayed standby to stream, because it asks for WAL only after its delay", () => {
    const delayed = having(killed, ["pg-3"], (readings) => ({
      ...readings,
      replay: { ...readings.replay, value: { ...readings.replay.value, delayMs: 3_600_000 } },
    }));
    const { goal } = startPrimary.plan(buildPostgresClusterSnapshot(delayed), "pg-1");
    const awaited = goal.filter(({ code }) => code === "postgresql/holds.streams");
    expect(awaited.map(({ facts }) => facts["member"])).toEqual(["pg-2"]);
  });

  it("does not wait for a standby that had already stopped following it", () => {
    const long = withChangedState(killed, "pg-3", { receiveBytes: 1 << 24, replayBytes: 1 << 24 });
    const { goal } = startPrimary.plan(buildPostgresClusterSnapshot(long), "pg-1");
    expect(goal.map(({ facts }) => facts["member"])).toEqual(["pg-1", "pg-2"]);
  });

  it("is refused if another primary exists, including one promoted after planning", () => {
    const promoted = withChangedState(killed, "pg-2", { isInRecovery: false });
    expect([offered(promoted), refusals(promoted)]).toEqual([["is-the-primary-now"], ["a-primary-is-there"]]);
    expect(offered(recorded("standby-stopped"))).toEqual(["is-the-primary-now"]);
  });

  it("is refused while another server may be a primary", () => {
    const blind = makeUnreachable(killed, "pg-3");
    expect([offered(blind), refusals(blind)]).toEqual([["may-be-primary"], expect.arrayContaining(["may-be-primary"])]);
  });

  it("is refused if the stopped server was a standby", () => {
    expect(offered(onDisk(killed, ["pg-1"], { standbyMark: "" }))).toEqual(["was-standby"]);
  });

  it("is refused if its files are unreadable or it is not proven to be stopped", () => {
    expect(offered(onDisk(killed, ["pg-1"], { isDirectoryClosed: true }))).toEqual(["role-not-seen"]);
    expect(offered(makeUnreachable(killed, "pg-1"))).toEqual(["not-proven-stopped"]);
  });

  it("is refused if it is fenced, by a failover or otherwise", () => {
    const locked = (lock: PostmasterLiveness["locks"][number]): Members => onDisk(killed, ["pg-1"], { locks: [lock] });
    expect((["own", "recovery.conf", "masked"] as const).map((lock) => offered(locked(lock)))).toEqual([
      ["was-replaced"],
      ["kept-down"],
      ["kept-down"],
    ]);
    expect(refusals(locked("own"))).toEqual(["still-locked"]);
    const untilBoot = having(killed, ["pg-1"], (readings) => ({
      ...readings,
      serviceManager: {
        kind: "value",
        value: { restartsAfterMs: null, isStarting: false, startsAtBoot: true, isMasked: true, mayStop: "yes" },
        evidence: readings.serviceManager.evidence,
      },
    }));
    expect(offered(untilBoot)).toEqual(["kept-down"]);
  });

  it("is refused if a standby knows a later timeline, which shows that another server was promoted", () => {
    const later = onTimeline(killed, "pg-3", 2);
    expect([offered(later), refusals(later)]).toEqual([["knows-later-timeline"], ["knows-later-timeline"]]);
  });

  it("is refused if a standby streams from another server or is configured to", () => {
    const elsewhere = { primaryConnection: "host=10.9.9.9 user=replicator" };
    const fed = { ...elsewhere, receiver: { status: "streaming", senderHost: "10.9.9.9", senderPort: 5432 } };
    for (const change of [elsewhere, fed]) {
      const parted = withChangedState(killed, "pg-3", change);
      expect([offered(parted), refusals(parted)]).toEqual([["may-follow-another"], ["may-follow-another"]]);
    }
    const { host, port } = killed.find(({ memberConfig }) => memberConfig.member === "pg-1")!.memberConfig.settings;
    const still = { receiver: { status: "streaming", senderHost: host, senderPort: port } };
    expect(offered(withChangedState(killed, "pg-3", still))).toEqual(["standby-still-receives"]);
  });

  it("is refused if a standby's upstream server is unknown", () => {
    expect(offered(withChangedState(killed, "pg-3", { activity: null }))).toEqual(["sessions-not-seen"]);
    expect(offered(withChangedState(killed, "pg-3", { primaryConnection: null }))).toEqual(["connection-not-readable"]);
  });

  it("is refused if a standby has data from a clone or from another cluster", () => {
    const before = receivedBytes - (8 << 20);
    expect(offered(closing(killed, { isShutDown: true, checkpointBytes: before }))).toEqual(["has-other-wal"]);
    expect(offered(closing(killed, { checkpointBytes: before }))).toEqual(["pg-1"]);
    expect(offered(closing(killed, { systemIdentifier: "1" }))).toEqual(["other-cluster"]);
  });

  it("checks the data directories if no standby runs: exactly one server must lack a standby marker", () => {
    const stopped = recorded("standby-stopped").find(({ memberConfig }) => memberConfig.member === "pg-3")!;
    const allStopped = killed.map((one): Member => {
      if (one.memberConfig.member === "pg-1") return one;
      const { state, liveness } = stopped.readings;
      return { ...one, readings: { ...one.readings, state, liveness } };
    });
    const marked = onDisk(allStopped, ["pg-2", "pg-3"], { standbyMark: "" });
    expect([offered(marked), refusals(marked)]).toEqual([["pg-1"], []]);
    const promoted = onDisk(marked, ["pg-2"], { standbyMark: null });
    expect([offered(promoted), refusals(promoted)]).toEqual([["any-was-primary"], ["either-was-primary"]]);
    expect(refusals(onTimeline(promoted, "pg-2", 2))).toEqual(["knows-later-timeline"]);
  });

  it("starts a standalone server", () => {
    const alone = inCycle.filter(({ memberConfig }) => memberConfig.member === "pg-1");
    expect([offered(alone), refusals(alone)]).toEqual([["pg-1"], []]);
  });

  it("has a higher risk if a slot indicates a standby that is not in the inventory", () => {
    const { readings } = inCycle.find(({ memberConfig }) => memberConfig.member === "pg-1")!;
    const own = readings.liveness.kind === "value" && "storedSlots" in readings.liveness.value;
    const plan = startPrimary.plan(
      buildPostgresClusterSnapshot(onDisk(killed, ["pg-1"], { storedSlots: ["slot_far_away"] })),
      "pg-1",
    );
    expect([own, mayLoseData(plan), plan.warnings[0]]).toMatchObject([
      true,
      true,
      { code: "postgresql/warning.slots-of-others", facts: { primary: "pg-1", slots: "slot_far_away" } },
    ]);
    expect(mayLoseData(startPrimary.plan(buildPostgresClusterSnapshot(killed), "pg-1"))).toBe(false);
  });

  it("has a higher risk if another tool may promote a server in the meantime", () => {
    const managed = having(killed, ["pg-3"], (readings) => ({
      ...readings,
      managers: { kind: "value", value: ["repmgrd"], evidence: readings.managers.evidence },
    }));
    const { effects, warnings } = startPrimary.plan(buildPostgresClusterSnapshot(managed), "pg-1");
    expect([mayLoseData({ effects }), warnings[0]?.code]).toEqual([true, "postgresql/warning.other-managers"]);
  });
});

it("reads a server's latest timeline from its history files, and returns none if they are unreadable", () => {
  const data = mkdtempSync(join(tmpdir(), "evenkeel history-"));
  const readLatestTimeline = (): number =>
    parseLatestTimeline(execFileSync("/bin/sh", ["-c", buildTimelineHistoryScript(data)], { encoding: "utf8" }));
  try {
    expect(readLatestTimeline).toThrow();
    mkdirSync(join(data, "pg_wal"));
    writeFileSync(join(data, "pg_wal", "0000000B0000000000000003"), "");
    const first = readLatestTimeline();
    for (const name of ["00000002", "0000000A", "00000009"]) writeFileSync(join(data, "pg_wal", `${name}.history`), "");
    expect([first, readLatestTimeline()]).toEqual([1, 10]);
  } finally {
    rmSync(data, { recursive: true });
  }
});

describe("failing over instead of starting the primary", () => {
  const planned = (members: Members): readonly unknown[] => {
    const { effects, warnings } = failoverAction.plan(buildPostgresClusterSnapshot(members), "pg-2");
    return [
      mayLoseData({ effects }),
      ...warnings.filter(({ code }) => /lacks|slots-of-others/.test(code)).map(({ facts }) => facts),
    ];
  };

  it("reports the minimum data loss and has a higher risk if the standby lacks the last checkpoint", () => {
    expect(planned(killed)).toEqual([false]);
    expect(planned(closing(killed, { checkpointBytes: receivedBytes + 2 ** 30 }))).toEqual([
      true,
      { member: "pg-2", primary: "pg-1", bytes: expect.closeTo(2 ** 30, -4) as number },
    ]);
  });

  it("also has a higher risk if a slot is not used by any known standby", () => {
    expect(planned(onDisk(killed, ["pg-1"], { storedSlots: ["slot_far_away"] }))).toEqual([
      true,
      { primary: "pg-1", slots: "slot_far_away" },
    ]);
  });
});

it("parses the system identifier, shutdown state and checkpoint from a control file", () => {
  // This is the sample output from the parser's comment.
  expect(
    parseControlFile(" 6b2414b1d6ac1217 000000002bd9aa51 0000000000000001\n 000000006b2414c7 0000000005000028\n"),
  ).toEqual({
    systemIdentifier: String(0x6b2414b1d6ac1217n),
    isShutDown: true,
    checkpointBytes: 0x5000028,
  });
});
