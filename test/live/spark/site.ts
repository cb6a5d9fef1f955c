import { afterAll, beforeAll, expect } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { spark } from "../../../main/engines/spark";
import { listAvailableTargets, openLabConsole, summarizeRun, type LabConsole } from "../../../tools/lab/console";
import { startLab, type Lab } from "../../../tools/lab/start-lab";
import { createCaseRecorder } from "../record-case";

/** Leaves out the findings about the hosts, which share a busy machine. */
export const listSparkFindings = ({ findings }: Assessment): readonly string[] =>
  findings.map(({ code }) => code.replace("spark/", "")).filter((code) => !/^(linux|assess)\//.test(code));

/** Starts a lab cluster for the enclosing suite. */
export function useSparkSite(recipe: string, version: string) {
  const site = {
    lab: undefined as unknown as Lab,
    console: undefined as unknown as LabConsole,
    run: (host: string, script: string) => site.lab.run(host, script),
    record: createCaseRecorder(spark, version, () => site),
    waitUntilHealthy: () => site.console.until((seen) => listSparkFindings(seen).length === 0),
    /** Returns the finding's facts. */
    waitForFinding: async (name: string) => {
      const { findings } = await site.console.until((seen) => listSparkFindings(seen).includes(name), 120_000);
      return findings.find(({ code }) => code.endsWith(name)).facts;
    },
    waitForFailedRun: async (search: string) => {
      const findRun = async () => {
        const { clusterId } = await site.console.read();
        const { jobs } = await site.console.ask("jobs:read", { clusterId, search });
        return jobs.flatMap(({ runs }) => runs).find(({ outcome }) => outcome === "failed");
      };
      await expect.poll(findRun, { timeout: 120_000, interval: 2_000 }).toBeDefined();
      return findRun();
    },
    findTarget: async (action: string, prefix = ""): Promise<string> => {
      const find = (seen: Assessment) =>
        listAvailableTargets(seen, `spark/${action}`).find((one) => one.startsWith(prefix));
      return find(await site.console.until((seen) => find(seen) !== undefined));
    },
    recover: async (action: string, target: string, risk = "R2") => {
      const answer = await site.console.plan(`spark/${action}`, target);
      expect(answer.state === "planned" ? answer.plan.risk : answer.objections).toBe(risk);
      expect(summarizeRun(await site.console.ended(await site.console.approve(answer)))).toBe("done");
    },
    kill: async (name: string) =>
      site.recover("kill-application", await site.findTarget("kill-application", name), "R3"),
    expectRefusal: async (action: string, target: string, code: string) => {
      const answer = await site.console.plan(`spark/${action}`, target);
      expect(answer.state === "refused" ? answer.objections.map((one) => one.code) : []).toContain(code);
    },
    rediscover: async (host: string) => {
      await site.console.close();
      site.console = openLabConsole(site.lab.sshConfigPath);
      return site.console.findAndKeep(host, "spark");
    },
  };
  beforeAll(async () => {
    site.lab = await startLab(recipe);
    site.console = openLabConsole(site.lab.sshConfigPath);
  }, 600_000);
  afterAll(async () => {
    await site.console?.close();
    await site.lab?.stop();
  });
  return site;
}
