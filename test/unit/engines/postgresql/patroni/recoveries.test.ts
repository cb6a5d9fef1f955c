import { describe, expect, it } from "vitest";
import { mayLoseData } from "../../../../../contract/logic/plan-risk";
import type { Engine } from "../../../../../main/engines/api/engine";
import { listRules } from "../../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import { findings as patroniFindings } from "../../../../../main/engines/postgresql/patroni/health/findings";
import type { MemberStatus } from "../../../../../main/engines/postgresql/patroni/reading/parsers";
import { createPatroniProbes } from "../../../../../main/engines/postgresql/patroni/reading/probes";
import { failoverAction as failoverDefinition } from "../../../../../main/engines/postgresql/patroni/recovery/failover";
import { fenceOldLeader } from "../../../../../main/engines/postgresql/patroni/recovery/fence";
import { conditions, patroniConditionChecks } from "../../../../../main/engines/postgresql/patroni/recovery/conditions";
import { restartPatroni } from "../../../../../main/engines/postgresql/patroni/recovery/restart-patroni";
import { restartPostgresAction } from "../../../../../main/engines/postgresql/patroni/recovery/restart-server";
import { switchoverAction as switchoverDefinition } from "../../../../../main/engines/postgresql/patroni/recovery/switchover";
import {
  disableSynchronousMode,
  enableSynchronousMode,
} from "../../../../../main/engines/postgresql/patroni/recovery/synchronous";
import { patroniSettings } from "../../../../../main/engines/postgresql/patroni/settings";
import {
  getLagBytes,
  buildPatroniSnapshot,
  findSoleLeader,
  type PatroniSnapshot,
} from "../../../../../main/engines/postgresql/patroni/snapshot";
import { replayCase, type ResponseModifier } from "../../../../../tools/record/case";
import { patroniSafety } from "../../../../../main/engines/postgresql/patroni/recovery/safety";
import { enforceSafetyRules } from "../../../../../main/engines/shared/safety/enforce";
import { gradeProblem } from "../../../../../main/monitor/assess/thresholds";

const failoverAction = enforceSafetyRules(patroniSafety, failoverDefinition);
const switchoverAction = enforceSafetyRules(patroniSafety, switchoverDefinition);

type Members = readonly MemberProbeResults<typeof patroniSettings, ReturnType<typeof createPatroniProbes>>[];

const parts = { id: "patroni", settings: patroniSettings, reading: { probes: createPatroniProbes } };
/** Loads a recording. The tests modify it to simulate states that the lab cannot produce on demand. */
const recorded = (name: string, alter?: ResponseModifier): Members =>
  replayCase(
    parts as unknown as Engine<typeof patroniSettings, ReturnType<typeof createPatroniProbes>, unknown>,
    name,
    alter,
  );

/** A rule may also return a measurement that is below its threshold, which is no finding. */
function listFoundCodes(snapshot: PatroniSnapshot): readonly string[] {
  const defaults = { settings: [], clusterId: null };
  return listRules(patroniFindings)
    .filter(({ find }) => find(snapshot).some((problem) => gradeProblem(problem, defaults) !== null))
    .map(({ code }) => code);
}

/** Changes each member's self-reported status, by index. */
function withChangedState(
  members: Members,
  change: (status: MemberStatus, index: number) => Partial<MemberStatus>,
): Members {
  return members.map((one, index) => {
    const { status } = one.readings;
    if (status.kind !== "value") return one;
    return {
      ...one,
      readings: {
        ...one.readings,
        status: { ...status, value: { ...status.value, ...change(status.value, index) } },
      },
    };
  });
}

/** Enables synchronous mode, with these synchronous replicas listed in the DCS. */
function synchronous(members: Members, names: readonly string[]): Members {
  return members.map((one) => {
    const { settings, cluster } = one.readings;
    const list = (view: NonNullable<PatroniSnapshot["view"]>) => ({
      ...view,
      members: view.members.map((listed) =>
        names.includes(listed.name) ? { ...listed, role: "sync_standby" } : listed,
      ),
    });
    return {
      ...one,
      readings: {
        ...one.readings,
        ...(settings.kind === "value" && {
          settings: { ...settings, value: { ...settings.value, isSynchronous: true } },
        }),
        ...(cluster.kind === "value" && { cluster: { ...cluster, value: list(cluster.value) } }),
      },
    };
  });
}

