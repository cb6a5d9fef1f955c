import { readFileSync } from "node:fs";
import { worstFirst } from "../../contract/logic/findings";
import { levelPlaces, type HistoryPoint } from "../../contract/model/history";
import { actsFor } from "../../contract/logic/acts";
import type { Assessment } from "../../contract/model/assessment";
import type { Gives, RequestName, Takes } from "../../contract/ipc/channels";
import type { Episode } from "../../contract/model/past";
import type { Mute } from "../../contract/model/mutes";
import { standardPreferences } from "../../contract/model/preferences";
import type { Plan, RunRecord, RunStep } from "../../contract/model/recovery";
import type { Language, Sentence } from "../../contract/i18n/message";
import { systemClock } from "../../main/clock";
import { catalogues } from "../../main/core/catalogue";
import { summaryOf } from "../../main/core/summary";
import { engines } from "../../main/engine/registry";
import { settingsOf } from "../../main/core/handlers/member-settings";
import { explainLines, mergeLines } from "../../main/logs/explain-lines";
import { createPerformer } from "../../main/recovery/execute/perform";
import { draftPlan, type PlanningParts } from "../../main/recovery/plan/planning";
import type { Access } from "../../main/ssh/access";
import { commandLine } from "../../main/ssh/shell/launch";
import { figuresOf } from "../../main/store/history-figures";
import { replay } from "../record/case";
import { nowMs } from "./moment";
import { allClusterIds, assessmentOfCase, clusterOfCase, engineOfCase, nameOfCase } from "./recorded-fleet";

/** The options selected in the gallery's controls. They are sent with every request. */
export interface Wish {
  /** The clusters in the fleet: the selected case plus some others, or all cases. */
  readonly clusterIds: readonly string[];
  readonly language: Language;
  readonly colours: "light" | "dark";
  /** The state of the simulated recovery run, or null if no recovery was run. */
  readonly run: RunRecord["state"] | null;
  /** True if the suggested recovery is about to start automatically. */
  readonly isUpcoming?: true;
  /** When the cluster was last polled. Defaults to just now. */
  readonly read?: "not-yet" | "long-ago";
}

type Answers = { readonly [N in RequestName]?: (taken: Takes<N>, wish: Wish) => Gives<N> | Promise<Gives<N>> };

/**
 * Request handlers that stand in for the core, using recordings instead of live clusters. A request without a handler
 * fails with an error that names it.
 */
export const answers: Answers = {
  "about:read": () => ({ version: "gallery", electron: "", engines: [] }),
  "catalogue:read": ({ language }) => ({ ...catalogues[language] }),
  "preferences:read": (_taken, { language, colours }) => ({ ...standardPreferences, language, colours }),
  "alerts:list": () => [],
  "damage:read": () => [],
  "fleet:read": (_taken, wish) =>
    wish.clusterIds.map((clusterId) =>
      summaryOf(clusterOfCase(clusterId), readOf(clusterId, wish), null, muteOf(clusterId)),
    ),
  "cluster:read": ({ clusterId }, wish) => readOf(clusterId, wish),
  "cluster:refresh": () => undefined,
  "settings:read": ({ clusterId }) => settingsOf(engineOfCase(clusterId).settings, clusterOfCase(clusterId)),
  "question:list": () => [],
  "maintenance:list": (_taken, { isUpcoming }) =>
    isUpcoming === undefined
      ? []
      : [
          {
            node: "pg-1",
            sinceMs: nowMs() - 1_800_000,
            untilMs: nowMs() + 1_800_000,
            reason: "kernel update",
            operator: "ops",
            roles: [{ clusterId: "postgresql/primary-killed", member: "pg-1", role: "postgresql/role.primary" }],
          },
        ],
  "automatic:upcoming": (_taken, { isUpcoming, clusterIds: [clusterId = ""] }) =>
    isUpcoming === undefined ? {} : { [clusterId]: upcomingOn(clusterId) },
  "automatic:read": ({ clusterId }, { isUpcoming }) => ({
    allowed: isUpcoming === undefined ? {} : { "fail-over": "on", rejoin: "dry-run" },
    upcoming: null,
    records: isUpcoming === undefined ? [] : fakeRecords(clusterId),
  }),
  "hosts:list": () => [],
  "logins:stopped": () => [],
  "secrets:read": () => ({ storage: { kind: "real", backend: "gnome_libsecret" }, kept: [], problem: null }),
  "recovery:journal": () => ({ barred: null, problem: null }),
  "recovery:runs": async ({ clusterId }, { run, clusterIds }) =>
    run === null || clusterId !== clusterIds[0] ? [] : [await fakeRun(clusterId, run)],
  "recovery:plan": async ({ clusterId, action, target }) => {
    const drafted = await planOf(clusterId, action, target);
    return "plan" in drafted
      ? { state: "planned", plan: drafted.plan }
      : { state: "refused", objections: [...drafted.objections] };
  },
  "history:read": ({ clusterId, series, fromMs }) => fakeHistory(clusterId, series, fromMs, nowMs()),
  "past:read": ({ clusterId, fromMs, untilMs }) => fakePast(clusterId, fromMs, untilMs),
  "cluster:then": ({ clusterId, atMs }) => ({ assessment: thenOf(clusterId, atMs), problem: null }),
  "evidence:read": () => null,
  "fleet:then": ({ atMs }, wish) =>
    wish.clusterIds.map((clusterId) => summaryOf(clusterOfCase(clusterId), thenOf(clusterId, atMs), null)),
  "logs:read": ({ clusterId, after }) => fakeLogs(clusterId, after !== undefined),
};

