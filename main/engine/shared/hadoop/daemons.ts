import type { NodeAccess } from "../../../ssh/access";
import type { DiscoveryAsk, HostProcess } from "../../engine";
import { parseConfiguration, type HadoopConfiguration } from "./configuration";
import type { HadoopEngine } from "./messages";

/** A process of Hadoop with what its configuration says. */
export interface HadoopDaemon {
  readonly process: HostProcess;
  readonly configuration: HadoopConfiguration;
  /** Where its files are; empty where the login may not see it. */
  readonly configurationDirectory: string;
  readonly logFile: string;
  /** The command line of its engine beside it; empty where none is found. */
  readonly tool: string;
}

/** Where the daemon reads its configuration, and the files there. Cloudera's manager gives each process a directory of its own. */
const configureScript = `
pid=$1 home=$2 directory=
[ -r "/proc/$pid/environ" ] && directory=$(tr '\\0' '\\n' <"/proc/$pid/environ" | sed -n 's/^HADOOP_CONF_DIR=//p')
for one in /etc/hadoop/conf "$home/etc/hadoop"; do [ "$directory" ] || [ ! -r "$one/core-site.xml" ] || directory=$one; done
echo "$directory"
tool=
for one in "$home/bin/$3" "/usr/bin/$3" "/usr/local/bin/$3"; do [ "$tool" ] || [ ! -x "$one" ] || tool=$one; done
echo "$tool"
for file in core hdfs yarn; do [ ! -r "$directory/$file-site.xml" ] || cat "$directory/$file-site.xml"; done
exit 0
`.trim();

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
        { argv: ["/bin/sh", "-c", configureScript, "sh", String(process.pid), property("hadoop.home.dir"), engine] },
        { deadlineMs: 15_000, maxBytes: 4 << 20 },
      );
      const [configurationDirectory = "", tool = ""] = stdout.split("\n", 2);
      const [logDirectory, logFile] = [property("hadoop.log.dir"), property("hadoop.log.file")];
      return {
        process,
        configuration: parseConfiguration(stdout),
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
