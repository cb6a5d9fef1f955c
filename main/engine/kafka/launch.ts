import type { HostProcess } from "../engine";
import { scriptControl } from "../shared/control/launch";
import { findSystemProperty, listClassPath, resolvePath } from "../shared/java-process";
import type { ServiceControl } from "../shared/service-control";

export const mainClass = "kafka.Kafka";

/** Kafka's scripts build the class path from their own directory: `bin/../libs/` in Apache's archive, `bin/../share/java/` in Confluent's. */
const scriptsOwnEntry = /^((?:.*\/)?(?:bin|\.))\/\.\.\/(libs|share\/java)\//;

/** The start script that the server's class path points to; null if it was started some other way. */
export function findStartScript(process: HostProcess): string | null {
  const [, directory, layout] =
    listClassPath(process)
      .map((entry) => scriptsOwnEntry.exec(entry))
      .find((found) => found !== null) ?? [];
  return directory === undefined
    ? null
    : resolvePath(process, `${directory}/kafka-server-start${layout === "libs" ? ".sh" : ""}`);
}

/** A hand-started server is started by Kafka's script again, with the same file and overrides. */
export function findKafkaControl(process: HostProcess, script: string | null): ServiceControl {
  const [file, ...overrides] = process.argv.slice(process.argv.indexOf(mainClass) + 1);
  const logs = findSystemProperty(process, "kafka.logs.dir");
  if (script === null || file === undefined || logs === undefined) return process.service;
  return scriptControl(process, {
    start: [script, "-daemon", file, ...overrides],
    environment: restoreEnvironment,
    files: [file],
    match: [`${mainClass}${file}`],
    outputFile: resolvePath(process, `${logs}/kafkaServer.out`),
  });
}

/** Removes what the scripts added, which would otherwise grow with each start and name the jars of an earlier release. */
function restoreEnvironment(found: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const { CLASSPATH: classPath, KAFKA_LOG4J_OPTS: logging } = found;
  return {
    ...found,
    ...(classPath !== undefined && {
      CLASSPATH: classPath
        .split(":")
        .filter((entry) => !scriptsOwnEntry.test(entry))
        .join(":"),
    }),
    ...(logging !== undefined && { KAFKA_LOG4J_OPTS: logging.replace(/^-Dkafka\.logs\.dir=\S* ?/, "") }),
  };
}
