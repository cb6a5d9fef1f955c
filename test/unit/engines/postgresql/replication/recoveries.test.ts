import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { describe, expect, it, onTestFinished } from "vitest";
import { listRules } from "../../../../../main/engines/api/findings";
import type { Condition } from "../../../../../main/engines/api/recovery";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import { findings as postgresqlFindings } from "../../../../../main/engines/postgresql/replication/health/findings";
import { checkPostgresqlConsistency } from "../../../../../main/engines/postgresql/replication/views/consistency";
import { parseRequiredStandbyCount } from "../../../../../main/engines/postgresql/replication/model/commits";
import {
  createPostgresqlProbes,
  type PostgresqlProbes,
  type ServerState,
} from "../../../../../main/engines/postgresql/replication/reading/probes";
import {
  failoverAction,
  operatorAttestedFailoverAction,
} from "../../../../../main/engines/postgresql/replication/recovery/failover";
import { postgresqlConditionChecks } from "../../../../../main/engines/postgresql/replication/recovery/conditions";
import { rejoinAsStandby } from "../../../../../main/engines/postgresql/replication/recovery/rejoining/rejoin";
import { repointStandby } from "../../../../../main/engines/postgresql/replication/recovery/rejoining/repoint";
import { restartServerAction } from "../../../../../main/engines/postgresql/replication/recovery/restart";
import {
  rebuildStandbyAction,
  rewindAction,
} from "../../../../../main/engines/postgresql/replication/recovery/rejoining/rewind";
import { commitPreparedAction } from "../../../../../main/engines/postgresql/replication/recovery/resolve-prepared";
import { switchoverAction as switchoverDefinition } from "../../../../../main/engines/postgresql/replication/recovery/switchover";
import { postgresqlSettings } from "../../../../../main/engines/postgresql/replication/settings";
import {
  buildPostgresClusterSnapshot,
  type PostgresClusterSnapshot,
} from "../../../../../main/engines/postgresql/replication/snapshot";
import { formatMessage } from "../../../../../contract/i18n/format-message";
import { createMessage } from "../../../../../contract/i18n/message";
import { catalogues } from "../../../../../main/catalogue";
import { replayCase } from "../../../../../tools/record/case";
import { postgresqlSafety } from "../../../../../main/engines/postgresql/replication/recovery/safety";
import { enforceSafetyRules } from "../../../../../main/engines/shared/safety/enforce";
import "../../../../../tools/setup/all-engines";

const switchoverAction = enforceSafetyRules(postgresqlSafety, switchoverDefinition);

type Members = readonly MemberProbeResults<typeof postgresqlSettings, PostgresqlProbes>[];

const parts = { id: "postgresql", settings: postgresqlSettings, reading: { probes: createPostgresqlProbes } };
/** Loads a recording of real servers. The tests modify it to simulate states that the lab cannot produce on demand. */
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof postgresqlSettings, PostgresqlProbes, unknown>, name);

const codes = (sentences: readonly { readonly code: string }[]): readonly string[] => sentences.map(({ code }) => code);

/** Makes one server unreachable from this computer. */
function without(members: Members, name: string): Members {
  return members.map((one): Members[number] => {
    if (one.memberConfig.member !== name) return one;
    const reason = createMessage("ssh/unreachable", { node: name });
    const { state, liveness } = one.readings;
    return {
      ...one,
      reachability: { state: "unreachable", reason, since: 0 },
      readings: {
        ...one.readings,
        state: { kind: "failed", reason, evidence: state.evidence },
        liveness: { kind: "failed", reason, evidence: liveness.evidence },
      },
    };
  });
}

/** Replaces one server's readings with those of a server from another recording. */
function withReadingsOf(members: Members, name: string, other: Members, otherName: string): Members {
  const from = other.find(({ memberConfig }) => memberConfig.member === otherName);
  if (from === undefined) throw new Error(`no ${otherName} in the recording`);
  const { readings, previous } = from;
  return members.map((one) =>
    one.memberConfig.member === name ? { ...one, readings, ...(previous && { previous }) } : one,
  );
}

/** Simulates a second poll in which the server's processes have used no CPU time since the first. */
function withStalledReplay(members: Members): Members {
  return members.map((one): Members[number] => {
    const { activity, liveness } = one.readings;
    const pid = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : 0;
    const value = { pid, ranMicroseconds: 4711, clientCount: 0 };
    const at = (takenAt: number): Members[number]["readings"] => ({
      ...one.readings,
      // The recorded server is a hung standby. Removing its standby marker makes it a hung primary.
      liveness: liveness.kind === "value" ? { ...liveness, value: { ...liveness.value, standbyMark: null } } : liveness,
      activity: { kind: "value", value, evidence: { ...activity.evidence, takenAt } },
    });
    return { ...one, readings: at(10_000), previous: at(5_000) };
  });
}

function withChangedState(members: Members, name: string, change: Partial<ServerState>): Members {
  return members.map((one): Members[number] => {
    const { state } = one.readings;
    if (one.memberConfig.member !== name || state.kind !== "value") return one;
    return { ...one, readings: { ...one.readings, state: { ...state, value: { ...state.value, ...change } } } };
  });
}

