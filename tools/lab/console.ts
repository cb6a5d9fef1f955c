import { isSeenOnce } from "../../contract/logic/findings";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Assessment } from "../../contract/model/assessment";
import type { RequestOutput, RequestName, RequestInput } from "../../contract/ipc/channels";
import type { PromptResponse, DiscoveredCluster, UserPrompt, SettingValue } from "../../contract/model/inventory";
import type { PlanResponse, RunRecord } from "../../contract/model/recovery";
import { createCore } from "../../main/core/core";
import { noKeyStorage } from "../../main/store/secrets";

/** The app's core without a window, on one cluster of the lab, as a person at the desktop uses it. */
export interface Console {
  readonly directory: string;
  /** What the person was asked so far. */
  readonly asked: readonly UserPrompt[];
  ask<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>>;
  /** Finds clusters from one host. */
  discover(host: string): Promise<RequestOutput<"discovery:start">>;
  /** Keeps a cluster that was found; everything below is about it. */
  keep(cluster: DiscoveredCluster, name: string): Promise<{ readonly clusterId: string }>;
  /** Both for the cluster of one engine. */
  findAndKeep(host: string, engine: string, name?: string): Promise<{ readonly clusterId: string }>;
  hasCluster(): boolean;
  name(): string;
  /** What is kept of it. */
  cluster(): DiscoveredCluster;
  /** Corrects the settings of one member by hand; nothing read before is kept. */
  change(member: string, settings: Readonly<Record<string, SettingValue>>): Promise<void>;
  /** Reads once and judges. */
  read(): Promise<Assessment>;
  /** Reads until the assessment is as wanted; after the deadline an error shows what was read last. */
  until(wanted: (assessment: Assessment) => boolean | Promise<boolean>, withinMs?: number): Promise<Assessment>;
  /** The codes of the log lines of all members that are explained, each once. */
  explained(): Promise<readonly string[]>;
  /** `command`: the person's own, for while each server is stopped. */
  plan(action: string, target: string, command?: string): Promise<PlanResponse>;
  /** Plans and approves; yields the run's id. */
  begin(action: string, target: string, command?: string): Promise<string>;
  /** Approves what was planned; yields the run's id. */
  approve(answer: PlanResponse): Promise<string>;
  /** The run as it is now. */
  run(runId: string): Promise<RunRecord>;
  /** Waits for the end of a run and acknowledges it. */
  ended(runId: string): Promise<RunRecord>;
  /** Plans, approves, waits for the end and acknowledges it. */
  recover(action: string, target: string, command?: string): Promise<RunRecord>;
  close(): Promise<void>;
}

/**
 * `databasePassword` is what the person at this desktop types when asked for one; without it nobody is there to be asked. `watch`: it reads all the
 * time, as the app does, and not only when asked.
 */
export function openConsole(sshConfigPath: string, databasePassword?: string, watch = false): Console {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-live-"));
  const core = createCore({
    userDataDirectory: directory,
    version: "0.0.0",
    electron: "none",
    shell: {
      keyStorage: noKeyStorage,
      chooseSavePath: (name) => Promise.resolve(join(directory, name)),
      chooseOpenPath: () => Promise.resolve(null),
      printPdf: null,
    },
    sshConfigPath,
    interactive: databasePassword !== undefined,
    watch,
    mayRecover: true,
  });
  const asked: UserPrompt[] = [];
  core.onEvent((name, payload) => {
    if (name !== "question:raised") return;
    const question = payload as UserPrompt;
    asked.push(question);
    const answer: PromptResponse =
      question.kind === "engine-password"
        ? { kind: "secret", secret: databasePassword ?? "", keep: false }
        : { kind: "refuse" };
    // After the core has finished raising it.
    setImmediate(() => void ask("question:answer", { questionId: question.questionId, answer }));
  });
  let clusterId = "";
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
    kept = { cluster, name };
    return { clusterId };
  }

  function cluster(): DiscoveredCluster {
    if (kept === null) throw new Error("no cluster is kept yet");
    return kept.cluster;
  }

  async function plan(action: string, target: string, command?: string): Promise<PlanResponse> {
    const planRequest = { clusterId, action, target, ...(command !== undefined && { command }) };
    return againAfterStandstill(() => ask("recovery:plan", planRequest));
  }

  /** On a busy machine this process stands still for seconds, and refuses; the app then reads anew by itself. */
  function againAfterStandstill<T>(asking: () => Promise<T>): Promise<T> {
    return asking().catch(async (error: unknown) => {
      if (!String(error).includes("recovery/tilt.stood-still")) throw error;
      await read();
      return asking();
    });
  }

  async function begin(action: string, target: string, command?: string): Promise<string> {
    return againAfterStandstill(async () => approve(await plan(action, target, command)));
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

  async function ended(runId: string): Promise<RunRecord> {
    for (;;) {
      const run = await runNow(runId);
      if (run.endedAt !== null) {
        if (run.needsAcknowledgement) await ask("recovery:acknowledge", { runId, note: "seen" });
        return run;
      }
      await pause(200);
    }
  }

  return {
    directory,
    asked,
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
      // Ever more seldom: what takes long takes longer while readings take the processor from it.
      for (let looks = 0, end = Date.now() + withinMs; ; await pause(Math.min(200 + 25 * looks++, 700))) {
        const assessment = await read();
        // What newly turns critical is a doubt until a second look confirms it, and a scenario asks for the verdict.
        if (!assessment.findings.some(isSeenOnce) && (await wanted(assessment))) return assessment;
        if (Date.now() > end) throw new Error(`not so within ${withinMs} ms; last:\n${told(assessment)}`);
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
    recover: async (action, target, command) => ended(await begin(action, target, command)),
    close: async () => {
      await core.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Takes back what a scenario did, the last first, and leaves the list empty; what fails keeps nothing else from being taken back. */
export async function mendAll(mends: (() => Promise<unknown>)[]): Promise<void> {
  const failures: unknown[] = [];
  for (const mend of mends.splice(0).reverse()) await mend().catch((error: unknown) => failures.push(error));
  if (failures.length > 0) throw new AggregateError(failures, failures.map(String).join("\n"));
}

/**
 * The codes of findings with their level, without those folded under another. A member that is not read since its host is not reached is
 * told all the same: which of both the desktop notices first is chance.
 */
export function verdict(assessment: Assessment): readonly string[] {
  return (
    assessment.findings
      .filter(({ explainedBy }) => explainedBy === null || explainedBy.startsWith("linux/"))
      // The lab's hosts share one machine with everything else that runs; what was slow once is said for a quarter of an hour.
      .filter(({ code }) => code !== "etcd/PeersSlow")
      .map(({ code, level }) => `${level} ${code}`)
      .sort()
  );
}

/** Whom a recovery could act on now. */
export function targetsOf({ recoveries }: Assessment, action: string): readonly string[] {
  const offer = recoveries.find((one) => one.action === action && one.objections.length === 0);
  return (offer?.targets ?? []).filter(({ objections }) => objections.length === 0).map(({ target }) => target);
}

/** What became of a run: its state, and where it stopped when it did not end well. */
export function outcome(run: RunRecord): unknown {
  if (run.state === "done") return "done";
  return {
    state: run.state,
    verdict: run.verdict,
    steps: run.steps.map(({ step, state, reason, output }) => ({ title: step.title, state, reason, output })),
  };
}

function told(assessment: Assessment): string {
  const roles = assessment.members.map(({ member, role }) => ({
    member,
    role: role.state === "known" ? role.value : role.reason,
  }));
  return JSON.stringify({ level: assessment.level, findings: assessment.findings, roles }, null, 1);
}
