// Recordings of real servers, modified to simulate a second fault before the first has been cleaned up.
import { describe, expect, it } from "vitest";
import { mayLoseData } from "../../../../../contract/logic/plan-risk";
import { createMessage } from "../../../../../contract/i18n/message";
import type { Engine } from "../../../../../main/engines/api/engine";
import { listRules } from "../../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import { findings as postgresqlFindings } from "../../../../../main/engines/postgresql/replication/health/findings";
import {
  createPostgresqlProbes,
  type PostgresqlProbes,
} from "../../../../../main/engines/postgresql/replication/reading/probes";
import {
  failoverAction,
  operatorAttestedFailoverAction,
} from "../../../../../main/engines/postgresql/replication/recovery/failover";
import { fencePrimary as fenceDefinition } from "../../../../../main/engines/postgresql/replication/recovery/fencing/fence-primary";
import { postgresqlConditionChecks } from "../../../../../main/engines/postgresql/replication/recovery/conditions";
import { findFailedPrimary } from "../../../../../main/engines/postgresql/replication/recovery/lost-primary";
import { rejoinAsStandby } from "../../../../../main/engines/postgresql/replication/recovery/rejoining/rejoin";
import { repointStandby } from "../../../../../main/engines/postgresql/replication/recovery/rejoining/repoint";
import {
  rebuildStandbyAction,
  rewindAction,
} from "../../../../../main/engines/postgresql/replication/recovery/rejoining/rewind";
import { switchoverAction as switchoverDefinition } from "../../../../../main/engines/postgresql/replication/recovery/switchover";
import { postgresqlSettings } from "../../../../../main/engines/postgresql/replication/settings";
import { buildPostgresClusterSnapshot } from "../../../../../main/engines/postgresql/replication/snapshot";
import { predictFailoverImpact } from "../../../../../main/engines/postgresql/replication/model/readiness";
import { parseTimelineSwitches } from "../../../../../main/engines/postgresql/replication/model/history/timeline-switches";
import { computePostgresqlTolerance } from "../../../../../main/engines/postgresql/replication/model/tolerance";
import { replayCase } from "../../../../../tools/record/case";
import { postgresqlSafety } from "../../../../../main/engines/postgresql/replication/recovery/safety";
import { rememberPrimary } from "../../../../../main/engines/postgresql/replication/recovery/safety/rivals";
import { enforceSafetyRules } from "../../../../../main/engines/shared/safety/enforce";
import { assessRunLoss, describeLoss } from "../../../../../contract/logic/data-loss";
import { assessUnloggedCommits } from "../../../../../main/engines/postgresql/replication/recovery/failover-loss";

const fencePrimary = enforceSafetyRules(postgresqlSafety, fenceDefinition);
const switchoverAction = enforceSafetyRules(postgresqlSafety, switchoverDefinition);

type Members = readonly MemberProbeResults<typeof postgresqlSettings, PostgresqlProbes>[];

const engine = { id: "postgresql", settings: postgresqlSettings, reading: { probes: createPostgresqlProbes } };
const load = (name: string): Members =>
  replayCase(engine as unknown as Engine<typeof postgresqlSettings, PostgresqlProbes, unknown>, name);
const [healthy, killed] = [load("healthy"), load("primary-killed")] as const;

/** Merges objects into the values of a member's readings, and replaces other values. */
function change(members: Members, name: string, values: Record<string, unknown>): Members {
  return members.map((one) => {
    if (one.memberConfig.member !== name) return one;
    const changed = Object.entries(values).map(([probe, value]) => {
      const reading = one.readings[probe]!;
      const isMerged = typeof value === "object" && !Array.isArray(value) && reading.kind === "value";
      const merged = isMerged ? { ...(reading.value as object), ...value } : value;
      return [probe, { kind: "value", value: merged, evidence: reading.evidence }] as const;
    });
    return { ...one, readings: { ...one.readings, ...Object.fromEntries(changed) } };
  });
}

