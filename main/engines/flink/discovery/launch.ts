import type { HostProcess } from "../../api/discovery";
import { createDirectLaunchServiceControl, createScriptBasedServiceControl } from "../../shared/control/launch";
import { findSystemProperty, omitEnvironmentVariables, findArgument } from "../../shared/process/java-process";
import type { ServiceControl } from "../../shared/control/service-control";
import { flinkMainClasses } from "../settings";
import { listProgramArguments, type ProcessConfiguration } from "./configuration";

/** The options that Flink's scripts compute from the memory settings and add again at every start. */
const computedOption =
  /^(?:jobmanager|taskmanager)\.(?:memory\.|cpu\.cores=|numberOfTaskSlots=|resources\.|external-resources)|^external-resources=/;

/**
 * Determines how to stop and start a process that no service manager controls.
 *
 * Flink's own script is used if it started the process, so that the PID file stays correct for stop-cluster.sh. The
 * script cannot tell apart several processes of one kind on a host: it stops the last one, and numbers a new one by the
 * lines in the PID file. Each of those is started with its own command line, and recognized by its log file. So is a
 * process that runs in the foreground.
 */
export function detectFlinkServiceControl(
  process: HostProcess,
  { directory, home, hasStartScripts }: ProcessConfiguration,
): ServiceControl {
  const { service, argv, outputFile } = process;
  if (service.kind !== "plain") return service;
  const logFile = findSystemProperty(process, "log.file");
  const isDaemon = logFile !== undefined && outputFile === logFile.replace(/\.log$/, ".out");
  if (service.hasTwin === true || !isDaemon || !hasStartScripts) {
    const match =
      service.hasTwin === true && logFile !== undefined
        ? [`-Dlog.file=${logFile}`]
        : [`--configDir${findArgument(process, "--configDir") ?? ""}`];
    const [program = "java", ...args] = argv;
    return service.hasTwin === true && logFile === undefined
      ? service
      : createDirectLaunchServiceControl(process, { argv: [program, ...args], match });
  }
  return createScriptBasedServiceControl(process, {
    start: buildStartCommand(process, home),
    // The scripts would append to the JVM options that they exported, and pass a Java agent twice.
    environment: (found) => ({
      ...omitEnvironmentVariables(found, (name) => name === "JVM_ARGS"),
      FLINK_CONF_DIR: directory,
    }),
    match: [`--configDir${directory}`],
  });
}

function buildStartCommand(process: HostProcess, home: string): readonly [string, ...string[]] {
  const args = listProgramArguments(process);
  const isAdded = (at: number): boolean => {
    const [arg = "", next = ""] = args.slice(at);
    return ["--configDir", "--executionMode"].includes(arg) || (arg === "-D" && computedOption.test(next));
  };
  const own = args.filter((_, at) => !isAdded(at) && (at === 0 || !isAdded(at - 1)));
  if (process.argv.includes(flinkMainClasses.taskManager)) return [`${home}/bin/taskmanager.sh`, "start", ...own];
  if (process.argv.includes(flinkMainClasses.application)) return [`${home}/bin/standalone-job.sh`, "start", ...own];
  // jobmanager.sh takes the host and the web port as positional arguments, before any options.
  const isAddress = (arg: string | undefined): boolean => arg === "--host" || arg === "--webui-port";
  const address = ["--host", "--webui-port"].flatMap((name) => findArgument(process, name) ?? []);
  return [
    `${home}/bin/jobmanager.sh`,
    "start",
    ...address,
    ...own.filter((arg, at) => !isAddress(arg) && !isAddress(own[at - 1])),
  ];
}
