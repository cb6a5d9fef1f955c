import { isFindingSeenOnlyOnce } from "../../contract/logic/findings";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Assessment } from "../../contract/model/assessment";
import type { EventPayload, RequestOutput, RequestName, RequestInput } from "../../contract/ipc/channels";
import type {
  Cluster,
  PromptResponse,
  DiscoveredCluster,
  UserPrompt,
  SettingValue,
} from "../../contract/model/inventory";
import type { PlanResponse, RunRecord } from "../../contract/model/recovery";
import { createCore } from "../../main/app/core/core";
import { unavailableKeyStorage } from "../../main/base/store/secrets";
import { findRehearsal } from "../../contract/logic/leader-changes";
import type { LeaderChange } from "../../contract/model/leader-change";
import type { RehearsalPlan } from "../../contract/model/rehearsal";
import { readRecord } from "./saved-state";
import "../setup/all-engines";

export type LabAlarm = EventPayload<"alarm:raised"> & { readonly atMs: number };

/** Drives the app's core without a window against one lab cluster, as an operator would. */
export interface LabConsole {
  readonly directory: string;
  /** The prompts shown to the user so far. */
  readonly asked: readonly UserPrompt[];
  /** The notifications raised so far, with their times by `performance.now()`. */
  readonly alarms: readonly LabAlarm[];
  getCore(): ReturnType<typeof createCore>;
  /** Closes the core and starts a new one on the same files. */
  restart(): Promise<void>;
  ask<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>>;
  /** Discovers clusters from one host. */
  discover(host: string): Promise<RequestOutput<"discovery:start">>;
  /** Saves a discovered cluster. All methods below operate on that cluster. */
  keep(cluster: DiscoveredCluster, name: string): Promise<{ readonly clusterId: string }>;
  /** Discovers and saves the cluster of one engine. */
  findAndKeep(host: string, engine: string, name?: string): Promise<{ readonly clusterId: string }>;
  hasCluster(): boolean;
  name(): string;
  /** Returns the saved cluster. */
  cluster(): DiscoveredCluster;
  /** Overrides the settings of one member and discards all previous readings. */
  change(member: string, settings: Readonly<Record<string, SettingValue>>): Promise<void>;
  /** Polls once and returns the assessment. */
  read(): Promise<Assessment>;
  /** Polls until the assessment satisfies the predicate. On timeout, throws an error that shows the last assessment. */
  until(wanted: (assessment: Assessment) => boolean | Promise<boolean>, withinMs?: number): Promise<Assessment>;
  /** Returns the distinct codes of the recognized log lines of all members. */
  explained(): Promise<readonly string[]>;
  /** Plans a recovery. `command` is a custom command that runs while each server is stopped. */
  plan(action: string, target: string): Promise<PlanResponse>;
  /** Plans and approves a recovery, and returns the run ID. */
  begin(action: string, target: string): Promise<string>;
  /** Approves a plan and returns the run ID. */
  approve(answer: PlanResponse): Promise<string>;
  /** Returns the current record of a run. */
  run(runId: string): Promise<RunRecord>;
  /** Waits for a run to finish and acknowledges it. On timeout, throws an error that shows what the run waits for. */
  ended(runId: string, withinMs?: number): Promise<RunRecord>;
  /** Plans and approves a recovery, waits for it to finish and acknowledges it. */
  recover(action: string, target: string): Promise<RunRecord>;
  /** Approves a rehearsal and waits for its result. */
  rehearse(plan: RehearsalPlan): Promise<{ readonly change: LeaderChange; readonly runs: readonly RunRecord[] }>;
  close(): Promise<void>;
}

/**
 * `databasePassword` is the response to password prompts; without it, the core is non-interactive. With `watch`, the
 * core polls continuously as in the app, instead of only on request. With `savedIn`, it works on the first cluster of that
 * data directory, which it leaves in place.
 */
