import type { Assessment } from "../../../contract/model/assessment";
import { hdfs } from "../../../main/engines/hdfs";
import { startLab, type Lab } from "../../../tools/lab/start-lab";
import { shareCluster } from "../between-scenarios";
import { runAllCleanups, openLabConsole, summarizeFindings, type LabConsole } from "../../../tools/lab/console";
import { createCaseRecorder } from "../record-case";

export let lab: Lab;
export let console: LabConsole;
export const cleanUps: (() => Promise<unknown>)[] = [];

export const isHealthy = (seen: Assessment): boolean => summarizeFindings(seen).length === 0;
export const has =
  (reported: string) =>
  (seen: Assessment): boolean =>
    summarizeFindings(seen).includes(reported);
/**
 * Matches an assessment with exactly these findings, so a transient finding on a busy machine causes another poll.
 */
export const hasOnly =
  (...reported: readonly string[]) =>
  (seen: Assessment): boolean =>
    summarizeFindings(seen).join() === reported.join();
export const listMembersInRole = (seen: Assessment, wanted: string): readonly string[] =>
  seen.members.flatMap(({ member, role }) =>
    role.state === "known" && role.value === `hdfs/role.${wanted}` ? [member] : [],
  );
/** Returns the host of the active NameNode, or an empty string if there is none. */
export const findActiveHost = (seen: Assessment): string =>
  listMembersInRole(seen, "active").join().replace(":namenode", "");
export const waitForHealthyActive = async (): Promise<string> => findActiveHost(await console.until(isHealthy));
export const otherThan = (host: string): string => (host === "h1" ? "h2" : "h1");
export const recordCase = createCaseRecorder(hdfs, "3.4.3", () => ({ lab, console }));
/** Runs the `hdfs` command as the superuser on a host without a NameNode and returns its output. */
export const tool = (words: string): Promise<string> => lab.run("h3", `runuser -u hdfs -- hdfs ${words}`);
export async function kill(host: string, daemon: string): Promise<void> {
  await lab.faults.kill(host, `hadoop-hdfs-${daemon}`);
  cleanUps.push(() => lab.faults.revive(host, `hadoop-hdfs-${daemon}`));
}
export const getFindingParams = ({ findings }: Assessment, name: string) =>
  findings.find(({ code }) => code === `hdfs/${name}`)?.facts;
/** Files are written, read and deleted over WebHDFS, which avoids starting a JVM for each operation. */
export const atDataNode = (path: string, operation: string): string =>
  `'http://h3:9864/webhdfs/v1${path}?op=${operation}&user.name=hdfs&namenoderpcaddress=lab'`;
/** Writes a command's output to a file whose only replica is on h3. */
export const writeOnce = (path: string, command: string): Promise<string> =>
  lab.run("h3", `${command} | curl -sSf -T - ${atDataNode(path, "CREATE&replication=1&overwrite=true")}`);
export const remove = (path: string): Promise<string> =>
  lab.run(
    "h3",
    ["h1", "h2"]
      .map(
        (host) => `curl -sSf -X DELETE 'http://${host}:9870/webhdfs/v1${path}?op=DELETE&recursive=true&user.name=hdfs'`,
      )
      .join(" || "),
  );

/** A failover controller may have exited after a long ZooKeeper outage. */
export const startControllers = () =>
  Promise.all(["h1", "h2"].map((host) => lab.run(host, "systemctl start hadoop-hdfs-zkfc")));

/** Lists the available recoveries in the form `failover h2:namenode`. */
export const listOffered = ({ recoveries }: Assessment): readonly string[] =>
  recoveries
    .filter(({ objections }) => objections.length === 0)
    .flatMap(({ action, targets }) =>
      targets
        .filter(({ objections }) => objections.length === 0)
        .map(({ target }) => `${action.replace("hdfs/", "")} ${target}`),
    );

/** Starts the cluster that the scenarios share, and repairs it after each. */
export function useCluster(): void {
  shareCluster({
    start: async () => {
      lab = await startLab("hdfs");
      console = openLabConsole(lab.sshConfigPath);
      await tool("dfs -put /opt/hadoop/lib/hadoop-hdfs-3.4.3.jar /a-file-of-seven-blocks");
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      // One scenario starts a balancer, and the next one stops it.
      if (console.hasCluster())
        await console.until(
          (now) => summarizeFindings(now).every((reported) => reported.endsWith("BalancerRunning")),
          120_000,
        );
    },
  });
}
