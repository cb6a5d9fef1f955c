import type { HostProcess } from "../../api/discovery";
import { createScriptBasedServiceControl } from "../../shared/control/launch";
import { findSystemProperty, listClassPath, resolveProcessPath } from "../../shared/process/java-process";
import type { ServiceControl } from "../../shared/control/service-control";

export const kafkaMainClass = "kafka.Kafka";

/**
 * Matches the class path entries that Kafka's scripts add relative to their own directory: `bin/../libs/` for Apache
 * and `bin/../share/java/` for Confluent.
 */
const scriptClassPathPattern = /^((?:.*\/)?(?:bin|\.))\/\.\.\/(libs|share\/java)\//;

/**
 * Returns the start script that the server's class path points to, or null if the server was not started by Kafka's
 * script.
 */
export function findStartScript(process: HostProcess): string | null {
  const [, directory, layout] =
    listClassPath(process)
      .map((entry) => scriptClassPathPattern.exec(entry))
      .find((found) => found !== null) ?? [];
  return directory === undefined
    ? null
    : resolveProcessPath(process, `${directory}/kafka-server-start${layout === "libs" ? ".sh" : ""}`);
}

/**
 * Determines how to restart the server. A manually started server is restarted with Kafka's script, using the same
 * configuration file and overrides.
 */
export function findKafkaServiceControl(process: HostProcess, script: string | null): ServiceControl {
  const [file, ...overrides] = process.argv.slice(process.argv.indexOf(kafkaMainClass) + 1);
  const logs = findSystemProperty(process, "kafka.logs.dir");
  if (script === null || file === undefined || logs === undefined) return process.service;
  return createScriptBasedServiceControl(process, {
    start: [script, "-daemon", file, ...overrides],
    environment: restoreEnvironment,
    files: [file],
    match: [`${kafkaMainClass}${file}`],
    outputFile: resolveProcessPath(process, `${logs}/kafkaServer.out`),
  });
}

/**
 * Returns the server's environment without the CLASSPATH entries and the logging option that Kafka's start scripts
 * added. If they were kept, each restart would add them again, and after an upgrade the old entries would point to the
 * previous release's JARs.
 */
function restoreEnvironment(found: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const { CLASSPATH: classPath, KAFKA_LOG4J_OPTS: logging } = found;
  return {
    ...found,
    ...(classPath !== undefined && {
      CLASSPATH: classPath
        .split(":")
        .filter((entry) => !scriptClassPathPattern.test(entry))
        .join(":"),
    }),
    ...(logging !== undefined && { KAFKA_LOG4J_OPTS: logging.replace(/^-Dkafka\.logs\.dir=\S* ?/, "") }),
  };
}