function evaluate(snapshot: PostgresClusterSnapshot, claim: Condition): string | null {
  return postgresqlConditionChecks[claim.code]?.(snapshot, claim.facts)?.code ?? null;
}

/** Returns the preconditions that are checked on fresh readings just before the plan's promotion step. */
function beforePromotion(
  recovery: typeof failoverAction,
  snapshot: PostgresClusterSnapshot,
  target: string,
): readonly Condition[] {
  const step = recovery.plan(snapshot, target).steps.find(({ title }) => title.code === "postgresql/step.promote");
  return step?.preconditions ?? [];
}

/** The plan creates the fence itself, so a recording made before the plan cannot show it. */
const isNotLock = ({ code }: Condition): boolean => code !== "postgresql/holds.locked";

describe("a failover after the primary was killed", () => {
  const killed = recorded("primary-killed");
  const seen = buildPostgresClusterSnapshot(killed);
  const unreachable = buildPostgresClusterSnapshot(without(killed, "pg-3"));

  it("is refused while another server is unreachable, because it may already have been promoted", () => {
    expect(codes(failoverAction.blockers(seen))).toEqual([]);
    expect(failoverAction.blockers(unreachable)).toMatchObject([
      { code: "postgresql/may-be-primary", facts: { members: "pg-3" } },
    ]);
  });

  it("is refused while a standby still receives WAL from the primary whose host shows no process", () => {
    const { host, port } = killed.find(({ memberConfig }) => memberConfig.member === "pg-1")!.memberConfig.settings;
    const receiver = { status: "streaming", senderHost: host, senderPort: port };
    expect(
      failoverAction.blockers(buildPostgresClusterSnapshot(withChangedState(killed, "pg-3", { receiver }))),
    ).toEqual([{ code: "postgresql/standby-still-receives", facts: { member: "pg-3", primary: "pg-1" } }]);
  });

  it("identifies the lost primary even if its virtual IP address has already moved to a standby's host", () => {
    const { port } = killed.find(({ memberConfig }) => memberConfig.member === "pg-2")!.memberConfig.settings;
    const [virtual, elsewhere] = ["10.9.9.9", "10.9.9.8"].map((host) => `host=${host} port=${port} user=replicator`);
    const following = (primaryConnection = "", receiver: ServerState["receiver"] = null): PostgresClusterSnapshot =>
      buildPostgresClusterSnapshot(
        ["pg-2", "pg-3"]
          .reduce((members, name) => withChangedState(members, name, { primaryConnection, receiver }), killed)
          .map((one): Members[number] => {
            const { evidence } = one.readings.addresses;
            const value = one.memberConfig.member === "pg-2" ? ["10.9.9.9"] : [];
            return { ...one, readings: { ...one.readings, addresses: { kind: "value", value, evidence } } };
          }),
      );
    expect(codes(failoverAction.blockers(following(virtual)))).toEqual([]);
    expect(failoverAction.plan(following(virtual), "pg-2").steps[0]).toMatchObject({ node: "pg-1" });
    // Another server may own that address, or may be streaming to the standbys through it.
    const fed = { status: "streaming", senderHost: "10.9.9.9", senderPort: port };
    for (const snapshot of [following(elsewhere), following(virtual, fed)])
      expect(codes(failoverAction.blockers(snapshot))).toEqual(["postgresql/lost-primary-unknown"]);
  });

  it("stops before the promotion if another server became unreachable or was promoted in the meantime", () => {
    const claims = beforePromotion(failoverAction, seen, "pg-2").filter(isNotLock);
    const shown = (snapshot: PostgresClusterSnapshot): readonly (string | null)[] =>
      claims.map((claim) => evaluate(snapshot, claim)).filter((one) => one !== null);
    expect(shown(seen)).toEqual([]);
    expect(shown(unreachable)).toEqual(["postgresql/may-be-primary"]);
    const promoted = buildPostgresClusterSnapshot(withChangedState(killed, "pg-3", { isInRecovery: false }));
    expect(shown(promoted)).toContain("postgresql/a-primary-is-there");
  });

  it("stops before the promotion if the old primary is starting up in the meantime", () => {
    const claims = beforePromotion(failoverAction, seen, "pg-2").filter(isNotLock);
    const refusals = (members: Members): readonly (string | null)[] =>
      claims.map((claim) => evaluate(buildPostgresClusterSnapshot(members), claim)).filter((one) => one !== null);
    const back = refusals(withReadingsOf(killed, "pg-1", recorded("healthy"), "pg-1"));
    expect(new Set(back)).toEqual(new Set(["postgresql/a-primary-is-there", "postgresql/not-proven-stopped"]));
    expect(refusals(withReadingsOf(killed, "pg-1", recorded("refused"), "pg-3"))).toEqual([
      "postgresql/not-proven-stopped",
      "postgresql/may-be-primary",
    ]);
  });

  it("stops if two primaries appear, because every step after the promotion requires a single primary", () => {
    const { steps } = failoverAction.plan(seen, "pg-2");
    const after = steps.slice(steps.findIndex(({ title }) => title.code === "postgresql/step.promote") + 1);
    expect(after.length).toBeGreaterThan(1);
    const promoted = withChangedState(killed, "pg-2", { isInRecovery: false });
    const two = buildPostgresClusterSnapshot(withReadingsOf(promoted, "pg-1", recorded("healthy"), "pg-1"));
    for (const { title, preconditions } of after)
      expect([title.code, preconditions.map((claim) => evaluate(two, claim))]).toEqual([
        title.code,
        expect.arrayContaining(["postgresql/not-the-one-primary"]),
      ]);
  });

  it("fences the old primary before promoting a standby, and reports it if fencing is impossible", () => {
    const { steps, goal } = failoverAction.plan(seen, "pg-2");
    const titles = codes(steps.map(({ title }) => title));
    expect(titles.slice(0, 2)).toEqual(["postgresql/step.lock", "postgresql/step.promote"]);
    expect(goal).toContainEqual({ code: "postgresql/holds.locked", facts: { member: "pg-1" } });
    const { warnings, steps: blind } = operatorAttestedFailoverAction.plan(
      buildPostgresClusterSnapshot(without(killed, "pg-1")),
      "pg-2",
    );
    expect(codes(warnings)).toContain("postgresql/warning.starts-when-switched-on");
    expect(blind[0]?.title.code).toBe("postgresql/step.promote");
  });

  it("with operator attestation, leaves the stopped primary's host untouched and warns that the primary may start again", () => {
    expect(codes(operatorAttestedFailoverAction.blockers(seen))).toEqual([]);
    const { steps, warnings, goal } = operatorAttestedFailoverAction.plan(seen, "pg-2");
    expect(steps.filter(({ node }) => node === "pg-1")).toEqual([]);
    expect(codes(warnings)).toContain("postgresql/warning.left-alone");
    expect(goal.some(({ code, facts }) => /stopped|kept-down/.test(code) && facts["member"] === "pg-1")).toBe(true);
    const back = buildPostgresClusterSnapshot(withReadingsOf(killed, "pg-1", recorded("healthy"), "pg-1"));
    const claims = beforePromotion(operatorAttestedFailoverAction, seen, "pg-2");
    expect(claims.map((claim) => evaluate(back, claim))).toContain("postgresql/not-proven-stopped");
    const hung = withReadingsOf(killed, "pg-1", withStalledReplay(recorded("server-hung")), "pg-3");
    expect(codes(operatorAttestedFailoverAction.blockers(buildPostgresClusterSnapshot(hung)))).toEqual([
      "postgresql/host-answers",
    ]);
  });

  it("requires operator attestation if a server is unreachable, and warns of possible data loss", () => {
    expect(codes(operatorAttestedFailoverAction.blockers(unreachable))).toEqual([]);
    const { warnings } = operatorAttestedFailoverAction.plan(unreachable, "pg-2");
    expect(codes(warnings)).toContain("postgresql/warning.attested-others");
    const claims = beforePromotion(operatorAttestedFailoverAction, unreachable, "pg-2").filter(isNotLock);
    expect(claims.map((claim) => evaluate(unreachable, claim)).filter((one) => one !== null)).toEqual([]);
    const promoted = buildPostgresClusterSnapshot(withChangedState(killed, "pg-3", { isInRecovery: false }));
    expect(claims.map((claim) => evaluate(promoted, claim))).toContain("postgresql/a-primary-is-there");
  });

  it("is refused even with attestation if another server is running and its role is unknown", () => {
    for (const [recording, kind] of [
      ["server-hung", "hung"],
      ["refused", "refusing"],
    ] as const) {
      const running = buildPostgresClusterSnapshot(
        withReadingsOf(killed, "pg-3", withStalledReplay(recorded(recording)), "pg-3"),
      );
      expect(running.servers.map(({ memberState }) => memberState.kind)).toEqual(["stopped", "standby", kind]);
      expect(operatorAttestedFailoverAction.blockers(running)).toMatchObject([
        { code: "postgresql/may-be-primary", facts: { members: "pg-3" } },
        { code: "postgresql/stop-it-first", facts: { members: "pg-3" } },
      ]);
      // The server was unreachable when the operator attested, and becomes reachable just before the promotion.
      const claims = beforePromotion(operatorAttestedFailoverAction, unreachable, "pg-2").filter(isNotLock);
      expect(claims.map((claim) => evaluate(running, claim)).filter((one) => one !== null)).toEqual([
        "postgresql/may-be-primary",
      ]);
    }
  });

  it("with attestation for another unreachable server, kills a hung primary before the promotion", () => {
    const hung = withReadingsOf(killed, "pg-1", withStalledReplay(recorded("server-hung")), "pg-3");
    const seenAll = buildPostgresClusterSnapshot(hung);
    expect(codes(failoverAction.blockers(seenAll))).toEqual([]);
    const blind = buildPostgresClusterSnapshot(without(hung, "pg-3"));
    expect(codes(failoverAction.blockers(blind))).toEqual(["postgresql/may-be-primary"]);
    expect(codes(operatorAttestedFailoverAction.blockers(blind))).toEqual([]);
    const { steps } = operatorAttestedFailoverAction.plan(blind, "pg-2");
    expect(codes(steps.map(({ title }) => title)).slice(0, 3)).toEqual([
      "postgresql/step.lock",
      "postgresql/step.kill",
      "postgresql/step.promote",
    ]);
    const claims = beforePromotion(operatorAttestedFailoverAction, blind, "pg-2").filter(isNotLock);
    const refusals = (snapshot: PostgresClusterSnapshot): readonly (string | null)[] =>
      claims.map((claim) => evaluate(snapshot, claim)).filter((one) => one !== null);
    expect(refusals(blind)).toContain("postgresql/not-proven-stopped");
    expect(refusals(unreachable)).toEqual([]);
  });

  it("requires attestation if the primary is only unresponsive, stops it first, and lists the risks", () => {
    const once = recorded("server-hung").map(({ memberConfig, reachability, readings }) => ({
      memberConfig,
      reachability,
      readings,
    }));
    const silent = buildPostgresClusterSnapshot(withReadingsOf(killed, "pg-1", once, "pg-3"));
    expect(codes(failoverAction.blockers(silent))).toEqual(["postgresql/primary-may-work", "postgresql/silent.once"]);
    expect(codes(operatorAttestedFailoverAction.blockers(silent))).toEqual([]);
    const { steps, warnings } = operatorAttestedFailoverAction.plan(silent, "pg-2");
    expect(codes(steps.map(({ title }) => title)).slice(0, 3)).toEqual([
      "postgresql/step.lock",
      "postgresql/step.endSilent",
      "postgresql/step.promote",
    ]);
    expect(codes(warnings).slice(0, 2)).toEqual(["postgresql/silent.once", "postgresql/warning.ends-at-work"]);
  });

  it("is refused even with attestation while it is unknown whether a standby still receives WAL", () => {
    const hidden = buildPostgresClusterSnapshot(withChangedState(without(killed, "pg-1"), "pg-2", { activity: null }));
    expect(codes(operatorAttestedFailoverAction.blockers(hidden))).toEqual(["postgresql/sessions-not-seen"]);
  });

  it("uses a standby's replay position if its receive position is lower, as after a restart", () => {
    const state = killed.find(({ memberConfig }) => memberConfig.member === "pg-2")?.readings.state;
    const replayBytes = state?.kind === "value" ? (state.value.replayBytes ?? 0) : 0;
    const started = buildPostgresClusterSnapshot(
      withChangedState(withChangedState(killed, "pg-2", { receiveBytes: 1 << 24, replayBytes }), "pg-3", {
        receiveBytes: replayBytes - 8,
        replayBytes: replayBytes - 8,
      }),
    );
    expect(failoverAction.targets(started).map(({ target, blockers }) => [target, codes(blockers)])).toEqual([
      ["pg-2", []],
      ["pg-3", ["postgresql/another-has-more"]],
    ]);
  });
});

