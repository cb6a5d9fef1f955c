import type { HostProcess } from "../engine";
import { scriptControl } from "../shared/control/launch";
import { findSystemProperty, omitVariables } from "../shared/java-process";
import type { ServiceControl } from "../shared/service-control";

/** Properties that bin/cassandra sets itself, and one that a node which has joined refuses to start with. */
const notRepeated = /^-Dcassandra(?:-|\.(?:logdir|replace_address)=)/;

/**
 * A node that bin/cassandra started is started by it again. If JVM_OPTS was exported, the script's additions look the same as the
 * operator's, so the node keeps its exact arguments instead.
 */
export function findCassandraControl(process: HostProcess, script: string): ServiceControl {
  const isByScript = findSystemProperty(process, "logback.configurationFile") === "logback.xml";
  if (script === "" || !isByScript || process.environment?.["JVM_OPTS"] !== undefined) return process.service;
  const pidFile = findSystemProperty(process, "cassandra-pidfile");
  // Options from the script's command line follow those of cassandra-env.sh, and select the instance's files and ports.
  const properties = process.argv.filter((word) => word.startsWith("-Dcassandra") && !notRepeated.test(word));
  const configuration = findSystemProperty(process, "cassandra.config");
  return scriptControl(process, {
    start: [
      script,
      ...(process.account === "root" ? ["-R"] : []),
      ...(pidFile === undefined ? [] : ["-p", pidFile]),
      ...new Set(properties),
    ],
    environment: (found) => omitVariables(found, (name) => name === "CLASSPATH"),
    // Two nodes of one installation differ in their configuration, or else in their JMX port.
    match:
      configuration === undefined
        ? properties.filter((word) => /jmx\.\w+\.port=/.test(word))
        : [`-Dcassandra.config=${configuration}`],
  });
}
