// Steps that the installation scenarios of etcd and ZooKeeper share.
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import { summarizeFindings, type LabConsole } from "../../../tools/lab/console";

/**
 * Waits until the engine has no findings. Host and performance findings are ignored because the lab's hosts share one
 * machine.
 */
export function waitUntilHealthy(app: LabConsole) {
  return app.until(
    (now) => summarizeFindings(now).every((line) => /linux\/|Slow|Latency|LeaderChanges/.test(line)),
    120_000,
  );
}

export function waitUntilStopped(app: LabConsole, code: string) {
  return app.until(({ findings }) => findings.some((finding) => finding.code === code));
}

export async function findLeader(app: LabConsole): Promise<string> {
  const leads = ({ role }) => role.state === "known" && /leader$/.test(role.value);
  const { members } = await app.until((now) => now.members.some(leads));
  return members.filter(leads)[0].member;
}

/** Returns the English text of a plan's blockers. Throws if the plan is not refused. */
export async function getRefusalText(app: LabConsole, action: string, target: string): Promise<string> {
  const answer = await app.plan(action, target);
  if (answer.state !== "refused") throw new Error(`${action} on ${target} was not refused`);
  return answer.objections.map((objection) => formatMessage(catalogues.en, "en", objection)).join("\n");
}