describe("a planned switchover", () => {
  const healthy = recorded("healthy");
  const { steps } = switchoverAction.plan(buildPostgresClusterSnapshot(healthy), "pg-2");
  const refusals = (claims: readonly Condition[], members: Members): readonly string[] =>
    claims.map((claim) => evaluate(buildPostgresClusterSnapshot(members), claim)).filter((one) => one !== null);
  /** The old primary is stopped. The variants differ in the state of the other servers. */
  const killed = recorded("primary-killed");
  const promoted = withChangedState(killed, "pg-3", { isInRecovery: false });
  /** Makes pg-3 unreachable for `ms` at the time of the poll. */
  const lostFor = (ms: number): Members =>
    without(killed, "pg-3").map((one): Members[number] => {
      const { reachability, readings } = one;
      const since = readings.state.evidence.takenAt - ms;
      return reachability.state === "unreachable" ? { ...one, reachability: { ...reachability, since } } : one;
    });

  it("writes a checkpoint first, and is blocked by a standby with high receive lag but not by replay lag", () => {
    expect(codes(steps.map(({ title }) => title)).slice(0, 2)).toEqual([
      "postgresql/step.checkpoint",
      "postgresql/step.stop",
    ]);
    const against = (members: Members): readonly string[] =>
      codes(
        switchoverAction.targets(buildPostgresClusterSnapshot(members)).find(({ target }) => target === "pg-2")
          ?.blockers ?? [],
      );
    const far = withChangedState(healthy, "pg-3", { receiveBytes: 1 << 20, replayBytes: 1 << 20 });
    expect([against(healthy), against(withChangedState(healthy, "pg-3", { replayBytes: 1 << 20 }))]).toEqual([[], []]);
    expect(against(far)).toEqual(["postgresql/stop-would-wait", "postgresql/too-far-behind"]);
    const stop = steps[1]?.preconditions ?? [];
    expect([refusals(stop, healthy), refusals(stop, far)]).toEqual([[], ["postgresql/too-far-behind"]]);
    // Replay was paused, or may have been, after the plan was made, so no standby could take over.
    const replaying = (isPaused: boolean | null): Members =>
      healthy.map((one): Members[number] => {
        const { replay: seen } = one.readings;
        if (one.memberConfig.member !== "pg-2" || seen.kind !== "value") return one;
        const reason = createMessage("ssh/deadline", { node: "pg-2", deadlineMs: 5_000 });
        const replayed: Members[number]["readings"]["replay"] =
          isPaused === null
            ? { kind: "failed", reason, evidence: seen.evidence }
            : { ...seen, value: { ...seen.value, isPaused } };
        return { ...one, readings: { ...one.readings, replay: replayed } };
      });
    expect([false, true, null].map((isPaused) => refusals(stop, replaying(isPaused)))).toEqual([
      [],
      ["postgresql/replay-is-paused"],
      ["ssh/deadline"],
    ]);
  });

  it("does not promote while another standby is unreadable, because it may have been promoted after the primary stopped", () => {
    const isOfOthers = ({ code }: Condition): boolean => code === "postgresql/holds.no-other-primary";
    const claims = (steps[3]?.preconditions ?? []).filter(isOfOthers);
    expect([killed, promoted, without(killed, "pg-3")].map((members) => refusals(claims, members))).toEqual([
      [],
      ["postgresql/a-primary-is-there"],
      ["postgresql/may-be-primary"],
    ]);
  });

  /**
   * pg-2 was promoted, and its host is unreachable only from this computer. pg-3 streams from it or has received
   * nothing from it yet.
   */
  const elsewhere = (timeline: number): Members => {
    const to = killed.find(({ memberConfig }) => memberConfig.member === "pg-2")?.memberConfig.settings;
    const receiver = { status: "streaming", senderHost: to?.host ?? "", senderPort: to?.port ?? 0 };
    return withChangedState(without(killed, "pg-2"), "pg-3", { timeline, receiver });
  };

  it("restarts the old primary only if all other servers are readable or lost, and never after another primary appeared", () => {
    const undos = steps.slice(1, 3).map(({ undo }) => undo);
    expect(undos).toHaveLength(2);
    for (const undo of undos) {
      if (undo.kind !== "by") throw new Error("no way back");
      const hung = withReadingsOf(killed, "pg-3", withStalledReplay(recorded("server-hung")), "pg-3");
      const seen = [killed, promoted, hung, lostFor(2_000), lostFor(20_000), elsewhere(1), elsewhere(2)];
      const atOnce = [
        [],
        ["postgresql/a-primary-is-there"],
        ["postgresql/may-be-primary"],
        ["postgresql/may-be-primary"],
        [],
        [],
        ["postgresql/on-later-timeline"],
      ];
      expect(seen.map((members) => refusals(undo.atOnce ?? [], members))).toEqual(atOnce);
      // An operator can request the undo at any later time, when the server on an unreachable host could have any role.
      expect(seen.map((members) => refusals(undo.preconditions, members))).toEqual([
        ...atOnce.slice(0, 4),
        ["postgresql/may-be-primary"],
        ["postgresql/may-be-primary"],
        ["postgresql/may-be-primary", "postgresql/on-later-timeline"],
      ]);
      const { endedBy = [] } = undo;
      expect(seen.map((members) => refusals(endedBy, members).length < endedBy.length)).toEqual([
        false,
        true,
        false,
        false,
        false,
        false,
        true,
      ]);
    }
  });

  it("applies the same checks before starting a restarted primary", () => {
    const start =
      restartServerAction.plan(buildPostgresClusterSnapshot(healthy), "pg-1").steps.at(-1)?.preconditions ?? [];
    const hung = withReadingsOf(killed, "pg-3", withStalledReplay(recorded("server-hung")), "pg-3");
    expect([killed, promoted, hung, elsewhere(2)].map((members) => refusals(start, members))).toEqual([
      [],
      ["postgresql/a-primary-is-there"],
      ["postgresql/may-be-primary"],
      ["postgresql/on-later-timeline"],
    ]);
  });

  it("does not stop the primary for a restart while another server's role is unknown, because the start would be blocked", () => {
    const against = (members: Members): readonly string[] =>
      codes(
        restartServerAction.targets(buildPostgresClusterSnapshot(members)).find(({ target }) => target === "pg-1")
          ?.blockers ?? [],
      );
    const hung = withReadingsOf(healthy, "pg-3", withStalledReplay(recorded("server-hung")), "pg-3");
    expect([against(healthy), against(hung)]).toEqual([[], ["postgresql/may-be-primary"]]);
    const stop = restartServerAction.plan(buildPostgresClusterSnapshot(healthy), "pg-1").steps[1]?.preconditions ?? [];
    expect([refusals(stop, healthy), refusals(stop, hung)]).toEqual([[], ["postgresql/may-be-primary"]]);
  });
});

