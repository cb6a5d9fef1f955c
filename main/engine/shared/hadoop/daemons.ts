import { sentence, type Sentence } from "../../../../contract/sentence";
import type { NodeAccess } from "../../../ssh/access";
import type { DiscoveryAsk, HostProcess } from "../../engine";
import { parseConfiguration, type HadoopConfiguration, deprecatedKeys, type Variables } from "./configuration";
import type { HadoopEngine } from "./messages";
import { defineSiteFilter } from "./site-filter";

/** A process of Hadoop with what its configuration says. */
export interface HadoopDaemon {
  readonly process: HostProcess;
  readonly configuration: HadoopConfiguration;
  /** Where its files are; empty where the login may not see it. */
  readonly configurationDirectory: string;
  /** Hadoop 2 has other default ports and other start scripts. */
  readonly isHadoop2: boolean;
  readonly logFile: string;
  /** The command line of its engine beside it; empty where none is found. */
  readonly tool: string;
}

/** Every setting that discovery reads, as shell patterns. No other property leaves the host. */
const wantedSettings = [
  ...deprecatedKeys.keys(),
  "fs.defaultFS",
  "hadoop.tmp.dir",
  "hadoop.security.authentication",
  "hadoop.zk.address",
  "ha.zookeeper.quorum*",
  "ha.zookeeper.parent-znode*",
  "dfs.nameservice*",
  "dfs.internal.nameservices",
  "dfs.ha.namenode*",
  "dfs.ha.zkfc.port",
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

/** Where the daemon reads its configuration, and the files there. Cloudera's manager gives each process a directory of its own. */
const configureScript = `
pid=$1 home=$2 engine=$3 root=$4
variable() { tr '\\n\\0' ' \\n' <"/proc/$pid/environ" | sed -n "s/^$1=//p"; } 2>/dev/null
directory=; [ "$engine" = hdfs ] || directory=$(variable YARN_CONF_DIR)
[ "$directory" ] || directory=$(variable HADOOP_CONF_DIR)
for one in /etc/hadoop/conf "$home/etc/hadoop"; do [ "$directory" ] || [ ! -r "$root$one/core-site.xml" ] || directory=$one; done
echo "$directory"
tool=
for one in "$home/bin/$engine" "/usr/bin/$engine" "/usr/local/bin/$engine"; do [ "$tool" ] || [ ! -x "$root$one" ] || tool=$one; done
echo "$tool"
for one in "$root$home"/share/hadoop/common/hadoop-common-[0-9]*.jar "$root$home"/hadoop-common-[0-9]*.jar; do
  [ ! -e "$one" ] || echo "jar \${one##*/}"
done
${defineSiteFilter(wantedSettings)}
[ -z "$directory" ] || hx_read "$root" "$root$directory/core-site.xml" "$root$directory/$engine-site.xml"
[ ! -r "/proc/$pid/environ" ] || echo "environment read"
for one in $hx_refs; do
  case $one in env.*) one=\${one#env.}; one=\${one%%[!A-Za-z0-9_]*}; variable "$one" | sed "s/^/variable $one=/";; esac
done
exit 0
`.trim();

/** Hadoop's default for the one variable that site files often use without setting it. */
const defaults = "<property><name>hadoop.tmp.dir</name><value>/tmp/hadoop-${user.name}</value></property>\n";

function listVariables({ argv, account }: HostProcess, output: string): Variables {
  const toPair = ([, name = "", value = ""]: RegExpMatchArray): readonly [string, string] => [name, value];
  const given = argv.flatMap((word) => [...word.matchAll(/^-D([^=]+)=(.*)$/g)].map(toPair));
  const environment = new Map([...output.matchAll(/^variable (\w+)=(.*)$/gm)].map(toPair));
  return {
    properties: new Map([["user.name", account], ...given]),
    ...(/^environment read$/m.test(output) && { environment }),
  };
}

/** Names the files that could not be read, because the settings in them are missing from what was discovered. */
export function listUnreadFiles(engine: HadoopEngine, node: string, daemon: HadoopDaemon): readonly Sentence[] {
  return [...new Set(daemon.configuration.unread)].map((file) => sentence(`${engine}/file-unread`, { node, file }));
}

/** The daemons of this host whose main class is one of these. */
export async function hadoopDaemons(
  engine: HadoopEngine,
  access: NodeAccess,
  ask: DiscoveryAsk,
  mainClasses: readonly string[],
): Promise<readonly HadoopDaemon[]> {
  const processes = (await ask.processes()).filter(({ argv }) => argv.some((word) => mainClasses.includes(word)));
  return Promise.all(
    processes.map(async (process) => {
      const property = (name: string): string =>
        process.argv.findLast((word) => word.startsWith(`-D${name}=`))?.slice(name.length + 3) ?? "";
      const { stdout } = await access.run(
        {
          argv: ["/bin/sh", "-c", configureScript, "sh", String(process.pid), property("hadoop.home.dir"), engine, ""],
        },
        { deadlineMs: 15_000, maxBytes: 4 << 20 },
      );
      const [configurationDirectory = "", tool = ""] = stdout.split("\n", 2);
      const [logDirectory, logFile] = [property("hadoop.log.dir"), property("hadoop.log.file")];
      return {
        process,
        configuration: parseConfiguration(defaults + stdout, listVariables(process, stdout)),
        isHadoop2: /^jar hadoop-common-2\./m.test(stdout),
        configurationDirectory,
        tool,
        logFile: logDirectory === "" || logFile === "" ? process.outputFile : `${logDirectory}/${logFile}`,
      };
    }),
  );
}

const ownScript = `
local=" $(hostname -I) 127.0.0.1 127.0.1.1 ::1 "
for host in "$@"; do
 getent ahosts "$host" | while read -r address _; do case $local in *" $address "*) echo "$host"; break;; esac; done
done
exit 0
`.trim();

/** Which of these names are the host's own, as it resolves them itself: a daemon finds its own settings that way. */
export async function ownNames(access: NodeAccess, hosts: readonly string[]): Promise<readonly string[]> {
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", ownScript, "sh", ...new Set(hosts)] },
    { deadlineMs: 15_000, maxBytes: 1 << 18 },
  );
  return stdout.split("\n").filter((line) => line !== "");
}
