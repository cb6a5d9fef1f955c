import type { Assessment } from "../../../contract/model/assessment";
import type { RunRecord } from "../../../contract/model/recovery";
import { postgresql } from "../../../main/engines/postgresql/replication";
import { shouldRecordCase, openRecorder } from "../../../tools/record/recorder";
import { startLab, type Lab } from "../../../tools/lab/start-lab";
import { shareCluster } from "../between-scenarios";
import { runAllCleanups, openLabConsole, summarizeFindings, type LabConsole } from "../../../tools/lab/console";

export const all = ["p1", "p2", "p3"];
export const unit = "postgresql@15-main";
export const password = "of the lab";
export const data = "/var/lib/postgresql/15/main";

export let lab: Lab;
export let console: LabConsole;
export const cleanUps: (() => Promise<unknown>)[] = [];

/** Lists the findings, except host findings. */
export const listEngineFindings = (seen: Assessment): readonly string[] =>
  summarizeFindings(seen).filter((one) => one.includes(" postgresql/"));
/** Lists the unreadable members, including those whose finding is grouped under a finding about their host. */
export const listUnreadable = (seen: Assessment): readonly string[] =>
  seen.findings.filter(({ code }) => code === "postgresql/ServerNotRead").map(({ code, level }) => `${level} ${code}`);
export const isHealthy = (seen: Assessment): boolean => listEngineFindings(seen).length === 0 && primary(seen) !== "";
export const inRole = (seen: Assessment, role: string): readonly string[] =>
  seen.members
    .filter((one) => one.role.state === "known" && one.role.value === `postgresql/role.${role}`)
    .map(({ member }) => member);
export const primary = (seen: Assessment): string => inRole(seen, "primary")[0] ?? "";
export const others = (name: string): string[] => all.filter((one) => one !== name);
export const has =
  (code: string) =>
  (seen: Assessment): boolean =>
    summarizeFindings(seen).some((one) => one.endsWith(` ${code}`));
export const waitForHealthyPrimary = async (): Promise<string> => primary(await console.until(isHealthy));
export const sql = (host: string, statement: string): Promise<string> =>
  lab.run(host, `cd / && runuser -u postgres -- psql -qAtX -c "${statement}"`);
/** Lists the failover candidates after every server has been read, because an unread server might be a primary. */
export const listCandidates = async (): Promise<readonly string[]> =>
  offered(await console.until((seen) => offered(seen, "failover").length > 0), "failover");
export const offered = (seen: Assessment, action: string): readonly string[] =>
  seen.recoveries
    .filter((one) => one.action === `postgresql/${action}` && one.objections.length === 0)
    .flatMap(({ targets }) => targets.filter(({ objections }) => objections.length === 0))
    .map(({ target }) => target);

export const stepsOf = ({ steps }: RunRecord): readonly string[] =>
  steps.map(({ step }) => step.title.code.replace("postgresql/step.", ""));

export async function recordCase(name: string, what: string, betweenPolls?: () => Promise<unknown>): Promise<void> {
  if (!shouldRecordCase("postgresql", name)) return;
  await openRecorder(lab.sshConfigPath, password).record(postgresql, console.cluster(), name, {
    what,
    version: "PostgreSQL 15",
    origin: "three Debian 12 hosts of the lab",
    ...(betweenPolls !== undefined && {
      withPrevious: true,
      betweenLooks: async () => void (await betweenPolls()),
    }),
  });
}

/** Writes more WAL than `member` retains for an inactive slot. */
export async function overflowSlot(first: string, member: string): Promise<void> {
  await sql(first, "create table filler as select 1 as one");
  for (let count = 0; count < 10; count += 1) {
    await sql(first, "insert into filler values (2)");
    await sql(first, "select pg_switch_wal()");
  }
  await sql(first, "drop table filler");
  await sql(first, "checkpoint");
  if (member === first) return;
  const upTo = (await sql(first, "select pg_current_wal_lsn()")).trim();
  await waitForReplay(member, upTo);
  await sql(member, "checkpoint");
}

/** Waits until a standby has replayed up to the given WAL position. */
export const waitForReplay = (standby: string, upTo: string): Promise<string> =>
  lab.run(
    standby,
    `until [ "$(cd / && runuser -u postgres -- psql -qAtXc "select pg_last_wal_replay_lsn() >= '${upTo}'")" = t ]; do sleep 0.1; done`,
  );

/** Lists the primaries by querying each server directly, without Evenkeel. */
export const queryPrimaries = async (): Promise<readonly string[]> => {
  const reported = await Promise.all(
    all.map((one) =>
      lab.attempt(one, `cd / && timeout 20 runuser -u postgres -- psql -qAtXc 'select pg_is_in_recovery()'`),
    ),
  );
  return all.filter((_, at) => reported[at]?.stdout.trim() === "f");
};

/** Starts the cluster that the scenarios share, and repairs it after each. */
export function useCluster(): void {
  shareCluster({
    start: async () => {
      lab = await startLab("postgresql");
      // Both sides notice a broken link only after a timeout, so the timeouts are set below the default of one minute.
      await sql("p1", `alter role postgres password '${password}'`);
      for (const host of all) {
        await sql(host, "alter system set wal_receiver_timeout = '5s'");
        await sql(host, "alter system set wal_sender_timeout = '5s'");
        await sql(host, "select pg_reload_conf()");
        await lab.run(host, `echo '*:*:*:postgres:${password}' >> /var/lib/postgresql/.pgpass`);
      }
      console = openLabConsole(lab.sshConfigPath, password);
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(isHealthy, 180_000);
    },
  });
}
