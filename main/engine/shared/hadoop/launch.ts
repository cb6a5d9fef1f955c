import type { HostProcess } from "../../api/discovery";
import { createScriptControl } from "../control/launch";
import { findSystemProperty, omitVariables } from "../java-process";
import type { ServiceControl } from "../service-control";

/** The Hadoop scripts that discovery found on a daemon's host. */
export interface HadoopScripts {
  readonly configurationDirectory: string;
  readonly isHadoop2: boolean;
  /** `bin/hdfs` or `bin/yarn`; empty if there is none. */
  readonly tool: string;
  /** `sbin/hadoop-daemon.sh` or `sbin/yarn-daemon.sh`; empty if there is none. */
  readonly daemonScript: string;
  /** The variables that hadoop-env.sh and yarn-env.sh assign. */
  readonly assigned: readonly string[];
}

/**
 * Determines how to restart a daemon. One that Hadoop's scripts started is restarted through them, so that stop-dfs.sh
 * finds a correct PID file. Any other manually started daemon is restarted with its original arguments and environment.
 */
export function findHadoopControl(process: HostProcess, scripts: HadoopScripts): ServiceControl {
  const { configurationDirectory, isHadoop2, tool, daemonScript } = scripts;
  const command = process.argv.find((word) => word.startsWith("-Dproc_"))?.slice("-Dproc_".length) ?? "";
  // A process running in the foreground logs to hadoop.log, without the command in the file name.
  const isDaemon = command !== "" && findSystemProperty(process, "hadoop.log.file")?.includes(`-${command}-`) === true;
  const program = isHadoop2 ? daemonScript : tool;
  if (!isDaemon || program === "" || configurationDirectory === "") return process.service;
  return createScriptControl(process, {
    start: [program, "--config", configurationDirectory, ...(isHadoop2 ? [] : ["--daemon"]), "start", command],
    environment: (found) => restoreEnvironment(found, scripts.assigned),
    files: [`${configurationDirectory}/core-site.xml`],
    match: [`-Dproc_${command}`],
  });
}

/**
 * Removes what the scripts added to the environment. Otherwise they would skip hadoop-env.sh, or append its options a second time,
 * and a Java agent that is loaded twice fails on its own port.
 */
function restoreEnvironment(
  found: Readonly<Record<string, string>>,
  assigned: readonly string[],
): Record<string, string> {
  const isAdded = (name: string): boolean =>
    /^(?:CLASSPATH|\w+_ENV_PROCESSED|(?:HADOOP|YARN)_LOGFILE)$/.test(name) ||
    (/_(?:OPTS|CLASSPATH)$/.test(name) && assigned.includes(name));
  const environment = omitVariables(found, isAdded);
  const collectors = ["HADOOP_OPTS", "YARN_OPTS"];
  const appended = new Set(
    Object.entries(found).flatMap(([name, value]) =>
      name.endsWith("_OPTS") && !collectors.includes(name) ? value.split(" ") : [],
    ),
  );
  const isOwn = (word: string): boolean =>
    !appended.has(word) && !/^-D(?:hadoop|yarn)\.(?:log|home|id|root|policy|security\.logger)\b/.test(word);
  for (const name of collectors)
    if (environment[name] !== undefined) environment[name] = environment[name].split(" ").filter(isOwn).join(" ");
  return environment;
}
