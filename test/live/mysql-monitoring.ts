import { setTimeout as pause } from "node:timers/promises";
import type { Assessment } from "../../contract/model/assessment";
import { mysql } from "../../main/engines/mysql";
import { buildMysqlCommand } from "../../tools/lab/clusters/mysql-host";
import { openLabConsole, runAllCleanups, summarizeFindings, type LabConsole } from "../../tools/lab/console";
import { startLab, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import { createCaseRecorder } from "./record-case";

export const isHealthy = (seen: Assessment) => summarizeFindings(seen).length === 0;

export function listRoles({ members }: Assessment) {
  return members.map(({ role }) =>
    role.state === "known" ? String(role.value).replace("mysql/role.", "") : role.state,
  );
}

/** Returns each member's value of a metric, or the state of the metric if it has no value. */
export function listFigures({ members }: Assessment, name: string) {
  return members
    .map(({ figures }) => figures.find((one) => one.name === `mysql/figure.${name}`)!.figure)
    .map((figure) => (figure.state === "known" ? figure.value : figure.state));
}

export function findFacts({ findings }: Assessment, name: string) {
  return findings.find(({ code }) => code.endsWith(`/${name}`))?.facts;
}

/** Starts a lab cluster that the scenarios of a suite share. With `seed`, the cluster is discovered from that host at once. */
export function shareMysqlCluster(recipe: string, version: string, seed?: string) {
  const seat = {} as { lab: Lab; console: LabConsole };
  const cleanUps: (() => Promise<unknown>)[] = [];
  let sessionCount = 0;
  shareCluster({
    start: async () => {
      seat.lab = await startLab(recipe);
      seat.console = openLabConsole(seat.lab.sshConfigPath);
      if (seed !== undefined) await seat.console.findAndKeep(seed, "mysql");
      return { ...seat };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (seat.console.hasCluster()) await seat.console.until(isHealthy, 60_000);
    },
  });
  const sql = (host: string, statements: string) => seat.lab.run(host, buildMysqlCommand(statements));
  const record = createCaseRecorder(mysql, version, () => seat, "recovery");
  return {
    seat,
    cleanUps,
    sql,
    /** Records two polls, because many findings need the previous one. */
    recordCase: (name: string, what: string, between: () => Promise<unknown> = () => pause(1_000)) =>
      record(name, what, async () => void (await between())),
    /** Runs statements now, and `undo` after the scenario. */
    change: async (host: string, statements: string, undo: string) => {
      await sql(host, statements);
      cleanUps.push(() => sql(host, undo));
    },
    /** Runs statements in a session that may block. The client is stopped after the scenario. */
    startSession: async (host: string, statements: string) => {
      const unit = `session-${(sessionCount += 1)}`;
      await seat.lab.run(host, `systemd-run --quiet --collect --unit ${unit} ${buildMysqlCommand(statements)}`);
      cleanUps.push(() => seat.lab.attempt(host, `systemctl stop ${unit}`));
    },
    /** Waits until exactly these findings stand on their own, such as `degraded ServerStopped`. */
    waitForOnly: (...findings: string[]) =>
      seat.console.until(
        (seen) => summarizeFindings(seen).join().replaceAll(/\w+\//g, "") === findings.toSorted().join(),
        40_000,
      ),
    waitFor: (finding: string) =>
      seat.console.until((seen) => summarizeFindings(seen).includes(finding.replace(" ", " mysql/")), 40_000),
  };
}