function upcomingOn(clusterId: string): Gives<"automatic:upcoming">[string] {
  const { act } = summaryOf(clusterOfCase(clusterId), assessmentOfCase(clusterId, nowMs()), null);
  if (act === null) throw new Error(`nothing can be done on ${clusterId}`);
  return { ...act, mode: "on", startsAt: nowMs() + 22_000, heldBy: null };
}

function fakeRecords(clusterId: string): Gives<"automatic:read">["records"] {
  const record = { ...upcomingOn(clusterId), clusterId, cluster: nameOfCase(clusterId), reason: null };
  const of = ({ action, target }: typeof record) => ({ clusterId, cluster: record.cluster, action, target });
  return [
    { ...of(record), at: nowMs() - 8_000, what: "announced", reason: null },
    { ...of(record), at: nowMs() - 90_000_000, what: "would", reason: null },
    { ...of(record), at: nowMs() - 90_030_000, what: "announced", reason: null },
  ];
}

/**
 * Simulates the assessment at an earlier time by removing findings that started later. Returns null if all findings
 * started later, because no earlier state is recorded.
 */
function thenOf(clusterId: string, atMs: number): Assessment | null {
  const now = assessmentOfCase(clusterId, nowMs());
  const findings = now.findings.filter(({ firstSeenAt }) => firstSeenAt <= atMs);
  return findings.length < now.findings.length && findings.length === 0
    ? null
    : { ...now, takenAt: atMs - 20_000, findings, recoveries: [] };
}

/** Returns a notification mute for one example cluster, and null for all others. */
function muteOf(clusterId: string): Mute | null {
  const fromMs = nowMs() - 600_000;
  return clusterId === "redis-cluster/limits"
    ? {
        clusterId,
        fromMs,
        untilMs: fromMs + 8 * 3_600_000,
        operator: "ops",
        reason: "INC-4402, more memory is ordered",
      }
    : null;
}

function readOf(clusterId: string, wish: Wish): Assessment | null {
  if (wish.read === "not-yet") return null;
  return wish.read === "long-ago" ? assessmentOfCase(clusterId, nowMs() - 2 * 3_600_000) : nowOf(clusterId, wish);
}

/**
 * Returns the current assessment. To show the state after a completed failover to pg-2, it reuses the recording of a
 * stopped standby with the server names rotated by one.
 */
function nowOf(clusterId: string, { run, clusterIds }: Wish): Assessment {
  const assessment = assessmentOfCase(clusterId, nowMs());
  if (run !== "done" || clusterId !== clusterIds[0] || clusterId !== "postgresql/primary-killed") return assessment;
  const stopped = JSON.stringify(assessmentOfCase("postgresql/standby-stopped", nowMs()));
  const turned = stopped.replace(/\bpg-([123])\b|_pg_([123])\b/g, (name, one?: string, other?: string) =>
    name.replace(/\d/, String((Number(one ?? other) % 3) + 1)),
  );
  return { ...(JSON.parse(turned) as Assessment), clusterId, name: assessment.name };
}

/** Builds a plan from the recording with the same code that the core uses. Only the SSH access is faked. */
async function planOf(
  clusterId: string,
  action: string,
  target: string,
): Promise<{ readonly plan: Plan } | { readonly objections: readonly Sentence[] }> {
  const login = { account: "root", isRoot: true };
  const access = {
    node: () => ({
      shown: (command: Parameters<typeof commandLine>[0]) => commandLine(command, login),
      state: () => ({ state: "ready", ...login }),
    }),
  } as unknown as Access;
  const clock = { ...systemClock, nowMs };
  const parts: PlanningParts = {
    performer: {
      ...createPerformer({
        access,
        wire: { call: () => Promise.reject(new Error("a gallery sends nothing")) } as never,
        clock,
      }),
      // A recording has no hosts on which to check a stop or a start.
      verify: () => Promise.resolve([]),
    },
    serversOn: () => [],
    newId: () => "gallery",
    reachedAs: (_cluster, node) => Promise.resolve({ way: `ops@${node}:22`, isOpen: true }),
    observer: {
      observe: (engine) =>
        Promise.resolve({ snapshot: engine.snapshot(replay(engine, nameOfCase(clusterId))), takenAt: clock.nowMs() }),
    },
    engineOf: () => engineOfCase(clusterId),
    clock,
    trust: { doubt: () => null, count: () => 0, wasAwaySince: () => false },
  };
  const drafted = await draftPlan(
    parts,
    clusterOfCase(clusterId),
    { action, target, command: "", leftOut: [] },
    [],
    [],
  );
  return "draft" in drafted ? { plan: drafted.draft.plan } : drafted;
}