const find = (members: Members, name: string) => members.find(({ memberConfig }) => memberConfig.member === name)!;
function readState(members: Members, name: string) {
  const { state } = find(members, name).readings;
  if (state.kind !== "value") throw new Error(`${name} did not answer`);
  return state.value;
}
const listCodes = (sentences: readonly { code: string }[]) =>
  sentences.map(({ code }) => code.replace("postgresql/", ""));
const plan = (recovery: typeof failoverAction, members: Members, target: string) =>
  recovery.plan(buildPostgresClusterSnapshot(members), target);
const listSteps = (planned: ReturnType<typeof plan>) =>
  planned.steps.map(({ title }) => `${title.code.replace("postgresql/step.", "")} ${title.facts["member"]}`);
const listTargets = (recovery: typeof failoverAction, members: Members) =>
  recovery
    .targets(buildPostgresClusterSnapshot(members))
    .map(({ target, blockers }) => [target, ...listCodes(blockers)].join(" "));
const detect = (code: string, members: Members) =>
  listRules(postgresqlFindings)
    .find((rule) => rule.code === code)!
    .find(buildPostgresClusterSnapshot(members))
    .map(({ facts }) => facts);

describe("a second failover after pg-3 missed the failover from pg-1 to pg-2", () => {
  const bothDown = killed.map((one) =>
    one.memberConfig.member === "pg-2" ? { ...one, readings: find(killed, "pg-1").readings } : one,
  );
  const timelines = { "pg-1": 1, "pg-2": 2, "pg-3": 1 };
  const members = Object.entries(timelines).reduce(
    (all, [name, walTimeline]) => change(all, name, { walTimeline }),
    bothDown,
  );

  it("treats the server with the latest timeline as the last primary", () => {
    expect(findFailedPrimary(buildPostgresClusterSnapshot(members))?.member).toBe("pg-2");
  });

  it("is rated R3, reports the data loss, fences both former primaries and uses a new timeline", () => {
    const planned = plan(failoverAction, members, "pg-3");
    expect(mayLoseData(planned)).toBe(true);
    expect(planned.warnings).toContainEqual(
      expect.objectContaining(
        createMessage("postgresql/warning.missed-timeline", { member: "pg-3", primary: "pg-2", timeline: 2 }),
      ),
    );
    expect(listSteps(planned).slice(0, 3)).toEqual(["lock pg-2", "lock pg-1", "promote pg-3"]);
    expect(JSON.stringify(planned.steps[2]?.effect)).toContain("00000002.history");
  });

  it("does not treat a server as the last primary if a standby has a later timeline", () => {
    expect(findFailedPrimary(buildPostgresClusterSnapshot(change(members, "pg-3", { walTimeline: 3 })))).toBeNull();
  });

  it("prefers a standby on a later timeline to one with more WAL on an earlier timeline", () => {
    const diverged = change(killed, "pg-2", { walTimeline: 1, state: { receiveBytes: 1 << 30 } });
    const mixed = change(change(diverged, "pg-3", { walTimeline: 2 }), "pg-1", { walTimeline: 2 });
    expect(listTargets(failoverAction, mixed)).toEqual(["pg-3", "pg-2 another-on-later-timeline"]);
  });
});

it("treats the standbys' unreachable upstream as the last primary, not a stopped server on their timeline", () => {
  const cutOff = load("primary-host-gone");
  const stopped = cutOff.map((one) =>
    one.memberConfig.member === "p3" ? { ...one, readings: find(killed, "pg-1").readings } : one,
  );
  const members = ["p2", "p3"].reduce((all, name) => change(all, name, { walTimeline: 1 }), stopped);
  expect(findFailedPrimary(buildPostgresClusterSnapshot(members))?.member).toBe("p1");
  expect(findFailedPrimary(buildPostgresClusterSnapshot(change(members, "p3", { walTimeline: 2 })))?.member).toBe("p3");
});

