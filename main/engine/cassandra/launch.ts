import type { HostProcess } from "../api/discovery";
import { createScriptControl } from "../shared/control/launch";
import { findSystemProperty, omitVariables } from "../shared/java-process";
import type { ServiceControl } from "../shared/service-control";

/**
 * Properties that are not passed on restart: those that bin/cassandra sets itself, and `replace_address`, which
 * prevents an already joined node from starting.
 */
const excludedProperties = /^-Dcassandra(?:-|\.(?:logdir|replace_address)=)/;

/**
 * Determines how to restart the node. A node started by bin/cassandra is restarted with that script. If JVM_OPTS was
 * exported, the script's options cannot be distinguished from the operator's, so the exact process arguments are reused
 * instead.
 */
export function findCassandraControl(process: HostProcess, script: string): ServiceControl {
  const isByScript = findSystemProperty(process, "logback.configurationFile") === "logback.xml";
  if (script === "" || !isByScript || process.environment?.["JVM_OPTS"] !== undefined) return process.service;
  const pidFile = findSystemProperty(process, "cassandra-pidfile");
  // Keep the options from the script's command line. They follow those of cassandra-env.sh and select the instance's
  // files and ports.
  const properties = process.argv.filter((word) => word.startsWith("-Dcassandra") && !excludedProperties.test(word));
  const configuration = findSystemProperty(process, "cassandra.config");
  return createScriptControl(process, {
    start: [
      script,
      ...(process.account === "root" ? ["-R"] : []),
      ...(pidFile === undefined ? [] : ["-p", pidFile]),
      ...new Set(properties),
    ],
    environment: (found) => omitVariables(found, (name) => name === "CLASSPATH"),
    // Distinguish two nodes of the same installation by their configuration file or, failing that, by their JMX port.
    match:
      configuration === undefined
        ? properties.filter((word) => /jmx\.\w+\.port=/.test(word))
        : [`-Dcassandra.config=${configuration}`],
  });
}