describe("a standby whose replay is paused", () => {
  const killed = recorded("primary-killed");
  const paused = (versionNumber: number): PostgresClusterSnapshot =>
    buildPostgresClusterSnapshot(
      withChangedState(killed, "pg-2", { versionNumber }).map((one): Members[number] => {
        const { replay: read } = one.readings;
        if (one.memberConfig.member !== "pg-2" || read.kind !== "value") return one;
        return { ...one, readings: { ...one.readings, replay: { ...read, value: { ...read.value, isPaused: true } } } };
      }),
    );
  const against = (snapshot: PostgresClusterSnapshot): readonly string[] =>
    codes(failoverAction.targets(snapshot).find(({ target }) => target === "pg-2")?.blockers ?? []);

  it("is promoted with a warning, but not before version 13, where it would remain a standby", () => {
    expect(against(paused(130_000))).toEqual([]);
    expect(codes(failoverAction.plan(paused(130_000), "pg-2").warnings)).toContain("postgresql/warning.replay-paused");
    expect(against(paused(120_022))).toEqual(["postgresql/replay-paused-holds"]);
  });
});

describe("manually resolving a prepared transaction", () => {
  const old = recorded("prepared-transaction-old");
  const changed = (change: object): PostgresClusterSnapshot =>
    buildPostgresClusterSnapshot(
      old.map((one): Members[number] => {
        const { prepared } = one.readings;
        if (prepared.kind !== "value") return one;
        const value = prepared.value.map((transaction) => ({ ...transaction, ...change }));
        return { ...one, readings: { ...one.readings, prepared: { ...prepared, value } } };
      }),
    );

  it("acts only on the observed transaction, not on a later one with the same name", () => {
    const plan = commitPreparedAction.plan(buildPostgresClusterSnapshot(old), "order-4711");
    const claims = [...plan.assumptions, ...(plan.steps[0]?.preconditions ?? [])];
    const refused = (snapshot: PostgresClusterSnapshot): readonly (string | null)[] => [
      ...new Set(claims.map((claim) => evaluate(snapshot, claim)).filter((one) => one !== null)),
    ];
    const goal = (snapshot: PostgresClusterSnapshot): readonly (string | null)[] =>
      plan.goal.map((claim) => evaluate(snapshot, claim));
    expect(refused(buildPostgresClusterSnapshot(old))).toEqual([]);
    expect(goal(buildPostgresClusterSnapshot(old))).toEqual([null, "postgresql/still-prepared"]);
    for (const another of [{ transactionId: "999" }, { preparedAt: 1 }]) {
      expect(refused(changed(another))).toEqual(["postgresql/not-prepared"]);
      expect(goal(changed(another))).toEqual([null, null]);
    }
  });

  it("matches by name if an earlier version recorded only the name", () => {
    const claims = (["postgresql/holds.prepared", "postgresql/holds.not-prepared"] as const).map((code) =>
      createMessage(code, { member: "pg-1", gid: "order-4711", database: "postgres" }),
    );
    const summarize = (snapshot: PostgresClusterSnapshot): readonly (string | null)[] =>
      claims.map((claim) => evaluate(snapshot, claim));
    expect(summarize(buildPostgresClusterSnapshot(old))).toEqual([null, "postgresql/still-prepared"]);
    expect(summarize(changed({ gid: "order-4712" }))).toEqual(["postgresql/not-prepared", null]);
    // The message must not mention details that were not recorded.
    for (const language of ["en", "zh-CN"] as const)
      expect(claims.map((claim) => formatMessage(catalogues[language], language, claim)).join()).not.toContain("{{");
  });

  it("shows the transaction's ID and time if the condition includes them", () => {
    const { assumptions, goal } = commitPreparedAction.plan(buildPostgresClusterSnapshot(old), "order-4711");
    const reported = [...assumptions, ...goal].map((claim) => formatMessage(catalogues.en, "en", claim)).join("\n");
    expect(reported).toMatch(/order-4711 in postgres \(ID \d+, prepared on pg-1 at \d{4}-.* UTC\) is still prepared/);
    expect(reported).not.toContain("{{");
  });

  it("is not offered for a recent transaction, which its transaction manager may still resolve", () => {
    const offered = (snapshot: PostgresClusterSnapshot): readonly unknown[] =>
      commitPreparedAction.targets(snapshot).map(({ blockers }) => codes(blockers));
    expect(offered(buildPostgresClusterSnapshot(old))).toEqual([[]]);
    expect(offered(changed({ ageMs: 5_000 }))).toEqual([["postgresql/prepared-young"]]);
  });
});

