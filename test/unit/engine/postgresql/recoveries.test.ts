import { describe, expect, it } from "vitest";
import type { Condition, Engine, MemberReadings } from "../../../../main/engine/engine";
import { checkPostgresqlConsistency } from "../../../../main/engine/postgresql/consistency";
import { postgresqlHealthRules } from "../../../../main/engine/postgresql/health";
import { parseSynchronousCount } from "../../../../main/engine/postgresql/commits";
import { createPostgresqlProbes, type PostgresqlProbes, type ServerState } from "../../../../main/engine/postgresql/probes";
import { failoverAction, attestedFailoverAction } from "../../../../main/engine/postgresql/recovery/failover";
import { postgresqlConditionChecks } from "../../../../main/engine/postgresql/recovery/judges";
import { rejoinAsStandby } from "../../../../main/engine/postgresql/recovery/rejoin";
import { repointStandby } from "../../../../main/engine/postgresql/recovery/repoint";
import { restartServerAction } from "../../../../main/engine/postgresql/recovery/restart";
import { rebuildAction, rewindAction } from "../../../../main/engine/postgresql/recovery/rewind";
import { commitPrepared } from "../../../../main/engine/postgresql/recovery/settle-prepared";
import { switchoverAction } from "../../../../main/engine/postgresql/recovery/switchover";
import { postgresqlSettings } from "../../../../main/engine/postgresql/settings";
import { buildServersSnapshot, type ServersSnapshot } from "../../../../main/engine/postgresql/snapshot";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { createMessage } from "../../../../contract/i18n/message";
import { catalogues } from "../../../../main/core/catalogue";
import { replay } from "../../../../tools/record/case";

type Members = readonly MemberReadings<typeof postgresqlSettings, PostgresqlProbes>[];

const parts = { id: "postgresql", settings: postgresqlSettings, probes: createPostgresqlProbes };
/** Recordings of real servers; what is changed in them is what no lab shows on demand. */
const recorded = (name: string): Members =>
  replay(parts as unknown as Engine<typeof postgresqlSettings, PostgresqlProbes, unknown>, name);

const codes = (sentences: readonly { readonly code: string }[]): readonly string[] => sentences.map(({ code }) => code);

/** With one server not seen from here at all. */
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

/** With what another recording has of a server, put in the place of one. */
function withReadingsOf(members: Members, name: string, other: Members, otherName: string): Members {
  const from = other.find(({ memberConfig }) => memberConfig.member === otherName);
  if (from === undefined) throw new Error(`no ${otherName} in the recording`);
  const { readings, previous } = from;
  return members.map((one) => (one.memberConfig.member === name ? { ...one, readings, ...(previous && { previous }) } : one));
}

/** As a second look finds a server whose processes were given no processor since the first. */
function standingStill(members: Members): Members {
  return members.map((one): Members[number] => {
    const { activity, liveness } = one.readings;
    const pid = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : 0;
    const value = { pid, ranMicroseconds: 4711, clientCount: 0 };
    const at = (takenAt: number): Members[number]["readings"] => ({
      ...one.readings,
      // The recorded one hangs as a standby, and stands for a primary here.
      liveness: liveness.kind === "value" ? { ...liveness, value: { ...liveness.value, standbyMark: null } } : liveness,
      activity: { kind: "value", value, evidence: { ...activity.evidence, takenAt } },
    });
    return { ...one, readings: at(10_000), previous: at(5_000) };
  });
}

function saying(members: Members, name: string, change: Partial<ServerState>): Members {
  return members.map((one): Members[number] => {
    const { state } = one.readings;
    if (one.memberConfig.member !== name || state.kind !== "value") return one;
    return { ...one, readings: { ...one.readings, state: { ...state, value: { ...state.value, ...change } } } };
  });
}

function judged(snapshot: ServersSnapshot, claim: Condition): string | null {
  return postgresqlConditionChecks[claim.code]?.(snapshot, claim.facts)?.code ?? null;
}

