import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { DiscoveryContext, HostProcess } from "../../api/discovery";
import { findContainer } from "../control/container";
import {
  findSystemProperty,
  mapServerAddressToHost,
  mapServerPathsToHost,
  resolveProcessPath,
} from "../process/java-process";
import { runReadAsProcessOwner } from "../process/read-as-owner";
import type { ServiceControl } from "../control/service-control";
import {
  parseHadoopConfiguration,
  type HadoopConfiguration,
  deprecatedHadoopProperties,
  type HadoopPropertyExpansionVariables,
} from "./configuration";
import { findJsvcUser, omitJsvcChildren } from "./jsvc";
import { detectHadoopServiceControl } from "./launch";
import type { HadoopEngine } from "./messages";
import { buildSiteXmlFilterScript } from "./site-filter";

/** A Hadoop process and its configuration. */
export interface HadoopDaemon {
  readonly process: HostProcess;
  readonly configuration: HadoopConfiguration;
  /** The directory of the daemon's configuration files; empty if the SSH user cannot determine it. */
  readonly configurationDirectory: string;
  /** Hadoop 2 has different default ports and start scripts. */
  readonly isHadoop2: boolean;
  readonly logFile: string;
  /** The path of the `hdfs` or `yarn` command on the daemon's host; empty if not found. */
  readonly tool: string;
  readonly control: ServiceControl;
  /** Permission errors encountered while reading the daemon's files. */
  readonly problems: readonly Message[];
}

/**
 * Shell patterns for the Hadoop properties that discovery reads. All others are filtered out on the host, because the
 * files may contain secrets.
 */
const settingPatterns = [
  ...deprecatedHadoopProperties.keys(),
  "fs.defaultFS",
  "hadoop.tmp.dir",
  "hadoop.security.authentication",
  "hadoop.zk.address",
  "ha.zookeeper.quorum*",
  "ha.zookeeper.parent-znode*",
  "dfs.nameservice*",
  "dfs.internal.nameservices",
  "dfs.ha.namenode*",
  "dfs.ha.zkfc.port*",
  "dfs.ha.fencing.ssh.private-key-files",
  "dfs.http.policy",
  "dfs.replication",
  "dfs.heartbeat.interval",
  "dfs.hosts.exclude",
  "dfs.namenode.*.dir*",
  "dfs.namenode.heartbeat.recheck-interval",
  "dfs.namenode.hosts.provider.classname",
  "dfs.*address*",
  "dfs.datanode.hostname",
  "dfs.datanode.data.dir",
  "dfs.namenode.resource.du.reserved",
  "yarn.http.policy",
  "yarn.resourcemanager.ha.enabled",
  "yarn.resourcemanager.ha.id",
  "yarn.resourcemanager.ha.rm-ids",
  "yarn.resourcemanager.cluster-id",
  "yarn.resourcemanager.nodes.exclude-path",
  "yarn.*manager.hostname*",
  "yarn.*manager.*address*",
  "yarn.nodemanager.recovery.enabled",
  "yarn.nodemanager.recovery.supervised",
];

/**
 * A script that finds a Hadoop daemon's configuration directory and prints it, followed by the properties that
 * discovery needs. It runs per process, because Cloudera Manager gives each process its own directory.
 */
const readConfigScript = `
pid=$1 home=$2 engine=$3 root=$4 directory=$5 daemon=$6 common=$7
variable() { tr '\\n\\0' ' \\n' <"/proc/$pid/environ" | sed -n "s/^$1=//p"; } 2>/dev/null
for one in /etc/hadoop/conf "$common/etc/hadoop"; do [ "$directory" ] || [ ! -r "$root$one/core-site.xml" ] || directory=$one; done
echo "$directory"
tool=
for one in "$home/bin/$engine" "/usr/bin/$engine" "/usr/local/bin/$engine"; do [ "$tool" ] || [ ! -x "$root$one" ] || tool=$one; done
echo "$tool"
for one in "$root$common"/share/hadoop/common/hadoop-common-[0-9]*.jar "$root$common"/hadoop-common-[0-9]*.jar; do
  [ ! -e "$one" ] || echo "jar \${one##*/}"
done
[ ! -x "$root$daemon" ] || echo "script $daemon"
cat "$root$directory/hadoop-env.sh" "$root$directory/$engine-env.sh" 2>/dev/null | sed -n 's/^[[:space:]]*\\(export[[:space:]]*\\)\\{0,1\\}\\([A-Z_]*\\(OPTS\\|CLASSPATH\\)\\)=.*/assigns \\2/p'
[ -r "$root$directory/core-site.xml" ] || [ -x "$root$directory/" ] || echo "unread $directory"
${buildSiteXmlFilterScript(settingPatterns)}
[ -z "$directory" ] || hx_read "$root" "$root$directory/core-site.xml" "$root$directory/$engine-site.xml"
[ ! -r "/proc/$pid/environ" ] || echo "environment read"
for one in $hx_refs; do
  case $one in env.*) one=\${one#env.}; one=\${one%%[!A-Za-z0-9_]*}; variable "$one" | sed "s/^/variable $one=/";; esac
done
exit 0
`.trim();

/**
 * Hadoop's default values for the directory properties, as XML. They are parsed before the site files, which can
 * override them.
 */
const defaultPathsXml = `<property name="hadoop.tmp.dir" value="/tmp/hadoop-\${user.name}"/>
<property name="dfs.namenode.name.dir" value="\${hadoop.tmp.dir}/dfs/name"/>
<property name="dfs.datanode.data.dir" value="\${hadoop.tmp.dir}/dfs/data"/>
`;