describe("an inactive replication slot that keeps growing", () => {
  const filling = recorded("slot-fills-disk");
  const withSlot = (change: object, members: Members = filling): PostgresClusterSnapshot =>
    buildPostgresClusterSnapshot(
      members.map((one): Members[number] => {
        const { slots } = one.readings;
        if (slots.kind !== "value") return one;
        const value = slots.value.map((slot) => (slot.name === "abandoned" ? { ...slot, ...change } : slot));
        return { ...one, readings: { ...one.readings, slots: { ...slots, value } } };
      }),
    );
  const reason = createMessage("postgresql/wal-directory-closed");
  const closed = filling.map((one): Members[number] => {
    const { walDisk } = one.readings;
    return {
      ...one,
      readings: { ...one.readings, walDisk: { kind: "not-there", reason, evidence: walDisk.evidence } },
    };
  });
  const sightings = (snapshot: PostgresClusterSnapshot): readonly unknown[] =>
    listRules(postgresqlFindings)
      .find(({ code }) => code === "postgresql/WalFillsDisk")
      ?.find(snapshot) ?? [];
  const timeLeft = (snapshot: PostgresClusterSnapshot): unknown =>
    checkPostgresqlConsistency(snapshot)
      .tables.find(({ name }) => name === "postgresql/table.slots")
      ?.rows.find(({ subject }) => subject === "pg-1 / abandoned")
      ?.cells.at(-1);

  it("has its remaining time limited by the disk if that fills before the slot's limit", () => {
    const unlimited = timeLeft(withSlot({}));
    expect(unlimited).toMatchObject({ state: "known", unit: "duration" });
    expect(timeLeft(withSlot({ bytesUntilLost: 2 ** 50 }))).toEqual(unlimited);
    expect(timeLeft(withSlot({ bytesUntilLost: 0 }))).toMatchObject({ state: "known", value: 0 });
  });

  it("is not reported as filling the disk once it is lost, because it retains no WAL", () => {
    expect(sightings(withSlot({}))).toHaveLength(1);
    expect(sightings(withSlot({ walStatus: "lost" }))).toEqual([]);
    expect(sightings(withSlot({ walStatus: "lost" }, closed))).toEqual([]);
    expect(timeLeft(withSlot({ walStatus: "lost" }))).toMatchObject({ reason: { code: "postgresql/slot-is-lost" } });
  });

  it("is not reported until it retains a whole WAL segment", () => {
    const growingTo = (retainedBytes, members) => {
      const snapshot = withSlot({ retainedBytes }, members);
      const slotGrowth = new Map([["abandoned", 1_000_000]]);
      return { ...snapshot, servers: snapshot.servers.map((server) => ({ ...server, slotGrowth })) };
    };
    for (const members of [filling, closed]) {
      expect(sightings(growingTo(2 ** 24, members))).toHaveLength(1);
      expect(sightings(growingTo(400_000, members))).toEqual([]);
    }
  });

  it("is reported as unconfirmed if the free disk space is unknown, unless it will reach its limit first", () => {
    expect(sightings(withSlot({}, closed))).toMatchObject([
      { subject: { object: "abandoned" }, unconfirmedReason: reason },
    ]);
    expect(timeLeft(withSlot({}, closed))).toMatchObject({ state: "missing", reason });
    expect(sightings(withSlot({ bytesUntilLost: 1 << 20 }, closed))).toEqual([]);
  });
});

