import { expect } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import type { DiscoveredCluster } from "../../../contract/model/inventory";
import { patroni } from "../../../main/engines/postgresql/patroni";
import { shouldRecordCase, openRecorder } from "../../../tools/record/recorder";
import { startLab, type Lab } from "../../../tools/lab/start-lab";
import { shareCluster } from "../between-scenarios";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  summarizeFindings,
  type LabConsole,
  listAvailableTargets,
} from "../../../tools/lab/console";

export const all = ["t1", "t2", "t3"];

export let lab: Lab;
export let console: LabConsole;
export const cleanUps: (() => Promise<unknown>)[] = [];

export const isHealthy = (seen: Assessment): boolean => listEngineFindings(seen).length === 0;
/**
 * Lists the findings, except host findings and the finding about frequent leader changes, which these tests cause.
 */
export const listEngineFindings = (seen: Assessment): readonly string[] =>
  summarizeFindings(seen).filter((one) => one.includes(" patroni/") && !one.endsWith("/LeaderChanging"));
export const inRole = (seen: Assessment, role: string): readonly string[] =>
  seen.members
    .filter((one) => one.role.state === "known" && one.role.value === `patroni/role.${role}`)
    .map(({ member }) => member);
export const leader = (seen: Assessment): string => inRole(seen, "leader")[0] ?? "";
export const others = (name: string): string[] => all.filter((one) => one !== name);
export const has =
  (code: string) =>
  (seen: Assessment): boolean =>
    listEngineFindings(seen).some((one) => one.endsWith(` patroni/${code}`));
export const getFindingParams = (seen: Assessment, code: string): Assessment["findings"][number]["facts"] | undefined =>
  seen.findings.find((one) => one.code === `patroni/${code}`)?.facts;
export const waitForHealthyLeader = async (): Promise<string> =>
  leader(await console.until((seen) => isHealthy(seen) && leader(seen) !== "", 90_000));
/** Matches an assessment with exactly these findings. */
export const hasOnly =
  (...reported: readonly string[]) =>
  (seen: Assessment): boolean =>
    listEngineFindings(seen).join() === reported.join();
/**
 * Retries, because Patroni rejects requests while it starts or connects to its store. Sending a setting twice is
 * harmless.
 */
export const patch = (host: string, settings: Readonly<Record<string, unknown>>): Promise<string> =>
  lab.run(
    host,
    `curl -sf -m 10 --retry 20 --retry-delay 1 --retry-all-errors -X PATCH -d '${JSON.stringify(settings)}' 127.0.0.1:8008/config`,
  );
export const sql = (host: string, statement: string): Promise<string> =>
  lab.run(host, `cd / && runuser -u postgres -- psql -qAtX -c "${statement}"`);

export async function recordCase(
  name: string,
  what: string,
  {
    cluster = console.cluster(),
    databasePassword = null,
    betweenLooks,
  }: {
    readonly cluster?: DiscoveredCluster;
    readonly databasePassword?: string | null;
    readonly betweenLooks?: () => Promise<void>;
  } = {},
): Promise<void> {
  if (!shouldRecordCase("patroni", name)) return;
  await openRecorder(lab.sshConfigPath, databasePassword).record(patroni, cluster, name, {
    what,
    version: "Patroni 3.0.2, PostgreSQL 15",
    origin: "three Debian 12 hosts of the lab",
    withPrevious: name === "healthy" || databasePassword !== null || betweenLooks !== undefined,
    ...(betweenLooks !== undefined && { betweenLooks }),
  });
}

/** Queries the server directly. */
export const isPromoted = (host: string): Promise<boolean> =>
  lab
    .attempt(host, "curl -s -m 5 -o /dev/null -w '%{http_code}' 127.0.0.1:8008/primary")
    .then(({ stdout }) => stdout === "200");

export const warned = async (action: string, target: string): Promise<readonly string[]> => {
  const answer = await console.plan(action, target);
  return answer.state === "planned" ? answer.plan.warnings.map(({ code }) => code) : [JSON.stringify(answer)];
};
export const targetsOf = (seen: Assessment, action: string): readonly string[] =>
  (seen.recoveries.find((one) => one.action === action)?.targets ?? [])
    .filter(({ objections }) => objections.length === 0)
    .map(({ target }) => target);

/**
 * Repairs the old leader if its diverged WAL keeps it from following or starting. Patroni 3.0 does not always fix
 * this automatically.
 */
export async function repairOldLeader(old: string): Promise<void> {
  const stuckOnes = ["degraded patroni/TimelineBehind", "degraded patroni/ServerNotRunning"];
  // A server that is starting or rewinding looks the same for a while, so it counts as stuck only if the state
  // persists.
  let stuckSince: number | null = null;
  const later = await console.until((now) => {
    stuckSince = stuckOnes.includes(listEngineFindings(now).join()) ? (stuckSince ?? Date.now()) : null;
    return isHealthy(now) || (stuckSince !== null && Date.now() - stuckSince > 15_000);
  }, 90_000);
  if (isHealthy(later)) return;
  const stuck = has("TimelineBehind")(later) ? "TimelineBehind" : "ServerNotRunning";
  await recordCase(
    stuck === "TimelineBehind" ? "replica-stuck" : "server-not-running",
    "The old leader, which had written alone, was started again and does not follow.",
  );
  await console.until((now) => listAvailableTargets(now, "patroni/reinitialize").includes(old));
  expect(summarizeRun(await console.recover("patroni/reinitialize", old))).toBe("done");
}
export const takesWrites = "cd / && runuser -u postgres -- psql -qAtXc 'select txid_current()'";

/** Starts the cluster that the scenarios share, and repairs it after each. */
export function useCluster(login: "root" | "admin" = "root"): void {
  shareCluster({
    start: async () => {
      lab = await startLab("patroni");
      console = openLabConsole(login === "root" ? lab.sshConfigPath : lab.adminSshConfigPath);
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(isHealthy, 120_000);
    },
  });
}
