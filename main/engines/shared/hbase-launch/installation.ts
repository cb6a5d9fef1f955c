// What HBase's scripts give every daemon that they start, including the ZooKeeper server of start-hbase.sh.
import type { Message } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import { loadScript } from "../../../remote/ssh/script";
import type { HostProcess } from "../../api/discovery";
import { createScriptBasedServiceControl } from "../control/launch";
import type { ServiceControl } from "../control/service-control";
import {
  findSystemProperty,
  listClassPath,
  omitEnvironmentVariables,
  resolveProcessPath,
} from "../process/java-process";
import { runReadAsProcessOwner } from "../process/read-as-owner";

export interface HbaseInstallation {
  /** The filtered properties of hbase-site.xml. */
  readonly siteText: string;
  readonly configurationDirectory: string;
  readonly hostNames: readonly string[];
  readonly control: ServiceControl;
  /** As the daemon sees it. */
  readonly logFile: string;
}

const readScript = loadScript(new URL("./read-installation.sh", import.meta.url));

/** `command` is the daemon's name for hbase-daemon.sh. `siteFilter` comes from `buildSiteXmlFilterScript`. */
export async function readHbaseInstallation(
  access: HostSshClient,
  process: HostProcess,
  command: string,
  siteFilter: string,
): Promise<{ readonly installation: HbaseInstallation | null; readonly problems: readonly Message[] }> {
  const home = findSystemProperty(process, "hbase.home.dir") ?? "";
  const args = [
    process.root ?? "",
    `${home}/bin/hbase-daemon.sh`,
    process.environment?.["HBASE_AUTOSTART_FILE"] ?? "",
    ...listConfigurationCandidates(process, home),
  ];
  const isRead = (output: string): boolean => /^directory /m.test(output) && !/^unread /m.test(output);
  const argv = ["/bin/sh", "-c", `${siteFilter}\n${readScript}`, "sh", ...args] as const;
  const { text, problems } = await runReadAsProcessOwner(access, process, argv, isRead);
  return { installation: isRead(text) ? describeInstallation(process, command, text) : null, problems };
}

/** bin/hbase puts the configuration directory on the class path, but does not always export its variable. */
function listConfigurationCandidates(process: HostProcess, home: string): readonly string[] {
  const onClassPath = listClassPath(process).filter((path) => !/\.jar$|\*$/.test(path));
  return [process.environment?.["HBASE_CONF_DIR"] ?? "", ...onClassPath, `${home}/conf`, "/etc/hbase/conf"]
    .filter((path) => path !== "")
    .map((path) => resolveProcessPath(process, path));
}

function findLines(output: string, word: string): readonly string[] {
  return output.match(new RegExp(`(?<=^${word} ).+`, "gm")) ?? [];
}

function describeInstallation(process: HostProcess, command: string, output: string): HbaseInstallation {
  const [configurationDirectory = ""] = findLines(output, "directory");
  const [logDirectory, logName] = ["dir", "file"].map((part) => findSystemProperty(process, `hbase.log.${part}`));
  return {
    siteText: output,
    configurationDirectory,
    hostNames: findLines(output, "name"),
    control: detectControl(process, command, configurationDirectory, output),
    logFile: logDirectory && logName ? `${logDirectory}/${logName}` : process.outputFile,
  };
}

/** A daemon that hbase-daemon.sh started is started by it again, so that hbase-env.sh is read and the PID file stays correct. */
function detectControl(process: HostProcess, command: string, directory: string, output: string): ServiceControl {
  const [script] = findLines(output, "script");
  if (script === undefined || findSystemProperty(process, "hbase.log.file")?.includes(`-${command}-`) !== true)
    return process.service;
  // With the scripts' own variables, hbase-env.sh would be skipped and the JVM's options doubled.
  const isSetByScripts = (name: string): boolean =>
    /^(?:CLASSPATH$|HBASE_(?!HOME$|(?:LOG|PID)_DIR$|IDENT_STRING$))/.test(name);
  const call = (verb: string) => [script, "--config", directory, verb, command] as const;
  // The loop of `autostart` undoes a SIGTERM. Only the script's own stop ends it.
  const verbs = /^autostart$/m.test(output)
    ? { start: call("autostart"), stop: call("stop") }
    : { start: call("start") };
  return createScriptBasedServiceControl(process, {
    ...verbs,
    environment: (found) => omitEnvironmentVariables(found, isSetByScripts),
    files: [`${directory}/hbase-site.xml`],
    match: [`-Dproc_${command}`],
  });
}