/** What the promotion of a plan asks of fresh readings right before it. */
function beforePromotion(recovery: typeof failoverAction, snapshot: ServersSnapshot, target: string): readonly Condition[] {
  const step = recovery.plan(snapshot, target).steps.find(({ title }) => title.code === "postgresql/step.promote");
  return step?.preconditions ?? [];
}

/** The plan makes the lock itself, which no recording from before it can show. */
const isNotLock = ({ code }: Condition): boolean => code !== "postgresql/holds.locked";

describe("a failover after the primary was killed", () => {
  const killed = recorded("primary-killed");
  const seen = buildServersSnapshot(killed);
  const unseen = buildServersSnapshot(without(killed, "pg-3"));

  it("is refused while another server is not seen, which may have been promoted already", () => {
    expect(codes(failoverAction.objections(seen))).toEqual([]);
    expect(failoverAction.objections(unseen)).toMatchObject([
      { code: "postgresql/may-be-primary", facts: { members: "pg-3" } },
    ]);
  });

  it("is refused while a standby receives from the one whose host shows no process", () => {
    const { host, port } = killed.find(({ memberConfig }) => memberConfig.member === "pg-1")!.memberConfig.settings;
    const receiver = { status: "streaming", senderHost: host, senderPort: port };
    expect(failoverAction.objections(buildServersSnapshot(saying(killed, "pg-3", { receiver })))).toEqual([
      { code: "postgresql/standby-still-receives", facts: { member: "pg-3", primary: "pg-1" } },
    ]);
  });

  it("finds the primary also where its virtual address moved to a standby's host as soon as it was gone", () => {
    const { port } = killed.find(({ memberConfig }) => memberConfig.member === "pg-2")!.memberConfig.settings;
    const [virtual, elsewhere] = ["10.9.9.9", "10.9.9.8"].map((host) => `host=${host} port=${port} user=replicator`);
    const following = (primaryConnection = "", receiver: ServerState["receiver"] = null): ServersSnapshot =>
      buildServersSnapshot(
        ["pg-2", "pg-3"]
          .reduce((members, name) => saying(members, name, { primaryConnection, receiver }), killed)
          .map((one): Members[number] => {
            const { evidence } = one.readings.addresses;
            const value = one.memberConfig.member === "pg-2" ? ["10.9.9.9"] : [];
            return { ...one, readings: { ...one.readings, addresses: { kind: "value", value, evidence } } };
          }),
      );
    expect(codes(failoverAction.objections(following(virtual)))).toEqual([]);
    expect(failoverAction.plan(following(virtual), "pg-2").steps[0]).toMatchObject({ node: "pg-1" });
    // Another server may have that address, or feed them by it.
    const fed = { status: "streaming", senderHost: "10.9.9.9", senderPort: port };
    for (const snapshot of [following(elsewhere), following(virtual, fed)])
      expect(codes(failoverAction.objections(snapshot))).toEqual(["postgresql/lost-primary-unknown"]);
  });

  it("is stopped before the promotion when another server is no longer seen, or was promoted meanwhile", () => {
    const claims = beforePromotion(failoverAction, seen, "pg-2").filter(isNotLock);
    const shown = (snapshot: ServersSnapshot): readonly (string | null)[] =>
      claims.map((claim) => judged(snapshot, claim)).filter((one) => one !== null);
    expect(shown(seen)).toEqual([]);
    expect(shown(unseen)).toEqual(["postgresql/may-be-primary"]);
    const promoted = buildServersSnapshot(saying(killed, "pg-3", { isInRecovery: false }));
    expect(shown(promoted)).toContain("postgresql/a-primary-is-there");
  });

  it("is stopped before the promotion when the old primary was started meanwhile, and only begins to", () => {
    const claims = beforePromotion(failoverAction, seen, "pg-2").filter(isNotLock);
    const refusals = (members: Members): readonly (string | null)[] =>
      claims.map((claim) => judged(buildServersSnapshot(members), claim)).filter((one) => one !== null);
    const back = refusals(withReadingsOf(killed, "pg-1", recorded("healthy"), "pg-1"));
    expect(new Set(back)).toEqual(new Set(["postgresql/a-primary-is-there", "postgresql/not-proven-stopped"]));
    expect(refusals(withReadingsOf(killed, "pg-1", recorded("refused"), "pg-3"))).toEqual([
      "postgresql/not-proven-stopped",
      "postgresql/may-be-primary",
    ]);
  });

  it("is stopped between its steps once two primaries are seen: each step after the promotion wants the new one alone", () => {
    const { steps } = failoverAction.plan(seen, "pg-2");
    const after = steps.slice(steps.findIndex(({ title }) => title.code === "postgresql/step.promote") + 1);
    expect(after.length).toBeGreaterThan(1);
    const promoted = saying(killed, "pg-2", { isInRecovery: false });
    const two = buildServersSnapshot(withReadingsOf(promoted, "pg-1", recorded("healthy"), "pg-1"));
    for (const { title, preconditions } of after)
      expect([title.code, preconditions.map((claim) => judged(two, claim))]).toEqual([
        title.code,
        expect.arrayContaining(["postgresql/not-the-one-primary"]),
      ]);
  });

  it("locks the old primary before it promotes another, and says it where that cannot be", () => {
    const { steps, goal } = failoverAction.plan(seen, "pg-2");
    const titles = codes(steps.map(({ title }) => title));
    expect(titles.slice(0, 2)).toEqual(["postgresql/step.lock", "postgresql/step.promote"]);
    expect(goal).toContainEqual({ code: "postgresql/holds.locked", facts: { member: "pg-1" } });
    const { warnings, steps: blind } = attestedFailoverAction.plan(buildServersSnapshot(without(killed, "pg-1")), "pg-2");
    expect(codes(warnings)).toContain("postgresql/warning.starts-when-switched-on");
    expect(blind[0]?.title.code).toBe("postgresql/step.promote");
  });

  it("does nothing on the host of a stopped primary on a person's word, as where its disk takes no lock, and says that it may start again", () => {
    expect(codes(attestedFailoverAction.objections(seen))).toEqual([]);
    const { steps, warnings, goal } = attestedFailoverAction.plan(seen, "pg-2");
    expect(steps.filter(({ node }) => node === "pg-1")).toEqual([]);
    expect(codes(warnings)).toContain("postgresql/warning.left-alone");
    expect(goal.some(({ code, facts }) => /stopped|kept-down/.test(code) && facts["member"] === "pg-1")).toBe(true);
    const back = buildServersSnapshot(withReadingsOf(killed, "pg-1", recorded("healthy"), "pg-1"));
    const claims = beforePromotion(attestedFailoverAction, seen, "pg-2");
    expect(claims.map((claim) => judged(back, claim))).toContain("postgresql/not-proven-stopped");
    const hung = withReadingsOf(killed, "pg-1", standingStill(recorded("server-hung")), "pg-3");
    expect(codes(attestedFailoverAction.objections(buildServersSnapshot(hung)))).toEqual(["postgresql/host-answers"]);
  });

  it("is for a person's word where a server is not seen, and says what may be lost", () => {
    expect(codes(attestedFailoverAction.objections(unseen))).toEqual([]);
    const { warnings } = attestedFailoverAction.plan(unseen, "pg-2");
    expect(codes(warnings)).toContain("postgresql/warning.attested-others");
    const claims = beforePromotion(attestedFailoverAction, unseen, "pg-2").filter(isNotLock);
    expect(claims.map((claim) => judged(unseen, claim)).filter((one) => one !== null)).toEqual([]);
    const promoted = buildServersSnapshot(saying(killed, "pg-3", { isInRecovery: false }));
    expect(claims.map((claim) => judged(promoted, claim))).toContain("postgresql/a-primary-is-there");
  });

  it("is for no person's word where a server beside is seen to run and does not tell what it is", () => {
    for (const [recording, kind] of [
      ["server-hung", "hung"],
      ["refused", "refusing"],
    ] as const) {
      const running = buildServersSnapshot(withReadingsOf(killed, "pg-3", standingStill(recorded(recording)), "pg-3"));
      expect(running.servers.map(({ memberState }) => memberState.kind)).toEqual(["stopped", "standby", kind]);
      expect(attestedFailoverAction.objections(running)).toMatchObject([
        { code: "postgresql/may-be-primary", facts: { members: "pg-3" } },
        { code: "postgresql/stop-it-first", facts: { members: "pg-3" } },
      ]);
      // It was out of sight when the person gave their word, and is seen right before the promotion.
      const claims = beforePromotion(attestedFailoverAction, unseen, "pg-2").filter(isNotLock);
      expect(claims.map((claim) => judged(running, claim)).filter((one) => one !== null)).toEqual([
        "postgresql/may-be-primary",
      ]);
    }
  });

  it("ends a primary that hangs before a person's word stands for another server that is not seen", () => {
    const hung = withReadingsOf(killed, "pg-1", standingStill(recorded("server-hung")), "pg-3");
    const seenAll = buildServersSnapshot(hung);
    expect(codes(failoverAction.objections(seenAll))).toEqual([]);
    const blind = buildServersSnapshot(without(hung, "pg-3"));
    expect(codes(failoverAction.objections(blind))).toEqual(["postgresql/may-be-primary"]);
    expect(codes(attestedFailoverAction.objections(blind))).toEqual([]);
    const { steps } = attestedFailoverAction.plan(blind, "pg-2");
    expect(codes(steps.map(({ title }) => title)).slice(0, 3)).toEqual([
      "postgresql/step.lock",
      "postgresql/step.kill",
      "postgresql/step.promote",
    ]);
    const claims = beforePromotion(attestedFailoverAction, blind, "pg-2").filter(isNotLock);
    const refusals = (snapshot: ServersSnapshot): readonly (string | null)[] =>
      claims.map((claim) => judged(snapshot, claim)).filter((one) => one !== null);
    expect(refusals(blind)).toContain("postgresql/not-proven-stopped");
    expect(refusals(unseen)).toEqual([]);
  });

  it("is a person's to decide where the primary is only silent: it is stopped first, and what speaks against it is told", () => {
    const once = recorded("server-hung").map(({ memberConfig, reachability, readings }) => ({ memberConfig, reachability, readings }));
    const silent = buildServersSnapshot(withReadingsOf(killed, "pg-1", once, "pg-3"));
    expect(codes(failoverAction.objections(silent))).toEqual(["postgresql/primary-may-work", "postgresql/silent.once"]);
    expect(codes(attestedFailoverAction.objections(silent))).toEqual([]);
    const { steps, warnings } = attestedFailoverAction.plan(silent, "pg-2");
    expect(codes(steps.map(({ title }) => title)).slice(0, 3)).toEqual([
      "postgresql/step.lock",
      "postgresql/step.endSilent",
      "postgresql/step.promote",
    ]);
    expect(codes(warnings).slice(0, 2)).toEqual(["postgresql/silent.once", "postgresql/warning.ends-at-work"]);
  });

  it("is for no person's word while it is hidden whether a standby still receives", () => {
    const hidden = buildServersSnapshot(saying(without(killed, "pg-1"), "pg-2", { activity: null }));
    expect(codes(attestedFailoverAction.objections(hidden))).toEqual(["postgresql/sessions-not-seen"]);
  });

  it("goes by what a standby replayed where it is said to have received less, as since its start", () => {
    const state = killed.find(({ memberConfig }) => memberConfig.member === "pg-2")?.readings.state;
    const replayBytes = state?.kind === "value" ? (state.value.replayBytes ?? 0) : 0;
    const started = buildServersSnapshot(
      saying(saying(killed, "pg-2", { receiveBytes: 1 << 24, replayBytes }), "pg-3", {
        receiveBytes: replayBytes - 8,
        replayBytes: replayBytes - 8,
      }),
    );
    expect(failoverAction.targets(started).map(({ target, objections }) => [target, codes(objections)])).toEqual([
      ["pg-2", []],
      ["pg-3", ["postgresql/another-has-more"]],
    ]);
  });
});