/**
 * Returns the plan of the first suggested recovery that can be planned from the recording. Falls back to a rolling
 * restart, for example for a healthy cluster.
 */
async function planThatHelps(clusterId: string): Promise<Plan> {
  const { findings, recoveries } = assessmentOfCase(clusterId, nowMs());
  const acts = worstFirst(findings).flatMap((one) => actsFor(one, findings, recoveries));
  const rolling = { action: `${engineOfCase(clusterId).id}/rolling-restart`, target: "all", objections: [] };
  for (const { action, target, objections } of [...acts, rolling]) {
    if (target === null || objections.length > 0) continue;
    const drafted = await planOf(clusterId, action, target);
    if ("plan" in drafted) return drafted.plan;
  }
  throw new Error(`nothing can be done on ${clusterId}`);
}

/** Builds a fake run of the suggested recovery in the given state. */
async function fakeRun(clusterId: string, state: RunRecord["state"]): Promise<RunRecord> {
  const plan = await planThatHelps(clusterId);
  const approvedAt = nowMs() - 20_000;
  const isOver = !["running", "approved", "undoing"].includes(state);
  const done = state === "done" || state === "verifying" ? plan.steps.length : plan.rolling === undefined ? 1 : 2;
  const steps = plan.steps.map((step, at): RunStep => {
    const isLast = at === done - 1 && done < plan.steps.length;
    const reached = at < done;
    const own = !reached
      ? isOver
        ? "skipped"
        : "waiting"
      : isLast && state === "in-doubt"
        ? "unknown"
        : isLast && !isOver
          ? "sent"
          : "kept";
    return {
      step,
      undoes: null,
      state: own,
      wasSo: false,
      startedAt: reached ? approvedAt + 400 + at * 1_300 : null,
      endedAt: reached && own !== "sent" ? approvedAt + 1_500 + at * 1_300 : null,
      output: null,
      reason: null,
    };
  });
  return {
    runId: "gallery",
    clusterId,
    clusterName: clusterOfCase(clusterId).name,
    action: plan.action,
    target: plan.target,
    risk: plan.risk,
    state,
    fingerprint: plan.fingerprint,
    operator: "ops",
    reason: "INC-4417",
    approvedAt,
    endedAt: isOver && state !== "verifying" ? approvedAt + 1_700 + plan.steps.length * 1_300 : null,
    origin: plan.assumptions,
    goal: plan.goal,
    ...(plan.rolling !== undefined && { rolling: plan.rolling }),
    steps,
    acts: [
      {
        kind: "approved",
        operator: "ops",
        at: approvedAt,
        monotonicMs: 0,
        fingerprint: plan.fingerprint,
        note: "INC-4417",
      },
    ],
    verdict: null,
    lease: null,
    leaseId: null,
    undoObstacle: null,
    byHand: null,
    needsAcknowledgement: isOver && state !== "verifying",
    wayBackEndedBy: null,
    acknowledgement: null,
  };
}

const stepsMs = { hour: 10_000, day: 60_000, week: 600_000 };

/** The replication lag of the failover candidate before its primary was killed. */
const lagBefore: Readonly<Record<string, number>> = {
  "postgresql/primary-killed member/postgresql/figure.lagBytes/pg-2": 48_000,
  "postgresql/primary-killed member/postgresql/figure.lagTime/pg-2": 1_800,
};

/**
 * Generates metric history from sine waves, because a recording covers only one point in time. The health level is "ok"
 * until the first finding starts.
 */