describe("standby names and synchronous commits", () => {
  function rename(members: Members, name: string, to: string): Members {
    const primaryConnection = readState(members, name).primaryConnection!.replace(name, to);
    return change(members, name, { state: { primaryConnection } });
  }
  const renamed = rename(rename(healthy, "pg-2", "site_b"), "pg-3", "site_c");
  const requiring = (members: Members, name: string, synchronousStandbyNames: string) =>
    change(members, name, { state: { synchronousStandbyNames } });

  it("preserves a standby's name and gives the old primary the unused name", () => {
    const planned = plan(switchoverAction, requiring(renamed, "pg-2", "ANY 2 (site_a, site_b, site_c)"), "pg-2");
    const sentTo = (member: string) =>
      JSON.stringify(planned.steps.filter(({ title }) => title.facts["member"] === member));
    expect(sentTo("pg-3")).toContain("application_name=site_c");
    expect(sentTo("pg-1")).toContain("application_name=site_a");
    expect(listCodes(planned.goal)).toContain("holds.commits-complete");
  });

  it("refuses a switchover after which commits would hang", () => {
    expect(listTargets(switchoverAction, requiring(renamed, "pg-2", "x, y"))).toEqual([
      "pg-2 commits-would-hang",
      "pg-3",
    ]);
  });

  it("warns if only the old primary is synchronous", () => {
    const { warnings } = plan(switchoverAction, requiring(renamed, "pg-1", "*"), "pg-2");
    expect(listCodes(warnings)).toContain("warning.becomes-asynchronous");
  });

  it("disables synchronous replication, at risk R3, only if a failover leaves too few standbys", () => {
    expect(listSteps(plan(failoverAction, requiring(killed, "pg-2", "ANY 1 (*)"), "pg-2"))).not.toContain(
      "disableSynchronous pg-2",
    );
    const planned = plan(failoverAction, requiring(killed, "pg-2", "ANY 2 (*)"), "pg-2");
    expect([mayLoseData(planned), listSteps(planned)[2]]).toEqual([true, "disableSynchronous pg-2"]);
  });

  it("fails verification of a primary whose commits are waiting", () => {
    const check = (members: Members) =>
      postgresqlConditionChecks["postgresql/holds.commits-complete"]!(buildPostgresClusterSnapshot(members), {
        member: "pg-1",
      })?.code;
    expect([check(healthy), check(load("synchronous-standby-missing"))]).toEqual([
      undefined,
      "postgresql/commits-wait",
    ]);
  });
});

describe("choosing the failover candidate", () => {
  const paused = change(killed, "pg-2", { replay: { isPaused: true } });

  it("ranks a paused or delayed standby last and rates its promotion as R3", () => {
    for (const members of [paused, change(killed, "pg-2", { replay: { delayMs: 3_600_000 } })]) {
      expect(listTargets(failoverAction, members)).toEqual(["pg-3", "pg-2"]);
      expect(["pg-3", "pg-2"].map((target) => mayLoseData(plan(failoverAction, members, target)))).toEqual([
        false,
        true,
      ]);
    }
  });

  it("does not wait for a paused standby to stream from the new primary", () => {
    const { goal, warnings } = plan(failoverAction, paused, "pg-3");
    expect(listCodes(goal)).not.toContain("holds.streams");
    expect(listCodes(warnings)).toContain("warning.paused-follower");
  });

  it("rejects a standby that paused because of a lower parameter limit, even if it has more WAL", () => {
    const raised = change(paused, "pg-3", { state: { limits: { max_connections: 200 } } });
    expect(listTargets(failoverAction, raised)).toEqual(["pg-3", "pg-2 limit-too-low"]);
    const planned = plan(failoverAction, change(raised, "pg-2", { state: { receiveBytes: 1 << 30 } }), "pg-3");
    expect([mayLoseData(planned), ...listCodes(planned.warnings)]).toEqual(
      expect.arrayContaining([true, "warning.passes-over"]),
    );
    expect(listSteps(planned)).not.toContain("pointAt pg-2");
  });
});

