import type { ServiceControl } from "../../../../contract/model/control";
import type { HostProcess } from "../../api/discovery";
import { createScriptBasedServiceControl } from "../../shared/control/launch";
import { omitEnvironmentVariables } from "../../shared/process/java-process";

/**
 * Determines how to start a daemon that no service manager controls. The script that started it is used again, so that
 * spark-env.sh is read again and the PID file stays correct for stop-all.sh.
 */
export function detectSparkServiceControl(
  process: HostProcess,
  mainClass: string,
  {
    home,
    directory,
    assigned,
    hasSibling,
  }: {
    readonly home: string;
    readonly directory: string;
    readonly assigned: readonly string[];
    readonly hasSibling: boolean;
  },
): ServiceControl {
  const { argv, outputFile, environment = {} } = process;
  if (environment["SPARK_ENV_LOADED"] === undefined || home === "") return process.service;
  const args = argv.slice(argv.indexOf(mainClass) + 1);
  const instance = /^-(\d+)-/.exec(outputFile.split(mainClass)[1] ?? "")?.[1];
  return createScriptBasedServiceControl(process, {
    ...(instance === undefined
      ? { start: [`${home}/bin/spark-class`, mainClass, ...args], foreground: true }
      : { start: [`${home}/sbin/spark-daemon.sh`, "start", mainClass, instance, ...args] }),
    // spark-env.sh would be skipped, or would append to the options that it exported before.
    environment: (found) => ({
      ...omitEnvironmentVariables(
        found,
        (name) => name === "SPARK_ENV_LOADED" || (/_(?:OPTS|CLASSPATH)$/.test(name) && assigned.includes(name)),
      ),
      SPARK_CONF_DIR: directory,
    }),
    match: [[mainClass, ...(hasSibling ? args : [])].join("")],
  });
}