describe("a lost slot with the name that a standby uses", () => {
  const gone = recorded("cascade-upstream-gone");
  const stepsFor = (recovery: typeof repointStandby, members: Members): readonly string[] =>
    codes(recovery.plan(buildPostgresClusterSnapshot(members), "p2").steps.map(({ title }) => title));
  const against = (recovery: typeof repointStandby, members: Members, name: string): readonly string[] =>
    codes(
      recovery.targets(buildPostgresClusterSnapshot(members)).find(({ target }) => target === name)?.blockers ?? [],
    );

  it("is recreated with a warning if the standby streams from another server", () => {
    for (const recovery of [repointStandby, rewindAction]) {
      expect(against(recovery, gone, "p2")).toEqual([]);
      expect(codes(recovery.plan(buildPostgresClusterSnapshot(gone), "p2").warnings)).toContain(
        "postgresql/warning.lost-slot-left-over",
      );
    }
    const { steps } = repointStandby.plan(buildPostgresClusterSnapshot(gone), "p2");
    expect(codes(steps.map(({ title }) => title))).toEqual([
      "postgresql/step.dropSlot",
      "postgresql/step.createSlot",
      "postgresql/step.pointAt",
    ]);
    // The slot retained no WAL, so dropping it does not prevent rolling back the other steps.
    expect(steps.map(({ undo }) => undo.kind)).toEqual(["needless", "by", "by"]);
  });

  it("does not block a standby that uses no slot, and no unused slot is created", () => {
    const slotless = withChangedState(gone, "p2", {
      primarySlotName: "",
      primaryConnection: "host=198.18.1.31 user=replicator",
    });
    expect(against(rewindAction, slotless, "p2")).toEqual([]);
    // A rewind rewrites the standby's settings, so it creates a slot named after the standby.
    expect(stepsFor(rewindAction, slotless).slice(1, 3)).toEqual([
      "postgresql/step.dropSlot",
      "postgresql/step.createSlot",
    ]);
    expect(stepsFor(repointStandby, slotless)).toEqual(["postgresql/step.pointAt"]);
  });

  it("blocks the action if the standby streams or may stream from it, because the required WAL is lost", () => {
    const there = { primaryConnection: "host=198.18.1.31 port=5432 user=replicator" };
    const elsewhere = { primaryConnection: "host=of.another.name port=5432 user=replicator" };
    for (const change of [there, elsewhere])
      for (const recovery of [repointStandby, rewindAction])
        expect(against(recovery, withChangedState(gone, "p2", change), "p2")).toEqual(["postgresql/slot-is-lost-for"]);
    // A stopped standby's files name the slot but not the server that it is on.
    for (const recovery of [rejoinAsStandby, rewindAction])
      expect(against(recovery, recorded("standby-slot-lost"), "pg-3")).toEqual(["postgresql/slot-is-lost-for"]);
    expect(against(rebuildStandbyAction, recorded("standby-slot-lost"), "pg-3")).toEqual([]);
  });

  it("has a different remedy on a standby than on a primary", () => {
    const summarize = (name: string): string =>
      (
        listRules(postgresqlFindings)
          .find(({ code }) => code === "postgresql/SlotLost")
          ?.find(buildPostgresClusterSnapshot(recorded(name))) ?? []
      )
        .map(({ facts }) => formatMessage(catalogues.en, "en", createMessage("postgresql/SlotLost.remedy", facts)))
        .join("\n");
    expect(summarize("cascade-upstream-gone")).toMatch(
      /which recreates the slot\. If no server uses the slot, drop it\.$/,
    );
    expect(summarize("slot-of-standby-lost")).toMatch(/drop it on p3: SELECT pg_drop_replication_slot\('slot_p2'\)\.$/);
  });
});