describe("a delayed standby", () => {
  const delayed = change(healthy, "pg-2", { replay: { delayMs: 3_600_000 } });

  it("is repointed without waiting for it to stream, and is not a switchover target", () => {
    const planned = plan(switchoverAction, delayed, "pg-3");
    expect(listSteps(planned)).toContain("pointAt pg-2");
    const awaited = [...planned.goal, ...planned.steps.flatMap(({ postconditions }) => postconditions)];
    expect(awaited).not.toContainEqual(createMessage("postgresql/holds.streams", { member: "pg-2", primary: "pg-3" }));
    expect(listTargets(switchoverAction, delayed)).toEqual(["pg-3", "pg-2 is-delayed"]);
  });

  it("is not rebuilt while it waits out its delay", () => {
    const waiting = change(delayed, "pg-2", { state: { receiver: null, receiveBytes: 2, replayBytes: 1 } });
    expect(listTargets(rebuildStandbyAction, waiting)).toEqual(["pg-2 waits-out-delay"]);
  });

  it("is not rebuilt while it replays its own WAL after a restart", () => {
    const restarted = change(delayed, "pg-2", { state: { receiver: null, receiveBytes: null, replayBytes: 1 } });
    expect(listTargets(rebuildStandbyAction, restarted)).toEqual(["pg-2 waits-out-delay"]);
  });
});

it("names the databases whose unlogged tables a switchover empties", () => {
  expect(plan(switchoverAction, change(healthy, "pg-1", { unlogged: ["shop"] }), "pg-2").warnings).toContainEqual(
    expect.objectContaining(createMessage("postgresql/warning.unlogged-tables", { member: "pg-1", databases: "shop" })),
  );
});

it("does not take the lost primary's standby for a witness of a host that was lost earlier", () => {
  const cutOff = load("primary-host-gone");
  const primary = find(cutOff, "p1");
  const { host, port } = primary.memberConfig.settings;
  const { takenAt } = find(cutOff, "p2").readings.state.evidence;
  const lose = (name: string, agoMs: number) => ({
    ...find(cutOff, name),
    readings: primary.readings,
    reachability: { state: "unreachable", reason: createMessage("ssh/silent"), since: takenAt - agoMs },
  });
  const listWitnesses = (receiverIdleMs: number) => {
    const receiver = { status: "streaming", senderHost: host, senderPort: port };
    const survivor = find(change(cutOff, "p2", { state: { receiver, receiverIdleMs } }), "p2");
    const snapshot = buildPostgresClusterSnapshot([lose("p1", 5_000), survivor, lose("p3", 60_000)]);
    const { possibleLeaders } = postgresqlSafety.describeOutage(snapshot, { isAttested: true });
    return Object.fromEntries(possibleLeaders.map(({ member, receivers }) => [member, receivers]));
  };
  expect(listWitnesses(500)).toEqual({ p1: ["p2"], p3: [] });
  expect(listWitnesses(12_000)).toEqual({ p1: [], p3: [] });
});