describe("a planned switchover", () => {
  const healthy = recorded("healthy");
  const { steps } = switchoverAction.plan(buildServersSnapshot(healthy), "pg-2");
  const refusals = (claims: readonly Condition[], members: Members): readonly string[] =>
    claims.map((claim) => judged(buildServersSnapshot(members), claim)).filter((one) => one !== null);
  /** The old primary is stopped; what is seen of the others differs. */
  const killed = recorded("primary-killed");
  const promoted = saying(killed, "pg-3", { isInRecovery: false });
  /** Out of reach for so long when it was asked. */
  const lostFor = (ms: number): Members =>
    without(killed, "pg-3").map((one): Members[number] => {
      const { reachability, readings } = one;
      const since = readings.state.evidence.takenAt - ms;
      return reachability.state === "unreachable" ? { ...one, reachability: { ...reachability, since } } : one;
    });

  it("writes a checkpoint first, and stops nothing that would wait for a standby far behind, which a delayed replay is not", () => {
    expect(codes(steps.map(({ title }) => title)).slice(0, 2)).toEqual([
      "postgresql/step.checkpoint",
      "postgresql/step.stop",
    ]);
    const against = (members: Members): readonly string[] =>
      codes(switchoverAction.targets(buildServersSnapshot(members)).find(({ target }) => target === "pg-2")?.objections ?? []);
    const far = saying(healthy, "pg-3", { receiveBytes: 1 << 20, replayBytes: 1 << 20 });
    expect([against(healthy), against(saying(healthy, "pg-3", { replayBytes: 1 << 20 }))]).toEqual([[], []]);
    expect(against(far)).toEqual(["postgresql/stop-would-wait", "postgresql/too-far-behind"]);
    const stop = steps[1]?.preconditions ?? [];
    expect([refusals(stop, healthy), refusals(stop, far)]).toEqual([[], ["postgresql/too-far-behind"]]);
    // Paused, or perhaps so, since the plan was made: nobody would take over.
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

  it("promotes nobody while another standby is not read, which somebody may have promoted as soon as the primary was gone", () => {
    const isOfOthers = ({ code }: Condition): boolean => code === "postgresql/holds.no-other-primary";
    const claims = (steps[3]?.preconditions ?? []).filter(isOfOthers);
    expect([killed, promoted, without(killed, "pg-3")].map((members) => refusals(claims, members))).toEqual([
      [],
      ["postgresql/a-primary-is-there"],
      ["postgresql/may-be-primary"],
    ]);
  });

  /** Another was promoted on pg-2, whose host is lost from here alone: pg-3 receives from it, or has nothing from it yet. */
  const elsewhere = (timeline: number): Members => {
    const to = killed.find(({ memberConfig }) => memberConfig.member === "pg-2")?.memberConfig.settings;
    const receiver = { status: "streaming", senderHost: to?.host ?? "", senderPort: to?.port ?? 0 };
    return saying(without(killed, "pg-2"), "pg-3", { timeline, receiver });
  };

  it("starts the old primary again only where every other server is read or its host is lost, and never once another was seen", () => {
    const undos = steps.slice(1, 3).map(({ undo }) => undo);
    expect(undos).toHaveLength(2);
    for (const undo of undos) {
      if (undo.kind !== "by") throw new Error("no way back");
      const hung = withReadingsOf(killed, "pg-3", standingStill(recorded("server-hung")), "pg-3");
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
      // A person may ask for it at any later time: then a host that is lost may be anything.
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

  it("is the same for a primary that is restarted", () => {
    const start = restartServerAction.plan(buildServersSnapshot(healthy), "pg-1").steps.at(-1)?.preconditions ?? [];
    const hung = withReadingsOf(killed, "pg-3", standingStill(recorded("server-hung")), "pg-3");
    expect([killed, promoted, hung, elsewhere(2)].map((members) => refusals(start, members))).toEqual([
      [],
      ["postgresql/a-primary-is-there"],
      ["postgresql/may-be-primary"],
      ["postgresql/on-later-timeline"],
    ]);
  });

  it("is not stopped for a restart while another server does not tell what it is: it could not be started again", () => {
    const against = (members: Members): readonly string[] =>
      codes(restartServerAction.targets(buildServersSnapshot(members)).find(({ target }) => target === "pg-1")?.objections ?? []);
    const hung = withReadingsOf(healthy, "pg-3", standingStill(recorded("server-hung")), "pg-3");
    expect([against(healthy), against(hung)]).toEqual([[], ["postgresql/may-be-primary"]]);
    const stop = restartServerAction.plan(buildServersSnapshot(healthy), "pg-1").steps[1]?.preconditions ?? [];
    expect([refusals(stop, healthy), refusals(stop, hung)]).toEqual([[], ["postgresql/may-be-primary"]]);
  });
});

describe("a standby whose replay is paused", () => {
  const killed = recorded("primary-killed");
  const paused = (versionNumber: number): ServersSnapshot =>
    buildServersSnapshot(
      saying(killed, "pg-2", { versionNumber }).map((one): Members[number] => {
        const { replay: read } = one.readings;
        if (one.memberConfig.member !== "pg-2" || read.kind !== "value") return one;
        return { ...one, readings: { ...one.readings, replay: { ...read, value: { ...read.value, isPaused: true } } } };
      }),
    );
  const against = (snapshot: ServersSnapshot): readonly string[] =>
    codes(failoverAction.targets(snapshot).find(({ target }) => target === "pg-2")?.objections ?? []);

  it("is promoted with a warning, and before version 13 not at all: it would stay a standby", () => {
    expect(against(paused(130_000))).toEqual([]);
    expect(codes(failoverAction.plan(paused(130_000), "pg-2").warnings)).toContain("postgresql/warning.replay-paused");
    expect(against(paused(120_022))).toEqual(["postgresql/replay-paused-holds"]);
  });
});

describe("a prepared transaction that is settled by hand", () => {
  const old = recorded("prepared-transaction-old");
  const changed = (change: object): ServersSnapshot =>
    buildServersSnapshot(
      old.map((one): Members[number] => {
        const { prepared } = one.readings;
        if (prepared.kind !== "value") return one;
        const value = prepared.value.map((transaction) => ({ ...transaction, ...change }));
        return { ...one, readings: { ...one.readings, prepared: { ...prepared, value } } };
      }),
    );

  it("is the one that was seen: another under the same name since then is not settled, and not taken for it", () => {
    const plan = commitPrepared.plan(buildServersSnapshot(old), "order-4711");
    const claims = [...plan.assumptions, ...(plan.steps[0]?.preconditions ?? [])];
    const refused = (snapshot: ServersSnapshot): readonly (string | null)[] => [
      ...new Set(claims.map((claim) => judged(snapshot, claim)).filter((one) => one !== null)),
    ];
    const goal = (snapshot: ServersSnapshot): readonly (string | null)[] =>
      plan.goal.map((claim) => judged(snapshot, claim));
    expect(refused(buildServersSnapshot(old))).toEqual([]);
    expect(goal(buildServersSnapshot(old))).toEqual([null, "postgresql/still-prepared"]);
    for (const another of [{ transactionId: "999" }, { preparedAt: 1 }]) {
      expect(refused(changed(another))).toEqual(["postgresql/not-prepared"]);
      expect(goal(changed(another))).toEqual([null, null]);
    }
  });

  it("is the one of its name where an earlier version wrote down the name alone", () => {
    const claims = (["postgresql/holds.prepared", "postgresql/holds.not-prepared"] as const).map((code) =>
      createMessage(code, { member: "pg-1", gid: "order-4711", database: "postgres" }),
    );
    const told = (snapshot: ServersSnapshot): readonly (string | null)[] =>
      claims.map((claim) => judged(snapshot, claim));
    expect(told(buildServersSnapshot(old))).toEqual([null, "postgresql/still-prepared"]);
    expect(told(changed({ gid: "order-4712" }))).toEqual(["postgresql/not-prepared", null]);
    // What is not known of it is not said of it.
    for (const language of ["en", "zh-CN"] as const)
      expect(claims.map((claim) => formatMessage(catalogues[language], language, claim)).join()).not.toContain("{{");
  });

  it("is said with its number and time where the claim has them", () => {
    const { assumptions, goal } = commitPrepared.plan(buildServersSnapshot(old), "order-4711");
    const said = [...assumptions, ...goal].map((claim) => formatMessage(catalogues.en, "en", claim)).join("\n");
    expect(said).toMatch(
      /order-4711 in postgres that was prepared on pg-1 at \d{4}-.* UTC \(transaction \d+\) is still prepared/,
    );
    expect(said).not.toContain("{{");
  });

  it("is left to its manager while it is young", () => {
    const offered = (snapshot: ServersSnapshot): readonly unknown[] =>
      commitPrepared.targets(snapshot).map(({ objections }) => codes(objections));
    expect(offered(buildServersSnapshot(old))).toEqual([[]]);
    expect(offered(changed({ ageMs: 5_000 }))).toEqual([["postgresql/prepared-young"]]);
  });
});

describe("a slot nobody reads that grows", () => {
  const filling = recorded("slot-fills-disk");
  const withSlot = (change: object, members: Members = filling): ServersSnapshot =>
    buildServersSnapshot(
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
  const sightings = (snapshot: ServersSnapshot): readonly unknown[] =>
    postgresqlHealthRules.find(({ code }) => code === "postgresql/WalFillsDisk")?.find(snapshot) ?? [];
  const timeLeft = (snapshot: ServersSnapshot): unknown =>
    checkPostgresqlConsistency(snapshot)
      .tables.find(({ name }) => name === "postgresql/table.slots")
      ?.rows.find(({ subject }) => subject === "pg-1 / abandoned")
      ?.cells.at(-1);

  it("lasts until its disk is full where that comes before its limit", () => {
    const unlimited = timeLeft(withSlot({}));
    expect(unlimited).toMatchObject({ state: "known", unit: "duration" });
    expect(timeLeft(withSlot({ bytesUntilLost: 2 ** 50 }))).toEqual(unlimited);
    expect(timeLeft(withSlot({ bytesUntilLost: 0 }))).toMatchObject({ state: "known", value: 0 });
  });

  it("fills no disk once it is lost, for then it keeps nothing", () => {
    expect(sightings(withSlot({}))).toHaveLength(1);
    expect(sightings(withSlot({ walStatus: "lost" }))).toEqual([]);
    expect(sightings(withSlot({ walStatus: "lost" }, closed))).toEqual([]);
    expect(timeLeft(withSlot({ walStatus: "lost" }))).toMatchObject({ reason: { code: "postgresql/slot-is-lost" } });
  });

  it("is named where it could not be read how much room its disk has, unless it is lost before", () => {
    expect(sightings(withSlot({}, closed))).toMatchObject([{ subject: { object: "abandoned" }, cannotTell: reason }]);
    expect(timeLeft(withSlot({}, closed))).toMatchObject({ state: "missing", reason });
    expect(sightings(withSlot({ bytesUntilLost: 1 << 20 }, closed))).toEqual([]);
  });
});

describe("a lost slot of the name that a standby uses", () => {
  const gone = recorded("cascade-upstream-gone");
  const stepsFor = (recovery: typeof repointStandby, members: Members): readonly string[] =>
    codes(recovery.plan(buildServersSnapshot(members), "p2").steps.map(({ title }) => title));
  const against = (recovery: typeof repointStandby, members: Members, name: string): readonly string[] =>
    codes(recovery.targets(buildServersSnapshot(members)).find(({ target }) => target === name)?.objections ?? []);

  it("is left over where the standby receives from another server, and is made anew with a warning", () => {
    for (const recovery of [repointStandby, rewindAction]) {
      expect(against(recovery, gone, "p2")).toEqual([]);
      expect(codes(recovery.plan(buildServersSnapshot(gone), "p2").warnings)).toContain(
        "postgresql/warning.lost-slot-left-over",
      );
    }
    const { steps } = repointStandby.plan(buildServersSnapshot(gone), "p2");
    expect(codes(steps.map(({ title }) => title))).toEqual([
      "postgresql/step.dropSlot",
      "postgresql/step.createSlot",
      "postgresql/step.pointAt",
    ]);
    // It kept nothing: that it is dropped keeps nobody from taking the rest back.
    expect(steps.map(({ undo }) => undo.kind)).toEqual(["needless", "by", "by"]);
  });

  it("is left over where the standby is set to use none, and none is made that nobody would read", () => {
    const slotless = saying(gone, "p2", { primarySlotName: "", primaryConnection: "host=198.18.1.31 user=replicator" });
    expect(against(rewindAction, slotless, "p2")).toEqual([]);
    // Named for it, a slot would be made by a rewind, which writes its settings.
    expect(stepsFor(rewindAction, slotless).slice(1, 3)).toEqual(["postgresql/step.dropSlot", "postgresql/step.createSlot"]);
    expect(stepsFor(repointStandby, slotless)).toEqual(["postgresql/step.pointAt"]);
  });

  it("is refused where the standby receives by it, or may: with it the WAL went", () => {
    const there = { primaryConnection: "host=198.18.1.31 port=5432 user=replicator" };
    const elsewhere = { primaryConnection: "host=of.another.name port=5432 user=replicator" };
    for (const change of [there, elsewhere])
      for (const recovery of [repointStandby, rewindAction])
        expect(against(recovery, saying(gone, "p2", change), "p2")).toEqual(["postgresql/slot-is-lost-for"]);
    // Files of a stopped one name the slot and not whose it is.
    for (const recovery of [rejoinAsStandby, rewindAction])
      expect(against(recovery, recorded("standby-slot-lost"), "pg-3")).toEqual(["postgresql/slot-is-lost-for"]);
    expect(against(rebuildAction, recorded("standby-slot-lost"), "pg-3")).toEqual([]);
  });

  it("is told of a standby's own slots in other words than of a primary's", () => {
    const told = (name: string): string =>
      (postgresqlHealthRules.find(({ code }) => code === "postgresql/SlotLost")?.find(buildServersSnapshot(recorded(name))) ?? [])
        .map(({ facts }) => formatMessage(catalogues.en, "en", createMessage("postgresql/SlotLost.remedy", facts)))
        .join("\n");
    expect(told("cascade-upstream-gone")).toMatch(/which creates the slot anew; if there is none, drop the slot\.$/);
    expect(told("slot-of-standby-lost")).toMatch(
      /drop the slot on p3: SELECT pg_drop_replication_slot\('slot_p2'\)\.$/,
    );
  });
});

it("leaves a standby without a slot as it is when another is promoted: a slot for it nobody would read", () => {
  const killed = recorded("primary-killed");
  const titles = (members: Members): readonly string[] =>
    failoverAction.plan(buildServersSnapshot(members), "pg-2").steps.map(({ title }) => title.code);
  expect(titles(killed)).toContain("postgresql/step.createSlot");
  const slotless = titles(saying(killed, "pg-3", { primarySlotName: "" }));
  expect(slotless).not.toContain("postgresql/step.createSlot");
  expect(slotless).toContain("postgresql/step.pointAt");
});

it("reads how many standbys commits wait for as PostgreSQL does", () => {
  const needs = ["FIRST 2 (a, b, c)", "any 3 (*)", " 2(a,b)", "a, b", "*", '"FIRST 3 (x)"', "2, b"];
  expect(needs.map(parseSynchronousCount)).toEqual([2, 3, 2, 1, 1, 1, 1]);
});