it("creates no slot during a failover for a standby that uses none", () => {
  const killed = recorded("primary-killed");
  const titles = (members: Members): readonly string[] =>
    failoverAction.plan(buildPostgresClusterSnapshot(members), "pg-2").steps.map(({ title }) => title.code);
  expect(titles(killed)).toContain("postgresql/step.createSlot");
  const slotless = titles(withChangedState(killed, "pg-3", { primarySlotName: "" }));
  expect(slotless).not.toContain("postgresql/step.createSlot");
  expect(slotless).toContain("postgresql/step.pointAt");
});

it("gives the old primary of a switchover a slot only if the cluster uses slots", () => {
  const titles = (members: Members): readonly string[] =>
    switchoverAction.plan(buildPostgresClusterSnapshot(members), "pg-2").steps.map(({ title }) => title.code);
  const remove = (members: Members, name: string) => withChangedState(members, name, { primarySlotName: "" });
  const oneLeft = remove(recorded("healthy"), "pg-3");
  expect(titles(oneLeft)).toContain("postgresql/step.createSlot");
  expect(titles(remove(oneLeft, "pg-2"))).not.toContain("postgresql/step.createSlot");
});

it.runIf(process.platform === "linux")("refuses a rewind that would delete the data that a rebuild has kept", () => {
  const directory = mkdtempSync(`${tmpdir()}/rewind-`);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const { steps } = rewindAction.plan(buildPostgresClusterSnapshot(recorded("standby-slot-lost")), "pg-3");
  const [{ command, blocker }] = steps.find(({ title }) => title.code === "postgresql/step.rewind").effect
    .prerequisites;
  const findsKeptData = () => spawnSync(command.argv[0], [...command.argv.slice(1, -1), directory]).status === 0;
  expect([blocker.code, findsKeptData()]).toEqual(["postgresql/rewind-deletes-kept-data", false]);
  mkdirSync(`${directory}/pgsql_tmp.before-timeline-2`);
  expect(findsKeptData()).toBe(true);
});

