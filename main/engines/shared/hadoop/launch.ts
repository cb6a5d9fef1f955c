import type { HostProcess } from "../../api/discovery";
import { createScriptBasedServiceControl } from "../control/launch";
import { findSystemProperty, omitEnvironmentVariables } from "../process/java-process";
import type { ServiceControl } from "../control/service-control";

/** The Hadoop scripts that discovery found on a daemon's host. */
export interface DiscoveredHadoopScriptPaths {
  readonly configurationDirectory: string;
  readonly isHadoop2: boolean;
  /** The path of the `hdfs` or `yarn` command; empty if it was not found. */
  readonly tool: string;
  /** The path of `hadoop-daemon.sh` or `yarn-daemon.sh`; empty if it was not found. */
  readonly daemonScript: string;
  /** The variables that hadoop-env.sh and yarn-env.sh assign. */
  readonly assigned: readonly string[];
}

/**
 * Determines how to stop and start a Hadoop daemon. If Hadoop's own scripts started it, they are used again, so that
 * the PID file stays correct for stop-dfs.sh. Any other manually started daemon is restarted with its original
 * arguments and environment.
 */
export function detectHadoopServiceControl(process: HostProcess, scripts: DiscoveredHadoopScriptPaths): ServiceControl {
  const { configurationDirectory, isHadoop2, tool, daemonScript } = scripts;
  const command = process.argv.find((arg) => arg.startsWith("-Dproc_"))?.slice("-Dproc_".length) ?? "";
  // Detect whether Hadoop's daemon scripts started this process. They put the daemon's name, such as `-namenode-`, in
  // the log file name, whereas a process started in the foreground logs to hadoop.log.
  const isDaemon = command !== "" && findSystemProperty(process, "hadoop.log.file")?.includes(`-${command}-`) === true;
  const program = isHadoop2 ? daemonScript : tool;
  if (!isDaemon || program === "" || configurationDirectory === "") return process.service;
  return createScriptBasedServiceControl(process, {
    start: [program, "--config", configurationDirectory, ...(isHadoop2 ? [] : ["--daemon"]), "start", command],
    environment: (found) => restoreEnvironment(found, scripts.assigned),
    files: [`${configurationDirectory}/core-site.xml`],
    match: [`-Dproc_${command}`],
  });
}

/**
 * Returns a daemon's environment without the variables and options that Hadoop's start scripts added. If these were
 * kept, a restart would either skip hadoop-env.sh or append the JVM options from that file a second time. Duplicate
 * options would load a Java agent twice, and the second copy would fail to bind its port.
 */
function restoreEnvironment(
  found: Readonly<Record<string, string>>,
  assigned: readonly string[],
): Record<string, string> {
  const isAdded = (name: string): boolean =>
    /^(?:CLASSPATH|\w+_ENV_PROCESSED|(?:HADOOP|YARN)_LOGFILE)$/.test(name) ||
    (/_(?:OPTS|CLASSPATH)$/.test(name) && assigned.includes(name));
  const environment = omitEnvironmentVariables(found, isAdded);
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