describe("the proof that a failed primary's WAL holds every confirmed commit", () => {
  function assess(replicated: object, isShutDown = false, comparisons = []) {
    const parameters = { synchronous_commit: "on", fsync: "on" };
    const crashed = change(killed, "pg-1", { parameters, controlFile: { isShutDown } });
    const [failedPrimary, target] = buildPostgresClusterSnapshot(
      change(crashed, "pg-2", { parameters: { ...parameters, ...replicated } }),
    ).servers;
    const { effects } = assessUnloggedCommits({ failedPrimary, target, unsent: { kind: "read", wal: {} } });
    const run = { state: "done", risk: "R2", target: "pg-2", traits: ["failover"], steps: [], effects };
    return listCodes(describeLoss(assessRunLoss(run, comparisons)));
  }
  const asynchronous = { asynchronous_committers: "ROLE app" };

  it("names the sessions that it cannot cover", () => {
    expect(assess({})).toEqual(["safety/loss.none-logged", "limit.asynchronous-sessions"]);
  });

  it("fails for a role that commits asynchronously, even after a comparison of the logs", () => {
    const compared = { member: "pg-1", successor: "pg-2", count: 0, unit: "transactions", doubts: [] };
    for (const comparisons of [[], [compared]])
      expect(assess(asynchronous, false, comparisons)).toEqual([
        "recovery/loss.unknown",
        "warning.asynchronous-commits",
      ]);
  });

  it("is complete after a clean shutdown", () => {
    expect(assess(asynchronous, true)).toEqual(["recovery/loss.none"]);
  });
});

it("treats a WAL receiver as proof of a running primary only if its last message is recent", () => {
  const cutOff = load("primary-host-gone");
  const { host, port } = find(cutOff, "p1").memberConfig.settings;
  const { takenAt } = find(cutOff, "p2").readings.state.evidence;
  const listBlockers = (receiverIdleMs: number, unreachableMs: number) => {
    const receiver = { status: "streaming", senderHost: host, senderPort: port };
    const reachability = {
      state: "unreachable",
      reason: createMessage("ssh/silent"),
      since: takenAt - unreachableMs,
    } as const;
    const members = change(cutOff, "p2", { state: { receiver, receiverIdleMs } });
    const snapshot = buildPostgresClusterSnapshot(
      members.map((one) => (one.memberConfig.member === "p1" ? { ...one, reachability } : one)),
    );
    return listCodes(operatorAttestedFailoverAction.blockers(snapshot));
  };
  expect(listBlockers(500, 5_000)).toEqual(["standby-still-receives"]);
  expect(listBlockers(20_000, 60_000)).toEqual(["standby-still-receives"]);
  expect(listBlockers(12_000, 5_000)).toEqual([]);
});

describe("servers that respond but make no progress", () => {
  const twoPolls = (before: Members, now: Members): Members =>
    now.map((one) => ({ ...one, previous: find(before, one.memberConfig.member).readings }));
  const { writeBytes } = readState(healthy, "pg-1");
  const waiting = (flushBytes: number) => change(healthy, "pg-1", { state: { flushBytes, diskWaitCount: 2 } });

  it("reports sessions that wait for the disk only if the WAL position is not advancing", () => {
    expect(detect("postgresql/WritesStalled", twoPolls(waiting(1), waiting(1)))).toEqual([
      { member: "pg-1", waiting: 2 },
    ]);
    expect(detect("postgresql/WritesStalled", twoPolls(waiting(1), waiting(2)))).toEqual([]);
  });

  it("reports an unresponsive standby only if the primary has written WAL since its last reply", () => {
    const detectAt = (flushBytes: number) => {
      const silent = change(healthy, "pg-2", {
        state: { receiverIdleMs: 15_000, receiveBytes: writeBytes, replayBytes: 0 },
      });
      const members = change(silent, "pg-1", { state: { flushBytes } });
      return detect("postgresql/StandbySilent", twoPolls(members, members));
    };
    expect(detectAt(writeBytes!)).toEqual([]);
    expect(detectAt(writeBytes! + 100)).toMatchObject([{ member: "pg-2", upstream: "pg-1", bytes: 100 }]);
  });

  it("does not count such a standby as a successor", () => {
    const countSuccessors = (receiverIdleMs: number) => {
      const silent = change(healthy, "pg-2", { state: { receiverIdleMs, receiveBytes: writeBytes } });
      const members = change(silent, "pg-1", { state: { flushBytes: writeBytes! + 100 } });
      return computePostgresqlTolerance(buildPostgresClusterSnapshot(twoPolls(members, members)))[0].tolerates;
    };
    expect([countSuccessors(500), countSuccessors(15_000)]).toEqual([2, 1]);
  });
});

