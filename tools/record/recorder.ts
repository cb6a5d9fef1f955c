import { randomUUID } from "node:crypto";
import { homedir, userInfo } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import type { Cluster } from "../../contract/model/inventory";
import { systemClock } from "../../main/base/clock";
import type { AnyEngine } from "../../main/engines/api/engine";
import { getStoredProbeName, type Reading } from "../../main/remote/probe/probe";
import { pollClusterMembers } from "../../main/fleet/inventory/gather";
import { createProbeRunner, type ProbePurpose, type ProbeRunner } from "../../main/remote/probe/run-probes";
import { createServiceClient } from "../../main/remote/probe/wire/wire";
import { trustAllCertificates, createFakePasswords } from "../../test/support/wire-helpers";
import { hostKeyCheck } from "../../main/remote/ssh/host-keys/host-keys";
import type { SshConnectionPool } from "../../main/remote/ssh/access";
import { createSshConnectionPool } from "../../main/remote/ssh/pool";
import { resolveLogin } from "../../main/remote/ssh/config/resolve-login";
import { readSshConfig } from "../../main/remote/ssh/config/ssh-config";
import { listCaseNames, writeCase, type RecordedCase, type RecordedPoll } from "./case";

/**
 * Returns whether this run should record the case. `npm run record` requests either the named cases or all missing
 * ones.
 */
export function shouldRecordCase(engine: string, name: string): boolean {
  const wanted = process.env.EVENKEEL_RECORD ?? "";
  return wanted === "missing" ? !listCaseNames(engine).includes(name) : wanted.split(",").includes(name);
}

export interface RecordOptions extends Pick<RecordedCase, "what" | "version" | "origin"> {
  /** Polls twice, so that rates can be computed. */
  readonly withPrevious?: boolean;
  /** `recovery` also records the probes that only recoveries run. */
  readonly purpose?: ProbePurpose;
  /** Runs between the two polls. The default is a two-second pause. */
  readonly betweenLooks?: () => Promise<void>;
}

export interface Recorder {
  /** Polls the cluster and writes the case `<engine>/<name>`. */
  record(
    engine: AnyEngine,
    cluster: Pick<Cluster, "nodes" | "members">,
    name: string,
    options: RecordOptions,
  ): Promise<void>;
}

/**
 * Creates a recorder that captures a real cluster's responses with the same access layer and probes as the app. Each
 * recording opens its own connections.
 */
export function openRecorder(sshConfigPath: string, databasePassword: string | null = null): Recorder {
  return {
    record: async (engine, cluster, name, { withPrevious, betweenLooks, ...about }) => {
      const eyes = openProbeClient(sshConfigPath, databasePassword);
      try {
        const first = await pollCluster(eyes, engine, cluster, about);
        if (withPrevious !== true) return writeCase(engine.id, name, first);
        await (betweenLooks?.() ?? pause(2_000));
        writeCase(engine.id, name, await pollCluster(eyes, engine, cluster, about), first);
      } finally {
        await eyes.close();
      }
    },
  };
}

export interface ProbeClient {
  readonly access: SshConnectionPool;
  readonly take: ProbeRunner;
  close(): Promise<void>;
}

export function openProbeClient(sshConfigPath: string, databasePassword: string | null): ProbeClient {
  const clock = systemClock;
  const desktop = { homeDirectory: homedir(), user: userInfo().username, environment: process.env };
  const access = createSshConnectionPool({
    clock,
    random: Math.random,
    newNonce: randomUUID,
    prompter: { ask: () => Promise.resolve({ kind: "refuse" }) },
    hostKeys: hostKeyCheck,
    resolve: async (login) => resolveLogin(await readSshConfig(sshConfigPath, desktop), login),
  });
  const wire = createServiceClient(
    createFakePasswords(() => databasePassword),
    trustAllCertificates,
  );
  return {
    access,
    take: createProbeRunner({ clock, wire, maxStoredRawBytes: Number.MAX_SAFE_INTEGER }),
    close: async () => {
      wire.close();
      await access.close();
    },
  };
}

async function pollCluster(
  { access, take }: ProbeClient,
  engine: AnyEngine,
  { nodes, members }: Pick<Cluster, "nodes" | "members">,
  { purpose, ...about }: Omit<RecordOptions, "withPrevious" | "betweenLooks">,
): Promise<RecordedPoll> {
  for (const { node, login } of nodes) access.know(node, login);
  return engine.open(async (opened) => {
    const { members: seen, taken } = await pollClusterMembers({ access, take }, opened, members, null, purpose);
    const raws = new Map<string, string>();
    const recorded: RecordedCase = {
      engine: engine.id,
      ...about,
      recordedAt: new Date().toISOString(),
      members: seen.map(({ memberConfig, reachability, readings }) => {
        const probes = Object.entries(readings as Readonly<Record<string, Reading<unknown>>>).map(([name, reading]) => {
          const probe = getStoredProbeName(name);
          const { id, takenAt, tookMs, rawBytes } = reading.evidence;
          const answered = reading.kind !== "failed" || rawBytes > 0;
          if (answered) raws.set(`${memberConfig.member} ${probe}`, taken.get(id)?.raw ?? "");
          return [probe, { takenAt, tookMs, ...(!answered && { reason: reading.reason }) }] as const;
        });
        const member = members.find((one) => one.member === memberConfig.member);
        if (member === undefined) throw new Error(`there is no member ${memberConfig.member}`);
        return { member, reachability, probes: Object.fromEntries(probes) };
      }),
    };
    return { recorded, responses: raws };
  });
}