function fakeHistory(
  clusterId: string,
  series: readonly string[],
  fromMs: number,
  untilMs: number,
): Gives<"history:read"> {
  const spanMs = untilMs - fromMs;
  const stepMs = spanMs <= 3_700_000 ? stepsMs.hour : spanMs <= 90_000_000 ? stepsMs.day : stepsMs.week;
  const assessment = assessmentOfCase(clusterId, untilMs);
  const beganAt = Math.min(untilMs, ...assessment.findings.map(({ firstSeenAt }) => firstSeenAt));
  const seed = clusterId.length * 7;
  const times = Array.from({ length: Math.floor(spanMs / stepMs) }, (_, at) => fromMs + at * stepMs).filter(
    // Simulate a gap in monitoring for some clusters.
    (atMs) => seed % 3 !== 0 || Math.abs(atMs - (untilMs - 30_000_000)) > 7_000_000,
  );
  const figures = figuresOf(assessment);
  return {
    stepMs,
    gapMs: stepMs * 3,
    untilMs,
    problem: null,
    series: series.map((one) => {
      const last = figures.get(one) ?? null;
      const phase = seed + 23 * (one.codePointAt(one.length - 1) ?? 0);
      const points = times.flatMap((atMs, at): readonly HistoryPoint[] => {
        if (one === "level") {
          const place = levelPlaces.indexOf(atMs >= beganAt ? assessment.level : "ok");
          return [{ atMs, low: place, mean: place, high: place }];
        }
        const value = atMs < beganAt ? (lagBefore[`${clusterId} ${one}`] ?? last) : last;
        if (value === null) return [];
        const mean = value * (1 + 0.2 * Math.sin((at + phase) / 17) + 0.05 * Math.sin(at / 2.3));
        // Keep partition and block counts constant.
        if (one.startsWith("state/")) return [{ atMs, low: value, mean: value, high: value }];
        return [{ atMs, low: mean * 0.95, mean, high: mean * 1.05 }];
      });
      return { series: one, points };
    }),
  };
}

/**
 * Returns the selected cluster plus about a dozen clusters of different engines and states, or all clusters if
 * `isWhole` is set.
 */
export function fleetAround(clusterId: string, isWhole: boolean): readonly string[] {
  const all = allClusterIds();
  const wanted = [
    "patroni/replica-lagging",
    "postgresql/one-node-unreachable",
    "redis-cluster/limits",
    "redis-cluster/healthy",
  ];
  const well = engines.map(({ id }) => `${id}/healthy`);
  return [...new Set([clusterId, ...(isWhole ? all : [...wanted, ...well, "redis-cluster/healthy-unbalanced"])])];
}

/** Generates an event history in which the cluster was healthy until the recorded findings started. */
function fakePast(clusterId: string, fromMs: number, untilMs: number): Gives<"past:read"> {
  const { level, findings, members } = assessmentOfCase(clusterId, untilMs);
  const beganAt = Math.min(untilMs, ...findings.map(({ firstSeenAt }) => firstSeenAt));
  const lasts = { untilMs, end: "lasts" } as const;
  return {
    fromMs,
    untilMs,
    watched: [{ fromMs, untilMs }],
    missingBeforeMs: null,
    problem: null,
    episodes: [
      { fromMs, untilMs: beganAt, end: "over", told: { kind: "level", level: "ok" } },
      ...members.flatMap(({ member, role }): readonly Episode[] =>
        role.state === "known" ? [{ fromMs, ...lasts, told: { kind: "role", member, role: String(role.value) } }] : [],
      ),
      { fromMs: beganAt, ...lasts, told: { kind: "level", level } },
      ...findings.map((finding): Episode => ({
        fromMs: finding.firstSeenAt,
        ...lasts,
        told: { kind: "finding", finding },
      })),
    ],
  };
}

/**
 * Generates logs from a recorded log file, with timestamps shifted to the present. The second member gets the full log;
 * the others get it without the promotion lines. Follow-up requests return no new lines.
 */
function fakeLogs(clusterId: string, isFollowed: boolean): Gives<"logs:read"> {
  const takenAt = nowMs();
  const { members } = clusterOfCase(clusterId);
  const text = readFileSync("test/unit/logs/postgresql-15-promoted-then-diverged.log", "utf8");
  const lines = engineOfCase("postgresql/healthy").open(({ logs }) =>
    members.flatMap(({ member, node }, place) =>
      logs === null || isFollowed
        ? []
        : explainLines(text, logs, { member, node, kind: "file", clockOffsetMs: place * 700, zone: [] }).filter(
            (line) => place === 1 || !/promote|timeline|accept connections/.test(line.text),
          ),
    ),
  );
  const lateMs = takenAt - Math.max(0, ...lines.map(({ at }) => at ?? 0)) - 4_000;
  return {
    takenAt,
    lines: mergeLines([lines], 2_000).map((line) => {
      if (line.at === null) return line;
      const at = line.at + lateMs;
      const written = new Date(at).toISOString().slice(0, 23).replace("T", " ");
      return { ...line, at, text: line.text.replace(/^[\d-]+ [\d:.]+(?= UTC)/, written) };
    }),
    sources: members.map(({ member, node }) => ({
      member,
      node,
      ask: "",
      reason: null,
      cursor: {
        member,
        source: 0,
        isRoot: false,
        position: "1:1",
        lastAt: null,
        zone: [],
        readAt: takenAt,
        hungSince: null,
      },
    })),
  };
}