const replicasOf = (snapshot: PatroniSnapshot): readonly string[] =>
  snapshot.members.filter(({ memberState }) => memberState.kind === "replica").map(({ member }) => member);
const reasonsOf = (snapshot: PatroniSnapshot, member: string): readonly string[] =>
  failoverAction
    .targets(snapshot)
    .find(({ target }) => target === member)
    ?.blockers.map(({ code }) => code) ?? ["not a target"];
const codes = (sentences: readonly { readonly code: string }[]): readonly string[] => sentences.map(({ code }) => code);

describe("a failover", () => {
  const without = recorded("no-leader");
  const [first = "", second = ""] = replicasOf(buildPatroniSnapshot(without));

  it("chooses the replica with the most WAL, even if it was restarted and has received nothing since", () => {
    const restarted = withChangedState(without, (status, index) =>
      without[index]?.memberConfig.member === first
        ? { receivedBytes: 0, replayedBytes: (status.replayedBytes ?? 0) + 4096 }
        : {},
    );
    const snapshot = buildPatroniSnapshot(restarted);
    expect(reasonsOf(snapshot, first)).toEqual([]);
    expect(reasonsOf(snapshot, second)).toEqual(["patroni/another-has-more"]);
  });

  it("chooses a synchronous replica if there is one, and warns otherwise", () => {
    const withOne = buildPatroniSnapshot(synchronous(without, [second]));
    expect(reasonsOf(withOne, first)).toEqual(["patroni/another-is-synchronous"]);
    expect(reasonsOf(withOne, second)).toEqual([]);
    const withNone = buildPatroniSnapshot(synchronous(without, []));
    expect(reasonsOf(withNone, first)).toEqual([]);
    expect(codes(failoverAction.plan(withNone, first).warnings)).toContain("patroni/warning.commits-lost");
  });

  it("is not offered to a replica with paused replay before version 13, because it would remain a replica", () => {
    const paused = (serverVersion: number): PatroniSnapshot =>
      buildPatroniSnapshot(withChangedState(without, () => ({ serverVersion, isReplayPaused: true })));
    expect(reasonsOf(paused(120_022), first)).toContain("patroni/replay-paused-holds");
    expect(reasonsOf(paused(130_000), first)).toEqual([]);
  });

  it("completes only when every other member is confirmed not to accept writes", () => {
    const goal = failoverAction.plan(buildPatroniSnapshot(without), first).goal;
    const others = without.map(({ memberConfig }) => memberConfig.member).filter((member) => member !== first);
    expect(goal).toEqual([conditions.leads(first), ...others.map((member) => conditions.takesNoWrites(member))]);
  });
});

describe("while Patroni is paused", () => {
  const paused = buildPatroniSnapshot(recorded("paused"));
  const [replica = ""] = replicasOf(paused);

  it("a switchover warns that there is no automatic failover", () => {
    expect(codes(switchoverAction.plan(paused, replica).warnings)).toContain("patroni/warning.paused-meanwhile");
  });

  it("the plan to stop Patroni does not claim that PostgreSQL stops too", () => {
    expect(restartPatroni.plan(paused, replica).warnings).toEqual([]);
    const healthy = buildPatroniSnapshot(recorded("healthy"));
    expect(codes(restartPatroni.plan(healthy, replicasOf(healthy)[0] ?? "").warnings)).toEqual([
      "patroni/warning.server-stops-too",
    ]);
  });

  it("the plan to restart the leader's server does not claim that another member is promoted", () => {
    const leader = findSoleLeader(paused)?.member ?? "";
    expect(codes(restartPostgresAction.plan(paused, leader).warnings)).toEqual([
      "patroni/warning.writes-stop",
      "patroni/warning.paused-meanwhile",
    ]);
  });

  it("the cluster counts as paused only after every member reports the pause", () => {
    const late = buildPatroniSnapshot(
      withChangedState(recorded("paused"), (_, index) => (index === 1 ? { isPaused: false } : {})),
    );
    expect(patroniConditionChecks["patroni/holds.paused"]?.(paused, {})).toBeNull();
    expect(patroniConditionChecks["patroni/holds.paused"]?.(late, {})?.code).toBe("patroni/is-not-paused");
    expect(patroniConditionChecks["patroni/holds.not-paused"]?.(late, {})?.code).toBe("patroni/is-paused");
  });
});

