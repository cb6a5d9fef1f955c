import type { HostProcess } from "../../api/discovery";
import { createScriptBasedServiceControl } from "../../shared/control/launch";
import { findSystemProperty, omitEnvironmentVariables } from "../../shared/process/java-process";
import type { ServiceControl } from "../../shared/control/service-control";

/**
 * Matches the JVM system properties to omit when restarting a node. bin/cassandra sets some of them itself, and
 * `replace_address` prevents a node that has already joined from starting.
 */
const excludedProperties = /^-Dcassandra(?:-|\.(?:logdir|replace_address)=)/;

/**
 * Determines how to restart a node. A node started by bin/cassandra is normally restarted with that script. If JVM_OPTS
 * was set in its environment, the exact Java command line is reused instead, because the operator's options in JVM_OPTS
 * cannot be told apart from those that the script added.
 */
export function findCassandraServiceControl(process: HostProcess, script: string): ServiceControl {
  const isByScript = findSystemProperty(process, "logback.configurationFile") === "logback.xml";
  if (script === "" || !isByScript || process.environment?.["JVM_OPTS"] !== undefined) return process.service;
  const pidFile = findSystemProperty(process, "cassandra-pidfile");
  // Pass the process's `-Dcassandra…` options to the start script again, because they override cassandra-env.sh and
  // select this instance's files and ports.
  const properties = process.argv.filter((arg) => arg.startsWith("-Dcassandra") && !excludedProperties.test(arg));
  const configuration = findSystemProperty(process, "cassandra.config");
  return createScriptBasedServiceControl(process, {
    start: [
      script,
      ...(process.account === "root" ? ["-R"] : []),
      ...(pidFile === undefined ? [] : ["-p", pidFile]),
      ...new Set(properties),
    ],
    environment: (found) => omitEnvironmentVariables(found, (name) => name === "CLASSPATH"),
    // Distinguish two nodes of the same installation by their configuration file or, failing that, by their JMX port.
    match:
      configuration === undefined
        ? properties.filter((arg) => /jmx\.\w+\.port=/.test(arg))
        : [`-Dcassandra.config=${configuration}`],
  });
}
