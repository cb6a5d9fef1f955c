import { EventEmitter, once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Assessment } from "../../../contract/model/assessment";
import type { RequestOutput, RequestName, RequestInput } from "../../../contract/ipc/channels";
import type { Cluster } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import { createCore } from "../../../main/app/core/core";
import { unavailableKeyStorage } from "../../../main/base/store/secrets";
import "../../../tools/setup/all-engines";

/** The complete core without a window, for tests. It exposes every UI request and helpers for common workflows. */
export interface TestCore {
  readonly directory: string;
  /** The path where reports are saved. */
  readonly reportPath: string;
  /** Sends a request and throws if the core refuses it. */
  ask<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>>;
  /** Discovers the cluster of this engine from one host, saves it under `name` and returns it. */
  add(host: string, engine: string, name: string): Promise<Cluster>;
  /** Polls the cluster immediately and returns its assessment. */
  read(clusterId: string): Promise<Assessment>;
  /** Plans a recovery, approves it as an operator would, and waits for the run to finish. */
  recover(clusterId: string, action: string, target: string): Promise<RunRecord>;
  close(): Promise<void>;
}

export function openTestCore(sshConfigPath: string, { watch = false } = {}): TestCore {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-core-"));
  const reportPath = join(directory, "report.html");
  const core = createCore({
    userDataDirectory: directory,
    version: "0.0.0",
    electron: "none",
    shell: {
      keyStorage: unavailableKeyStorage,
      chooseSavePath: () => Promise.resolve(reportPath),
      chooseOpenPath: () => Promise.resolve(null),
      printPdf: null,
    },
    sshConfigPath,
    interactive: false,
    watch,
    mayRecover: true,
  });
  const events = new EventEmitter();
  core.onEvent((name) => void events.emit(name));

  async function ask<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>> {
    const reply = await core.handle(name, argument);
    if (!reply.ok) throw new Error(`${name}: ${reply.kind} ${JSON.stringify(reply.sentence)}`);
    return reply.value;
  }

  return {
    directory,
    reportPath,
    ask,
    add: async (host, engine, name) => {
      const found = await ask("discovery:start", { discoveryId: name, login: { host } });
      const cluster = found.clusters.find((one) => one.engine === engine);
      if (cluster === undefined) throw new Error(`no ${engine} was found: ${JSON.stringify(found.problems)}`);
      const { clusterId } = await ask("discovery:keep", { name, cluster });
      const { nodes, members } = cluster;
      return { clusterId, name, engine, nodes, members, addedAt: 0 };
    },
    read: async (clusterId) => {
      await ask("cluster:refresh", { clusterId });
      const assessment = await ask("cluster:read", { clusterId });
      if (assessment === null) throw new Error("nothing was read");
      return assessment;
    },
    recover: async (clusterId, action, target) => {
      const answer = await ask("recovery:plan", { clusterId, action, target });
      if (answer.state === "refused") throw new Error(JSON.stringify(answer.objections));
      const { planId, fingerprint, confirmation } = answer.plan;
      const typed = confirmation.kind === "type" ? confirmation.text : "";
      const started = await ask("recovery:approve", { planId, fingerprint, typed, reason: "a test" });
      for (;;) {
        const changed = once(events, "run:changed");
        const run = (await ask("recovery:runs", { clusterId })).find(({ runId }) => runId === started.runId);
        if (run !== undefined && run.endedAt !== null) return run;
        await changed;
      }
    },
    close: async () => {
      await core.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