it("fences the primary on the older timeline at R2, and the newer one only at R3", () => {
  const split = load("two-primaries").filter(({ memberConfig }) => memberConfig.member !== "pg-3");
  expect(listTargets(fencePrimary, split)).toEqual(["pg-1", "pg-2"]);
  expect(listSteps(plan(fencePrimary, split, "pg-1"))).toEqual(["lock pg-1", "stop pg-1"]);
  expect(["pg-1", "pg-2"].map((target) => mayLoseData(plan(fencePrimary, split, target)))).toEqual([false, true]);
});

it("first offers to fence a promoted standby while the others still follow the last primary", () => {
  const split = load("two-primaries").filter(({ memberConfig }) => memberConfig.member !== "pg-3");
  const receiver = { ...readState(healthy, "pg-3").receiver, senderPort: split[0]!.memberConfig.settings.port };
  const followed = change(load("two-primaries"), "pg-3", { state: { receiver } });
  const { startedAt } = readState(split, "pg-1");
  const seen = rememberPrimary(buildPostgresClusterSnapshot(change(healthy, "pg-1", { state: { startedAt } }))).value;
  const findFirst = (members: Members, memory = seen) =>
    fencePrimary.targets(buildPostgresClusterSnapshot(members.map((one) => ({ ...one, memory }))))[0]!.target;
  expect([findFirst(followed), findFirst(split)]).toEqual(["pg-2", "pg-1"]);
  expect(listTargets(fencePrimary, followed)).toEqual(["pg-1", "pg-2"]);
  // A primary that has restarted since then may have been replaced by a failover that this computer missed.
  expect(findFirst(change(followed, "pg-1", { state: { startedAt: startedAt + 60_000 } }))).toBe("pg-1");
});

it("warns that fencing leaves commits hanging if the surviving primary lacks its synchronous standby", () => {
  const split = load("two-primaries").filter(({ memberConfig }) => memberConfig.member !== "pg-3");
  const listWarnings = (members: Members) => plan(fencePrimary, members, "pg-1").warnings.map(({ code }) => code);
  const state = { synchronousStandbyNames: "absent", commitsAlone: false };
  expect(listWarnings(change(split, "pg-2", { state }))).toContain("postgresql/warning.commits-still-wait");
  expect(listWarnings(split)).not.toContain("postgresql/warning.commits-still-wait");
});

it("does not blame the PostgreSQL version for a rewind when there is no primary to report one", () => {
  const debian = killed.map((one) => ({
    ...one,
    memberConfig: {
      ...one.memberConfig,
      settings: { ...one.memberConfig.settings, configFile: "/etc/postgresql.conf" },
    },
  }));
  const targets = rewindAction.targets(buildPostgresClusterSnapshot(debian));
  expect(targets.map(({ target }) => target)).toContain("pg-1");
  expect(JSON.stringify(targets)).not.toContain("rewind-finds-no-configuration");
});

it("reports an unmonitored standby, but not a logical subscriber or a backup", () => {
  const partial = healthy.filter(({ memberConfig }) => memberConfig.member !== "pg-3");
  expect(detect("discover/MemberNotMonitored", partial)).toMatchObject([{ name: expect.stringMatching(/^pg-3@/) }]);
  const other = { applicationName: "other", clientAddress: "192.0.2.1", state: "streaming", syncState: "async" };
  const replication = [
    { ...other, replayLagBytes: 0, isLogical: true },
    { ...other, replayLagBytes: null },
  ];
  expect(detect("discover/MemberNotMonitored", change(healthy.slice(0, 1), "pg-1", { replication }))).toEqual([]);
});