function listVariables(process: HostProcess, output: string): HadoopPropertyExpansionVariables {
  const { argv } = process;
  const account = findJsvcUser(process) || process.account;
  const toPair = ([, name = "", value = ""]: RegExpMatchArray): readonly [string, string] => [name, value];
  const systemProperties = argv.flatMap((arg) => [...arg.matchAll(/^-D([^=]+)=(.*)$/g)].map(toPair));
  const environment = new Map([...output.matchAll(/^variable (\w+)=(.*)$/gm)].map(toPair));
  return {
    properties: new Map([["user.name", account], ...systemProperties]),
    ...(/^environment read$/m.test(output) && { environment }),
  };
}

/**
 * Reports the configuration files that could not be read, because their settings are missing from the discovery result.
 */
export function listUnreadableConfigFiles(
  engine: HadoopEngine,
  node: string,
  daemon: HadoopDaemon,
): readonly Message[] {
  const files = [...new Set(daemon.configuration.unread)];
  return [...files.map((file) => createMessage(`${engine}/file-unread`, { node, file })), ...daemon.problems];
}

/** Finds the daemons on this host whose main class is in `mainClasses`. */
export async function findHadoopDaemons(
  engine: HadoopEngine,
  access: HostSshClient,
  ask: DiscoveryContext,
  mainClasses: readonly string[],
): Promise<readonly HadoopDaemon[]> {
  const processes = (await ask.processes()).filter(({ argv }) => argv.some((arg) => mainClasses.includes(arg)));
  return Promise.all(omitJsvcChildren(processes).map((process) => readDaemon(engine, access, process)));
}

async function readDaemon(engine: HadoopEngine, access: HostSshClient, process: HostProcess): Promise<HadoopDaemon> {
  const { pid, root = "", environment = {} } = process;
  const property = (name: string): string => findSystemProperty(process, name) ?? "";
  const common = property("hadoop.home.dir");
  const home = (engine === "yarn" && property("yarn.home.dir")) || common;
  const directory = resolveProcessPath(
    process,
    (engine === "yarn" ? environment["YARN_CONF_DIR"] : undefined) ?? environment["HADOOP_CONF_DIR"] ?? "",
  );
  const daemonScript = `${home}/sbin/${engine === "yarn" ? "yarn" : "hadoop"}-daemon.sh`;
  const argv = [
    "/bin/sh",
    "-c",
    readConfigScript,
    "sh",
    String(pid),
    home,
    engine,
    root,
    directory,
    daemonScript,
    common,
  ] as const;
  const isComplete = (output: string): boolean =>
    !output.startsWith("\n") &&
    !/^unread /m.test(output) &&
    (!output.includes("${env.") || /^environment read$/m.test(output));
  const { text, problems } = await runReadAsProcessOwner(access, process, argv, isComplete);
  const [configurationDirectory = "", tool = ""] = text.split("\n", 2);
  const found = { configurationDirectory, tool, isHadoop2: /^jar hadoop-common-2\./m.test(text) };
  const assigned = [...text.matchAll(/^assigns (\w+)$/gm)].map(([, name = ""]) => name);
  const [logDirectory, logFile] = [property("hadoop.log.dir"), property("hadoop.log.file")];
  return {
    ...found,
    process,
    problems,
    configuration: parseHadoopConfiguration(defaultPathsXml + text, listVariables(process, text)),
    control: detectHadoopServiceControl(process, {
      ...found,
      assigned,
      daemonScript: /^script (.+)$/m.exec(text)?.[1] ?? "",
    }),
    logFile: mapServerPathsToHost(
      process,
      logDirectory === "" || logFile === "" ? process.outputFile : `${logDirectory}/${logFile}`,
    ),
  };
}

/**
 * Translates a daemon's RPC and web addresses to those reachable from its host. They differ if the daemon runs in a
 * container.
 */
export function mapContainerPortsToHost<
  L extends { readonly host: string; readonly port: number; readonly httpPort: number },
>(process: HostProcess, listening: L): L {
  const { host, port, httpPort } = listening;
  const [rpc, web] = [mapServerAddressToHost(process, host, port), mapServerAddressToHost(process, host, httpPort)];
  if (httpPort === 0) return { ...listening, ...rpc };
  // Use the container's published ports only if the RPC and web ports are published on the same IP address, because
  // Evenkeel stores only one `host` per daemon.
  if (rpc.host === web.host) return { ...listening, ...rpc, httpPort: web.port };
  return { ...listening, host: findContainer(process.service)?.address || host };
}

const localNamesScript = `
local=" $(hostname -I 2>/dev/null || ip -o address | awk '{ sub("/.*", "", $4); printf "%s ", $4 }') 127.0.0.1 127.0.1.1 ::1 "
for host in "$@"; do
 getent ahosts "$host" | while read -r address _; do case $local in *" $address "*) echo "$host"; break;; esac; done
done
exit 0
`.trim();

/**
 * Returns the names in `hosts` that resolve to this host's own addresses. Hadoop daemons use the same test to find out
 * which of the configured hosts they are running on.
 */
export async function filterLocalHostNames(
  access: HostSshClient,
  hosts: readonly string[],
): Promise<readonly string[]> {
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", localNamesScript, "sh", ...new Set(hosts)] },
    { deadlineMs: 15_000, maxBytes: 1 << 18 },
  );
  return stdout.split("\n").filter((line) => line !== "");
}