describe("a replica that receives no WAL", () => {
  it("causes a warning that it delays stopping the leader's server", () => {
    const lagging = buildPatroniSnapshot(recorded("replica-lagging"));
    const behind = lagging.members.find((one) => (getLagBytes(lagging, one) ?? 0) > 1_048_576)?.member ?? "";
    const other = replicasOf(lagging).find((one) => one !== behind) ?? "";
    const waits = { code: "patroni/warning.stop-waits", facts: { members: behind } };
    expect(switchoverAction.plan(lagging, other).warnings).toContainEqual(expect.objectContaining(waits));
    expect(restartPostgresAction.plan(lagging, findSoleLeader(lagging)?.member ?? "").warnings).toContainEqual(
      expect.objectContaining(waits),
    );
    expect(codes(restartPostgresAction.plan(lagging, other).warnings)).toEqual([]);
    const healthy = buildPatroniSnapshot(recorded("healthy-with-settings"));
    expect(codes(switchoverAction.plan(healthy, replicasOf(healthy)[0] ?? "").warnings)).toEqual([
      "patroni/warning.writes-stop",
      "patroni/warning.link-may-break",
    ]);
  });
});

describe("restarting a server", () => {
  it("sends the replica role with the request, so that a member promoted in the meantime is not restarted", () => {
    const healthy = buildPatroniSnapshot(recorded("healthy"));
    const bodyOf = (member: string): unknown => {
      const effect = restartPostgresAction.plan(healthy, member).steps[0]?.effect;
      return effect?.kind === "http" ? effect.body : null;
    };
    expect(bodyOf(replicasOf(healthy)[0] ?? "")).toBe('{"role":"replica"}');
    expect(bodyOf(findSoleLeader(healthy)?.member ?? "")).toBe("{}");
  });
});

describe("a Patroni that does not respond", () => {
  const hung = recorded("leader-hung");
  const silent = hung.find(({ readings }) => readings.status.kind !== "value")?.memberConfig.member ?? "";
  /** Builds two polls between which its processes used this much CPU time. */
  const buildAfterTwoPolls = (microseconds: number): PatroniSnapshot =>
    buildPatroniSnapshot(
      hung.map((one): Members[number] => {
        const { evidence } = one.readings.liveness;
        const ran = (ranMicroseconds: number, takenAt: number) =>
          ({
            kind: "value",
            value: { pid: 101, ranMicroseconds, clientCount: 0 },
            evidence: { ...evidence, takenAt },
          }) as const;
        if (one.memberConfig.member !== silent) return one;
        const readings = { ...one.readings, activity: ran(500 + microseconds, 2_000) };
        return { ...one, readings, previous: { ...one.readings, activity: ran(500, 1_000) } };
      }),
    );
  const getMemberState = (snapshot: PatroniSnapshot): string | undefined =>
    snapshot.members.find(({ member }) => member === silent)?.memberState.kind;

  it("is reported as hung, with an unguarded server, only if it used no CPU time between two polls", () => {
    expect([buildPatroniSnapshot(hung), buildAfterTwoPolls(40), buildAfterTwoPolls(0)].map(getMemberState)).toEqual([
      "silent",
      "silent",
      "hung",
    ]);
    const found = listFoundCodes(buildAfterTwoPolls(0));
    expect(found).toEqual(["patroni/PrimaryUnguarded", "patroni/PatroniHung"]);
  });

  it("is stopped through its service manager, to prevent an immediate respawn, and then started again", () => {
    const { steps } = restartPatroni.plan(buildAfterTwoPolls(0), silent);
    expect(codes(steps.map(({ title }) => title))).toEqual(["patroni/step.kill", "patroni/step.start"]);
    expect(JSON.stringify(steps[0]?.effect)).toContain("systemctl stop");
  });
});

describe("a PostgreSQL server that did not respond to its own Patroni", () => {
  it("is not reported as down while its process exists, and no action is offered for it", () => {
    const healthy = recorded("healthy");
    const [replica = ""] = replicasOf(buildPatroniSnapshot(healthy));
    const now = buildPatroniSnapshot(
      withChangedState(healthy, (_, index) =>
        healthy[index]?.memberConfig.member === replica ? { state: "unknown" } : {},
      ),
    );
    expect(now.members.find(({ member }) => member === replica)?.memberState.kind).toBe("silent");
    expect(listFoundCodes(now)).toEqual(["patroni/MemberNotRead"]);
    const objections = restartPatroni.targets(now).find(({ target }) => target === replica)?.blockers ?? [];
    expect(codes(objections)).toEqual(["patroni/not-read"]);
  });
});

