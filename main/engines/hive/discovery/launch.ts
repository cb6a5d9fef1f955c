// A daemon that bin/hive started is started by it again, so that changes to hive-env.sh and the jars apply.
import type { HostProcess } from "../../api/discovery";
import { createScriptBasedServiceControl } from "../../shared/control/launch";
import type { ServiceControl } from "../../shared/control/service-control";
import { omitEnvironmentVariables } from "../../shared/process/java-process";
import { mainClasses, type DaemonKind } from "../settings";

type Environment = Readonly<Record<string, string>>;

/** The scripts add to these at each start, and the last makes Hadoop skip hadoop-env.sh. */
const scriptVariables = ["CLASSPATH", "HADOOP_OPTS", "HADOOP_CLIENT_OPTS", "HIVE_OPTS", "HADOOP_ENV_PROCESSED"];

/** bin/hive exports its home, and gives RunJar a jar from there. Returns "" for a daemon that was started in another way. */
export function findLauncherPath({ argv, environment = {} }: HostProcess): string {
  const home = environment["HIVE_HOME"] ?? "";
  return home.startsWith("/") && argv.some((arg) => arg.startsWith(`${home}/lib/`)) ? `${home}/bin/hive` : "";
}

/** `launcher` is absent unless that script exists. Two daemons of one kind differ only in their whole command lines. */
export function detectControl(
  process: HostProcess,
  kind: DaemonKind,
  launcher: string | undefined,
  hasTwin: boolean,
): ServiceControl {
  if (launcher === undefined || hasTwin) return process.service;
  return createScriptBasedServiceControl(process, {
    start: [launcher, "--service", kind, ...listOwnArguments(process, kind)],
    foreground: true,
    environment: removeScriptValues,
    match: [mainClasses[kind]],
  });
}

/** `… HiveServer2 --hiveconf hive.aux.jars.path=file:///opt/hive/auxlib/a.jar --hiveconf x=1`: the script adds the first pair. */
function listOwnArguments({ argv }: HostProcess, kind: DaemonKind): readonly string[] {
  const args = argv.slice(argv.indexOf(mainClasses[kind]) + 1);
  return args[1]?.startsWith("hive.aux.jars.path=file://") ? args.slice(2) : args;
}

/** What else is on the class path, such as Tez, may come from the account's profile and is kept. */
function removeScriptValues(found: Environment): Environment {
  const kept = omitEnvironmentVariables(found, (name) => scriptVariables.includes(name));
  const { HADOOP_CLASSPATH: classPath, HIVE_HOME: home } = found;
  if (classPath === undefined) return kept;
  const paths = classPath.split(":").filter((path) => path !== "" && !path.startsWith(`${home}/lib/`));
  return { ...kept, HADOOP_CLASSPATH: [...new Set(paths)].join(":") };
}