it("parses the required number of synchronous standbys as PostgreSQL does", () => {
  const needs = ["FIRST 2 (a, b, c)", "any 3 (*)", " 2(a,b)", "a, b", "*", '"FIRST 3 (x)"', "2, b"];
  expect(needs.map(parseRequiredStandbyCount)).toEqual([2, 3, 2, 1, 1, 1, 1]);
});

describe("the agreement on the primary", () => {
  const healthy = recorded("healthy");
  const streamFrom = (members: Members, name: string, upstream: string): Members => {
    const { servers } = buildPostgresClusterSnapshot(members);
    const receiver = servers.find(({ member }) => member === name)?.lastState?.receiver;
    const settings = servers.find(({ member }) => member === upstream)?.memberConfig.settings;
    if (receiver == null || settings === undefined) throw new Error(`${name} cannot stream from ${upstream}`);
    return withChangedState(members, name, {
      receiver: { ...receiver, senderHost: settings.host, senderPort: settings.port },
    });
  };
  const cascade = streamFrom(healthy, "pg-3", "pg-2");
  const verdictOf = (members: Members) =>
    checkPostgresqlConsistency(buildPostgresClusterSnapshot(members)).witnesses[0]?.verdict;

  it("holds if a standby streams through another standby", () => {
    expect(verdictOf(cascade)).toBe("holds");
  });

  it("is unknown if the intermediate standby does not stream", () => {
    expect(verdictOf(withChangedState(cascade, "pg-2", { receiver: null }))).toBe("unknown");
  });

  it("is broken if two standbys stream from each other", () => {
    expect(verdictOf(streamFrom(cascade, "pg-2", "pg-3"))).toBe("broken");
  });
});

it("keeps the old primary's slot of a standby that missed the failover and will reconnect to it", () => {
  const stopped = recorded("old-primary-stopped");
  const { servers } = buildPostgresClusterSnapshot(stopped);
  const [old, standby] = ["stopped", "standby"].map((kind) => servers.find((one) => one.memberState.kind === kind));
  const withSlot = stopped.map((one) => {
    const { liveness } = one.readings;
    const readings = {
      ...one.readings,
      liveness: { ...liveness, value: { ...liveness.value, storedSlots: ["kept"] } },
    };
    return one.memberConfig.member === old.member ? { ...one, readings } : one;
  });
  const listDropped = (change) =>
    rejoinAsStandby
      .plan(buildPostgresClusterSnapshot(withChangedState(withSlot, standby.member, change)), old.member)
      .steps.flatMap(({ title }) => (title.code === "postgresql/step.dropSlot" ? title.facts.slot : []));
  const { host, port } = old.memberConfig.settings;
  const missed = { primaryConnection: `host=${host} port=${port}`, receiver: null };
  expect(listDropped({ primarySlotName: "kept" })).toEqual(["kept"]);
  expect(listDropped({ primarySlotName: "kept", ...missed })).toEqual([]);
});