export function openLabConsole(
  sshConfigPath: string,
  databasePassword?: string,
  watch = false,
  savedIn?: string,
): LabConsole {
  const directory = savedIn ?? mkdtempSync(join(tmpdir(), "evenkeel-live-"));
  const coreDeps: Parameters<typeof createCore>[0] = {
    userDataDirectory: directory,
    version: "0.0.0",
    electron: "none",
    shell: {
      keyStorage: unavailableKeyStorage,
      chooseSavePath: (name) => Promise.resolve(join(directory, name)),
      chooseOpenPath: () => Promise.resolve(null),
      printPdf: null,
    },
    sshConfigPath,
    interactive: databasePassword !== undefined,
    watch,
    mayRecover: true,
  };
  const asked: UserPrompt[] = [];
  const alarms: LabAlarm[] = [];
  let core = createCore(coreDeps);
  const handleEvent: Parameters<typeof core.onEvent>[0] = (name, payload) => {
    if (name === "alarm:raised") alarms.push({ ...(payload as EventPayload<"alarm:raised">), atMs: performance.now() });
    if (name !== "question:raised") return;
    const question = payload as UserPrompt;
    asked.push(question);
    const answer: PromptResponse =
      question.kind === "engine-password"
        ? { kind: "secret", secret: databasePassword ?? "", keep: false }
        : { kind: "refuse" };
    // Responds only after the core has finished raising the prompt.
    setImmediate(() => void ask("question:answer", { questionId: question.questionId, answer }));
  };
  core.onEvent(handleEvent);
  let clusterId = savedIn === undefined ? "" : readFirstClusterId(savedIn);
  let kept: { readonly cluster: DiscoveredCluster; readonly name: string } | null = null;

  async function ask<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>> {
    const reply = await core.handle(name, argument);
    if (!reply.ok) throw new Error(`${name}: ${reply.kind} ${JSON.stringify(reply.sentence)}`);
    return reply.value;
  }

  async function read(): Promise<Assessment> {
    await ask("cluster:refresh", { clusterId });
    const assessment = await ask("cluster:read", { clusterId });
    if (assessment === null) throw new Error("nothing was read");
    return assessment;
  }

  async function keep(cluster: DiscoveredCluster, name: string): Promise<{ readonly clusterId: string }> {
    ({ clusterId } = await ask("discovery:keep", { name, cluster }));
    // A scenario decides for itself whether to install the start check, and expects no warning of it.
    await ask("start-check:decline", { clusterId, isDeclined: true });
    kept = { cluster, name };
    return { clusterId };
  }

  function cluster(): DiscoveredCluster {
    if (kept === null) throw new Error("no cluster has been saved yet");
    return kept.cluster;
  }

  async function plan(action: string, target: string): Promise<PlanResponse> {
    const planRequest = { clusterId, action, target };
    return retryAfterProcessStall(() => ask("recovery:plan", planRequest));
  }

  /**
   * On a busy machine this process can stall for seconds, and the core then refuses the request. Retries, because the
   * app would poll again automatically.
   */
  function retryAfterProcessStall<T>(asking: () => Promise<T>): Promise<T> {
    return asking().catch(async (error: unknown) => {
      if (!String(error).includes("recovery/tilt.stood-still")) throw error;
      await read();
      return asking();
    });
  }

  async function begin(action: string, target: string): Promise<string> {
    return retryAfterProcessStall(async () => approve(await plan(action, target)));
  }

  async function approve(answer: PlanResponse): Promise<string> {
    if (answer.state === "refused") throw new Error(`the plan was refused: ${JSON.stringify(answer.objections)}`);
    const { planId, fingerprint, confirmation } = answer.plan;
    const typed = confirmation.kind === "type" ? confirmation.text : "";
    return (await ask("recovery:approve", { planId, fingerprint, typed, reason: "a test" })).runId;
  }

  async function runNow(runId: string): Promise<RunRecord> {
    const found = (await ask("recovery:runs", { clusterId })).find((one) => one.runId === runId);
    if (found === undefined) throw new Error(`there is no run ${runId}`);
    return found;
  }

  async function ended(runId: string, withinMs = Infinity): Promise<RunRecord> {
    for (let polls = 0, end = Date.now() + withinMs; ; await backOff(polls++)) {
      const run = await runNow(runId);
      if (run.endedAt !== null) {
        if (run.needsAcknowledgement) await ask("recovery:acknowledge", { runId, note: "seen" });
        return run;
      }
      if (Date.now() > end)
        throw new Error(
          `the run has not ended: ${JSON.stringify(summarizeRun(run))}\n${describeAssessment(await read())}`,
        );
    }
  }

  return {
    directory,
    asked,
    alarms,
    getCore: () => core,
    restart: async () => {
      await core.close();
      core = createCore(coreDeps);
      core.onEvent(handleEvent);
    },
    ask,
    discover: (host) => ask("discovery:start", { discoveryId: "live", login: { host } }),
    keep,
    findAndKeep: async (host, engine, name = engine) => {
      const { clusters, problems } = await ask("discovery:start", { discoveryId: "live", login: { host } });
      const found = clusters.find((one) => one.engine === engine);
      if (found === undefined) throw new Error(`no ${engine} was found from ${host}: ${JSON.stringify(problems)}`);
      return keep(found, name);
    },
    hasCluster: () => kept !== null,
    name: () => kept?.name ?? "",
    cluster,
    change: async (member, settings) => {
      const now = cluster();
      const members = now.members.map((one) =>
        one.member === member ? { ...one, settings: { ...one.settings, ...settings } } : one,
      );
      await ask("cluster:forget", { clusterId });
      await keep({ ...now, members }, kept?.name ?? "");
    },
    read,
    until: async (wanted, withinMs = 90_000) => {
      for (let polls = 0, end = Date.now() + withinMs; ; await backOff(polls++)) {
        const assessment = await read();
        // A new critical finding is unconfirmed until a second poll, and scenarios need the confirmed result.
        if (!assessment.findings.some(isFindingSeenOnlyOnce) && (await wanted(assessment))) return assessment;
        if (Date.now() > end) throw new Error(`not so within ${withinMs} ms; last:\n${describeAssessment(assessment)}`);
      }
    },
    explained: async () => {
      const { lines } = await ask("logs:read", { clusterId, mostLines: 2_000 });
      return [...new Set(lines.flatMap(({ explanation }) => explanation?.code ?? []))].sort();
    },
    plan,
    begin,
    approve,
    run: runNow,
    ended,
    recover: async (action, target) => ended(await begin(action, target)),
    rehearse: async ({ out: { planId, confirmation }, fingerprint }) => {
      const typed = confirmation.kind === "type" ? confirmation.text : "";
      const { rehearsal } = await ask("rehearsal:approve", { planId, fingerprint, typed, reason: "a test" });
      for (let polls = 0; ; await backOff(polls++)) {
        const runs = await ask("recovery:runs", { clusterId });
        const change = findRehearsal(runs, rehearsal?.rehearsalId ?? "");
        if (change?.endedAt != null) return { change, runs: runs.filter(({ runId }) => change.runIds.includes(runId)) };
      }
    },
    close: async () => {
      await core.close();
      if (savedIn === undefined) rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Pauses longer after each poll, because polling takes CPU time away from the slow operation being awaited. */
function backOff(pollCount: number): Promise<void> {
  return pause(Math.min(200 + 100 * pollCount, 1_200));
}

function readFirstClusterId(directory: string): string {
  const [first] = readRecord(directory, "inventory") as readonly Cluster[];
  if (first === undefined) throw new Error(`${directory} has no cluster`);
  return first.clusterId;
}

/**
 * Runs a scenario's cleanup functions in reverse order and empties the list. A failing cleanup does not prevent the
 * others from running.
 */
export async function runAllCleanups(mends: (() => Promise<unknown>)[]): Promise<void> {
  const failures: unknown[] = [];
  for (const cleanUps of mends.splice(0).reverse()) await cleanUps().catch((error: unknown) => failures.push(error));
  if (failures.length > 0) throw new AggregateError(failures, failures.map(String).join("\n"));
}

/**
 * Returns the level and code of each finding that is not nested under another. A member that is unreadable because its
 * host is unreachable is included anyway, because either may be detected first.
 */
export function summarizeFindings(assessment: Assessment): readonly string[] {
  return assessment.findings
    .filter(({ explainedBy }) => explainedBy === null || explainedBy.startsWith("linux/"))
    // The lab's hosts share one machine with other work, and one slow period is reported for 15 minutes.
    .filter(({ code }) => code !== "etcd/PeersSlow")
    .map(({ code, level }) => `${level} ${code}`)
    .sort();
}

/** Returns the targets that the action can currently be run on. */
export function listAvailableTargets({ recoveries }: Assessment, action: string): readonly string[] {
  const offer = recoveries.find((one) => one.action === action && one.objections.length === 0);
  return (offer?.targets ?? []).filter(({ objections }) => objections.length === 0).map(({ target }) => target);
}

/** Returns a run's state and, if it did not succeed, where it stopped. */
export function summarizeRun(run: RunRecord): unknown {
  if (run.state === "done") return "done";
  return {
    state: run.state,
    verdict: run.verdict,
    steps: run.steps.map(({ step, state, reason, output }) => ({ title: step.title, state, reason, output })),
  };
}

function describeAssessment(assessment: Assessment): string {
  const roles = assessment.members.map(({ member, role }) => ({
    member,
    role: role.state === "known" ? role.value : role.reason,
  }));
  return JSON.stringify({ level: assessment.level, findings: assessment.findings, roles }, null, 1);
}