it("leaves a standby's password on its host, and fetches the old primary's only when the step is sent", () => {
  const members = ["pg-2", "pg-3"].reduce(
    (all, name) => change(all, name, { state: { primaryConnectionHasPassword: true } }),
    healthy,
  );
  expect(listTargets(switchoverAction, members)).toEqual(["pg-2", "pg-3"]);
  const fetched = plan(switchoverAction, members, "pg-2").steps.flatMap(({ node, effect }) =>
    effect.kind === "run" && effect.secretInput ? [[node, effect.secretInput.node]] : [],
  );
  expect(fetched).toEqual([["pg-1", "pg-2"]]);
});

it("refuses a rewind or a rebuild that is certain to fail", () => {
  const stopped = load("standby-stopped");
  const [name = ""] = listTargets(rewindAction, stopped);
  expect(name).toMatch(/^pg-\d$/);
  expect(listTargets(rewindAction, change(stopped, "pg-1", { state: { logsHints: false } }))).toEqual([
    `${name} rewind-needs-hints`,
  ]);
  const localOnly = change(stopped, "pg-1", { isLocalOnlyUser: true });
  expect(listTargets(rewindAction, localOnly)).toEqual([`${name} rewind-cannot-log-in`]);
  expect(listTargets(rewindAction, change(localOnly, "pg-1", { rewindRoles: ["replicator"] }))).toEqual([name]);
  const partial = change(stopped, name, { missingPrograms: ["pg_basebackup"] });
  expect([listTargets(rewindAction, partial), listTargets(rebuildStandbyAction, partial)]).toEqual([
    [name],
    [`${name} program-missing`],
  ]);
});

it("finds the lost primary in a primary_conninfo that lists every host", () => {
  const settings = killed.map(({ memberConfig }) => memberConfig.settings).reverse();
  const primaryConnection = `host=${settings.map(({ host }) => host).join()} port=${settings.map(({ port }) => port).join()} user=r`;
  const members = ["pg-2", "pg-3"].reduce((all, name) => change(all, name, { state: { primaryConnection } }), killed);
  expect(findFailedPrimary(buildPostgresClusterSnapshot(members))?.member).toBe("pg-1");
});

it("tolerates no further failure while there is no primary", () => {
  expect(computePostgresqlTolerance(buildPostgresClusterSnapshot(killed))).toMatchObject([{ has: 0, tolerates: -1 }]);
});

it("says beforehand that a failover would disable synchronous replication if only a delayed standby is left", () => {
  const synchronous = change(healthy, "pg-2", { state: { synchronousStandbyNames: "ANY 1 (pg-1, pg-2, pg-3)" } });
  const predict = (members: Members) => {
    const snapshot = buildPostgresClusterSnapshot(members);
    const { lossBytes, notes } = predictFailoverImpact(snapshot, snapshot.servers[0], new Set());
    return [lossBytes !== undefined, listCodes(notes).includes("gone.disables-synchronous")];
  };
  expect(predict(synchronous)).toEqual([true, false]);
  expect(predict(change(synchronous, "pg-3", { replay: { delayMs: 3_600_000 } }))).toEqual([false, true]);
});

