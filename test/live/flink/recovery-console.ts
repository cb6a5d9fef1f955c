import { expect } from "vitest";
import type { RecoveryOptionValues, RunRecord } from "../../../contract/model/recovery";
import { formatMessage } from "../../../contract/i18n/format-message";
import type { Message } from "../../../contract/i18n/message";
import { catalogues } from "../../../main/catalogue";
import type { FlinkClient } from "../../../tools/lab/clusters/flink-job";
import { listAvailableTargets, summarizeRun, type LabConsole } from "../../../tools/lab/console";

export const translate = (message: Message): string => formatMessage(catalogues.en, "en", message);

/** Plans and runs Flink's recoveries with the requests that the window sends. Actions are named without their prefix. */
export function driveRecoveries(seat: () => { readonly app: LabConsole; readonly flink: FlinkClient }) {
  async function plan(name: string, target: string, options: RecoveryOptionValues = {}) {
    const { app } = seat();
    const action = `flink/${name}`;
    const { clusterId } = await app.until((now) => listAvailableTargets(now, action).includes(target), 150_000);
    return app.ask("recovery:plan", { clusterId, action, target, options });
  }
  async function run(name: string, target: string, options?: RecoveryOptionValues): Promise<RunRecord> {
    const { app } = seat();
    return app.ended(await app.approve(await plan(name, target, options)));
  }
  return {
    plan,
    run,
    recover: async (name: string, target: string, options?: RecoveryOptionValues): Promise<RunRecord> => {
      const ended = await run(name, target, options);
      expect(summarizeRun(ended)).toBe("done");
      return ended;
    },
    /** Returns the plan's risk level and the text of its warnings, or else the text of its refusal. */
    describePlan: async (name: string, target: string, options?: RecoveryOptionValues): Promise<string> => {
      const answer = await plan(name, target, options);
      return answer.state === "refused"
        ? answer.objections.map(translate).join(" ")
        : [answer.plan.risk, ...answer.plan.warnings.map(translate)].join(" ");
    },
    /** Returns the text with which the plan is refused. */
    readRefusal: async (name: string, target: string, options: RecoveryOptionValues = {}): Promise<string> => {
      const { app } = seat();
      const { clusterId } = await app.read();
      const answer = await app.ask("recovery:plan", { clusterId, action: `flink/${name}`, target, options });
      return answer.state === "refused" ? answer.objections.map(translate).join(" ") : "planned";
    },
    /** Rejects unless the counting job is restored during or after `disturb`, with all its state. */
    keepState: async <T>(disturb: (jobId: string) => Promise<T>): Promise<T> => {
      const { flink } = seat();
      const before = await flink.readCount();
      await flink.waitForCheckpoint();
      const result = await disturb(before.jobId);
      await flink.waitForRestoredCount(before);
      return result;
    },
    readRestoredPath: async (): Promise<string> => {
      const { flink } = seat();
      const { latest } = await flink.request<{ latest }>(`/jobs/${(await flink.readCount()).jobId}/checkpoints`);
      return latest.restored.external_path;
    },
    readParallelism: async (): Promise<number> => {
      const { flink } = seat();
      const { vertices } = await flink.request<{ vertices }>(`/jobs/${(await flink.readCount()).jobId}`);
      return vertices.at(-1).parallelism;
    },
  };
}

/** Returns the path of the savepoint that a run took, as the journal has it. */
export function getSavepointPath({ steps }: RunRecord): string {
  return String(steps.find(({ result }) => result?.facts.path !== undefined)?.result?.facts.path);
}
