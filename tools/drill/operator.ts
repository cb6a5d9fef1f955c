// What an operator does with Evenkeel, in every kind of drill.
import { listRootCauseFindings } from "../../contract/logic/findings";
import { findStartCheckOffer } from "../../contract/logic/start-check";
import { listSuggestedActions } from "../../contract/logic/suggested-actions";
import type { Assessment } from "../../contract/model/assessment";
import { autoRecoveryKinds } from "../../contract/model/automatic";
import { summarizeFindings, summarizeRun, type LabConsole } from "../lab/console";
import type { DrillTarget } from "./drill-target";
import { foreignChannel } from "./targets/mysql";

export interface Advice {
  readonly action: string;
  readonly target: string;
}

/** Discovers and saves the lab's cluster. On an overloaded machine discovery can miss members, so it is tried again. */
export async function addCluster(
  evenkeel: LabConsole,
  { hosts, engine, requiredEngine }: Pick<DrillTarget, "hosts" | "engine" | "requiredEngine">,
): Promise<string> {
  if (requiredEngine !== undefined) await evenkeel.findAndKeep(hosts[0], requiredEngine);
  for (let tries = 1; ; tries += 1) {
    const { clusters, problems } = await evenkeel.discover(hosts[0]);
    const found = clusters.find((one) => one.engine === engine);
    if (found?.nodes.length === hosts.length) return (await evenkeel.keep(found, "drill")).clusterId;
    if (tries === 3) throw new Error(`not all hosts were found: ${JSON.stringify(problems)}`);
  }
}

/** `which` is one of `automaticChoices`. */
export async function allowAutomaticRecoveries(
  evenkeel: LabConsole,
  clusterId: string,
  which: string,
  noticeSeconds: number,
): Promise<void> {
  if (which === "off") return;
  await evenkeel.ask("automatic:set-notice", { clusterId, seconds: noticeSeconds });
  const kinds = autoRecoveryKinds.filter((kind) => kind !== "start" || which === "all");
  for (const kind of kinds) await evenkeel.ask("automatic:allow", { clusterId, kind, mode: "on" });
}

/** Installs the start check, as `add` does by default. Returns false if the engine has none. */
export async function installStartCheck(evenkeel: LabConsole): Promise<boolean> {
  const offer = findStartCheckOffer(await evenkeel.until((seen) => listProblems(seen).length === 0));
  if (offer === null) return false;
  const run = await evenkeel.recover(offer.action, offer.target);
  if (run.state !== "done") throw new Error(`the start check was not installed: ${JSON.stringify(summarizeRun(run))}`);
  return true;
}

export async function installCanary(evenkeel: LabConsole, clusterId: string): Promise<void> {
  await evenkeel.until((seen) => listProblems(seen).length === 0);
  const planned = await evenkeel.ask("client-check:plan-canary", { clusterId, isInstalling: true });
  if (planned.state === "refused") throw new Error(`the canary was refused: ${JSON.stringify(planned.objections)}`);
  const { planId, fingerprint } = planned.plan;
  const { runId } = await evenkeel.ask("recovery:approve", { planId, fingerprint, typed: "", reason: "drill" });
  const seen = await evenkeel.until(({ clientCheck }) => clientCheck?.canary?.state === "writing").catch(() => null);
  if (seen !== null) return;
  const run = (await evenkeel.ask("recovery:runs", { clusterId })).find((one) => one.runId === runId);
  throw new Error(`the canary was not installed: ${JSON.stringify(run && summarizeRun(run))}`);
}

const isOfThisCluster = ({ subject }: Assessment["findings"][number]): boolean =>
  subject.kind !== "object" || !subject.object.endsWith(foreignChannel);

/**
 * Lists the cluster's problems. Disk findings are ignored, because disks are polled only once a minute and the next
 * round need not wait for that. `FailoverOff` only reports a setting that a round has drawn.
 */
export function listProblems(seen: Assessment): readonly string[] {
  return summarizeFindings({ ...seen, findings: seen.findings.filter(isOfThisCluster) }).filter(
    (one) => !/^watch |linux\/Disk|redis-cluster\/FailoverOff/.test(one),
  );
}

/** Lists the actions that the overview page suggests for findings of at least this age, first button first. */
export function listAdvice({ findings, recoveries }: Assessment, minAgeMs: number): readonly Advice[] {
  return listRootCauseFindings(findings)
    .filter(isOfThisCluster)
    .filter(({ level, firstSeenAt }) => level !== "watch" && Date.now() - firstSeenAt >= minAgeMs)
    .flatMap((finding) => listSuggestedActions(finding, findings, recoveries))
    .flatMap(({ action, target, objections }) =>
      objections.length > 0 || target === null ? [] : [{ action, target }],
    );
}