describe("a server that may have diverged from the primary", () => {
  const endBytes = 2 ** 32 + 0x401beb8;
  const timelineSwitches = parseTimelineSwitches("switch 1 1/401BEB8\nswitch 2 2/0\nend\n");
  const followed = change(healthy, "pg-2", { state: { timeline: 3 } });
  const promoted = change(followed, "pg-1", { timelineSwitches, state: { timeline: 3 } });

  it("is not rejoined if its last checkpoint is beyond the end of its timeline", () => {
    const stopped = promoted.map((one) =>
      one.memberConfig.member === "pg-3" ? { ...one, readings: find(killed, "pg-1").readings } : one,
    );
    const { systemIdentifier } = find(healthy, "pg-1").readings.state.value;
    const listFor = (walTimeline: number, checkpointBytes: number) =>
      listTargets(
        rejoinAsStandby,
        change(stopped, "pg-3", { walTimeline, controlFile: { checkpointBytes, systemIdentifier } }),
      );
    expect(listFor(1, endBytes)).toEqual(["pg-3 has-diverged"]);
    expect([listFor(1, endBytes - 120), listFor(2, endBytes), listFor(3, 2 ** 40)].flat()).toEqual(
      Array(3).fill("pg-3"),
    );
  });

  it("is not repointed if it has replayed WAL beyond the end of its timeline", () => {
    const listFor = (replayBytes: number) =>
      listTargets(repointStandby, change(promoted, "pg-3", { walTimeline: 1, state: { receiver: null, replayBytes } }));
    expect([listFor(endBytes), listFor(endBytes + 8)]).toEqual([["pg-3"], ["pg-3 has-diverged"]]);
  });

  it.each([
    ["a later timeline", 4, "switch 1 1/401BEB8\nswitch 2 2/0\nswitch 3 3/0", "pg-3 has-diverged"],
    ["a timeline of the same number that began elsewhere", 3, "switch 1 1/401BEB8\nswitch 2 2/8", "pg-3 has-diverged"],
    ["the primary's timeline", 3, "switch 1 1/401BEB8\nswitch 2 2/0", "pg-3"],
  ])("is judged by its history if it is on %s", (_name, timeline, history, expected) => {
    const own = {
      walTimeline: timeline,
      latestTimeline: timeline,
      timelineSwitches: parseTimelineSwitches(`${history}\nend`),
    };
    expect(listTargets(repointStandby, change(promoted, "pg-3", { ...own, state: { receiver: null } }))).toEqual([
      expected,
    ]);
  });

  const isWarned = (planned) => listCodes(planned.warnings).includes("warning.may-have-diverged");

  it.each([
    [false, "is on the primary's timeline", 3, null],
    [false, "has received nothing beyond the end of its timeline", 2, 2 ** 33],
    [true, "has received WAL beyond the end of its timeline", 2, 2 ** 33 + 8],
    [true, "does not report what it has received", 2, null],
  ])("has a warning (%s) as a standby that %s", (expected, _name, walTimeline, receiveBytes) => {
    const members = change(promoted, "pg-3", { walTimeline, state: { receiver: null, receiveBytes } });
    expect(isWarned(plan(repointStandby, members, "pg-3"))).toBe(expected);
  });

  it("has a warning as a standby that is ahead of the primary on the same timeline", () => {
    const { timeline, writeBytes } = readState(healthy, "pg-1");
    const state = { receiver: null, replayBytes: writeBytes + 8 };
    expect(isWarned(plan(repointStandby, change(healthy, "pg-3", { walTimeline: timeline, state }), "pg-3"))).toBe(
      true,
    );
  });

  it.each([
    [false, "was shut down before the end of its timeline", true, ""],
    [false, "has no record after it", false, "pg_waldump: error: could not find a valid record after 2/0"],
    [false, "has WAL that ends there", false, "invalid record length at 2/0"],
    [true, "has WAL that ends later", false, "invalid record length at 2/28"],
    [true, "may restore more from an archive", false, "restoring\ncould not find a valid record after 2/0"],
    [true, "has WAL that could not be read", false, "pg_waldump: error: could not open file"],
  ])("has a warning (%s) as a stopped primary that %s", (expected, _name, isShutDown, output) => {
    const stopped = promoted.map((one) =>
      one.memberConfig.member === "pg-3" ? { ...one, readings: find(killed, "pg-1").readings } : one,
    );
    const members = change(stopped, "pg-3", { walTimeline: 2, controlFile: { isShutDown, checkpointBytes: endBytes } });
    const files = `files ${2 ** 33 + 2 ** 24} ${2 ** 24} 000000020000000100000004 \n`;
    const lookUp = (_node, { parse }) => ({ kind: "value", value: parse(files + output) });
    expect(isWarned(rejoinAsStandby.plan(buildPostgresClusterSnapshot(members), "pg-3", {}, lookUp))).toBe(expected);
  });
});