describe("a planned switchover", () => {
  it("targets only a replica that streams directly from the leader, because a stopping leader waits for those", () => {
    const healthy = recorded("healthy");
    const [replica = ""] = replicasOf(buildPatroniSnapshot(healthy));
    const cut = buildPatroniSnapshot(
      withChangedState(healthy, ({ replication }) => ({
        replication: replication.filter(({ name }) => name !== replica),
      })),
    );
    const objections = switchoverAction.targets(cut).find(({ target }) => target === replica)?.blockers ?? [];
    expect(codes(objections)).toEqual(["patroni/does-not-stream"]);
    const [step] = switchoverAction.plan(cut, replica).steps;
    expect(step?.preconditions).toContainEqual(conditions.streamsFromLeader(replica));
    expect(patroniConditionChecks["patroni/holds.streams-from-leader"]?.(cut, { member: replica })?.code).toBe(
      "patroni/does-not-stream",
    );
  });

  it("does not warn of data loss in synchronous mode, because the candidate has every acknowledged commit", () => {
    const healthy = recorded("healthy");
    const [replica = ""] = replicasOf(buildPatroniSnapshot(healthy));
    const snapshot = buildPatroniSnapshot(synchronous(healthy, [replica]));
    expect(codes(switchoverAction.plan(snapshot, replica).warnings)).not.toContain("patroni/warning.link-may-break");
  });

  it("warns that it replaces a scheduled switchover", () => {
    const snapshot = buildPatroniSnapshot(recorded("settings-odd"));
    expect(codes(switchoverAction.plan(snapshot, replicasOf(snapshot)[0] ?? "").warnings)).toContain(
      "patroni/warning.scheduled-is-dropped",
    );
  });
});

describe("synchronous mode", () => {
  const stepWith = (mode: string, action: typeof enableSynchronousMode) => {
    const set: ResponseModifier = (raw, probe) =>
      probe === "settings" ? raw.replace('"ttl": 20', `"ttl": 20${mode}`) : raw;
    const [step] = action.plan(buildPatroniSnapshot(recorded("healthy", set)), "lab").steps;
    const bodyOf = (effect: unknown): unknown => (effect as { readonly body?: string } | undefined)?.body;
    const undo = step?.undo.kind === "by" ? step.undo : undefined;
    return { sent: bodyOf(step?.effect), undone: bodyOf(undo?.effect), times: [step?.deadlineMs, undo?.deadlineMs] };
  };

  it.each([
    [', "synchronous_mode": "quorum"', disableSynchronousMode, null, "quorum"],
    [', "synchronous_mode": "on"', disableSynchronousMode, null, "on"],
    [', "synchronous_mode": true', disableSynchronousMode, null, true],
    [', "synchronous_mode": false', enableSynchronousMode, true, false],
    ["", enableSynchronousMode, true, null],
  ])("is restored to its previous value by the undo%s", (mode, action, sent, undone) => {
    const body = (value: unknown): string => JSON.stringify({ synchronous_mode: value });
    expect(stepWith(mode, action)).toMatchObject({ sent: body(sent), undone: body(undone) });
  });

  it("waits for two leader loops of up to thirty seconds each when it is turned on or off", () => {
    for (const action of [enableSynchronousMode, disableSynchronousMode])
      for (const time of stepWith("", action).times) expect(time).toBeGreaterThan(60_000);
  });
});

describe("the only synchronous replica", () => {
  it("is restarted only with a warning that commits will wait or may be lost", () => {
    const healthy = recorded("healthy");
    const [replica = ""] = replicasOf(buildPatroniSnapshot(healthy));
    const snapshot = buildPatroniSnapshot(synchronous(healthy, [replica]));
    expect(codes(restartPostgresAction.plan(snapshot, replica).warnings)).toEqual([
      "patroni/warning.not-synchronous-meanwhile",
    ]);
  });
});

it("rates fencing a running server with an unknown timeline as a data-loss risk for the operator to accept", () => {
  const { effects, warnings } = enforceSafetyRules(patroniSafety, fenceOldLeader).plan(
    buildPatroniSnapshot(recorded("split-view")),
    "t2",
  );
  expect([mayLoseData({ effects }), warnings.at(-1)?.code]).toEqual([true, "patroni/warning.timeline-unread"]);
});
