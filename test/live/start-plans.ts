import { expect } from "vitest";
import { summarizeRun, type LabConsole } from "../../tools/lab/console";
import type { Lab } from "../../tools/lab/start-lab";

/** Helpers for tests that change a server's files and then plan its start with `action`. */
export function createStartHelpers(lab: Lab, console: LabConsole, action: string) {
  /** Returns "refused" or the risk, followed by the codes of the blockers or of the safety rules' warnings. */
  const judge = async (member: string): Promise<string> => {
    const answer = await console.plan(action, member);
    if (answer.state === "refused") return ["refused", ...answer.objections.map(({ code }) => code)].join(" ");
    const warnings = answer.plan.warnings.map(({ code }) => code).filter((code) => code.startsWith("safety/"));
    return [answer.plan.risk, ...warnings].join(" ");
  };
  return {
    judge,
    runOn: (hosts: readonly string[], script: string) => Promise.all(hosts.map((host) => lab.run(host, script))),
    start: async (member: string) => expect(summarizeRun(await console.recover(action, member))).toBe("done"),
    /** Applies each sed script to the file in turn, and expects a refusal with the code beside it. */
    expectRefusedEdits: async (member: string, file: string, edits: Readonly<Record<string, string>>) => {
      for (const [edit, code] of Object.entries(edits)) {
        await lab.run(member, `cp -p ${file} /root/unedited; sed '${edit}' /root/unedited >${file}`);
        expect.soft(await judge(member), edit).toMatch(new RegExp(`^refused .*${code}`));
        await lab.run(member, `cp -p /root/unedited ${file}`);
      }
    },
  };
}
