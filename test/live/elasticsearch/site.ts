import { afterAll, beforeAll, expect } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import type { Assessment } from "../../../contract/model/assessment";
import { catalogues } from "../../../main/catalogue";
import { elasticsearch } from "../../../main/engines/elasticsearch";
import { searchLogin } from "../../../tools/lab/clusters/elasticsearch";
import { openLabConsole, summarizeRun, type LabConsole } from "../../../tools/lab/console";
import { startLab, type Lab } from "../../../tools/lab/start-lab";
import { createCaseRecorder } from "../record-case";
import { callNode, startWritingClient } from "./client";

/** Leaves out the findings about the hosts, which share a busy machine. */
const listFindings = ({ findings }: Pick<Assessment, "findings">) =>
  findings.filter(({ code }) => !/^(linux|assess)\//.test(code));

function showFindings(seen: Pick<Assessment, "findings">): void {
  const format = (message) => (message ? formatMessage(catalogues.en, "en", message) : "");
  for (const { level, code, facts, reason, diagnosis } of listFindings(seen)) {
    const causes = (diagnosis?.causes ?? []).map(
      ({ message, repair }) => `\n    ${format(message)} / ${format(repair)}`,
    );
    console.info(`  [${level}] ${format({ code, facts })} ${format(reason)}${causes.join("")}`);
  }
}

/** Starts a lab cluster with a writing client for the enclosing suite. */
export function useSearchSite(recipe: string, version: string) {
  const site = {
    lab: undefined as unknown as Lab,
    console: undefined as unknown as LabConsole,
    client: undefined as unknown as Awaited<ReturnType<typeof startWritingClient>>,
    record: createCaseRecorder(elasticsearch, version, () => site, "cycle", searchLogin.password),
    /** Sends a request that must succeed to the first host, or to `host`. */
    api: async (method: string, path: string, body?: object, host = site.lab.hosts[0].name) => {
      const answer = await callNode(site.lab, host, method, path, body);
      expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300);
      return answer.body;
    },
    set: (persistent: object) => site.api("PUT", "_cluster/settings", { persistent }),
    findMaster: async (): Promise<string> => (await site.api("GET", "_cat/master?format=json"))[0].node,
    waitUntilHealthy: () => site.console.until((seen) => listFindings(seen).length === 0, 180_000),
    /** Waits for the finding and its investigation, and returns its facts with the codes of its causes. */
    waitForFinding: async (name: string) => {
      const isWanted = ({ code }) => code === `elasticsearch/${name}`;
      const { clusterId } = await site.console.until(({ findings }) => findings.some(isWanted), 150_000);
      const findings = await site.console.ask("findings:investigate", { clusterId, maxAgeMs: 0 });
      if (process.env.EVENKEEL_SHOW_CAUSES) showFindings({ findings });
      const { facts, level, diagnosis } = findings.find(isWanted);
      return { ...facts, level, causes: diagnosis?.causes.map(({ message }) => message.code.replace(/^.*\//, "")) };
    },
    recover: async (action: string, target: string, risk: string) => {
      const answer = await site.console.plan(`elasticsearch/${action}`, target);
      expect(answer.state === "planned" ? answer.plan.risk : answer.objections).toBe(risk);
      expect(summarizeRun(await site.console.ended(await site.console.approve(answer)))).toBe("done");
    },
    expectRefusal: async (action: string, target: string, code: string) => {
      const answer = await site.console.plan(`elasticsearch/${action}`, target);
      expect.soft(answer.state === "refused" ? answer.objections.map((one) => one.code) : []).toContain(code);
    },
    expectNothingLost: async () => expect(await site.client.trackWrites()()).toEqual([]),
  };
  beforeAll(async () => {
    site.lab = await startLab(recipe);
    site.client = await startWritingClient(site.lab);
    site.console = openLabConsole(site.lab.sshConfigPath, searchLogin.password);
  }, 600_000);
  afterAll(async () => {
    await site.client?.stop();
    await site.console?.close();
    await site.lab?.stop();
  }, 120_000);
  return site;
}
