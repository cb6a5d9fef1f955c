import type { Message } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { HostProcess } from "../../api/discovery";
import { selectLabelledLines } from "../../shared/config-files/properties";
import { parseFilteredYaml } from "../../shared/config-files/yaml";
import { buildYamlFilter } from "../../shared/config-files/yaml-filter";
import { listClassPath, resolveProcessPath, findArgument } from "../../shared/process/java-process";
import { runReadAsProcessOwner } from "../../shared/process/read-as-owner";
import { optionNames, type FlinkOptions } from "../reading/options";

export interface ProcessConfiguration {
  /** False if no configuration file could be read and parsed. `options` then has only those from the command line. */
  readonly isRead: boolean;
  readonly options: FlinkOptions;
  readonly directory: string;
  readonly home: string;
  readonly hasStartScripts: boolean;
  /** The hosts in the `masters` and `workers` files. */
  readonly listedHosts: readonly string[];
  /** The process's rows of the kernel's TCP tables. */
  readonly sockets: readonly Socket[];
  readonly problems: readonly Message[];
}

export interface Socket {
  readonly localPort: number;
  /** In the kernel's hexadecimal form; null for a listening socket. */
  readonly remoteAddress: string | null;
}

type CommandLine = Pick<HostProcess, "argv">;

const wantedNames: readonly string[] = Object.values(optionNames).flat();

/** Lists the ways to write a dotted option name in config.yaml, where every dot may also be a level of nesting. */
function listSpellings(name: string): readonly (readonly string[])[] {
  const parts = name.split(".");
  return parts.flatMap((_, at) => {
    const head = parts.slice(0, at + 1).join(".");
    return at === parts.length - 1
      ? [[head]]
      : listSpellings(parts.slice(at + 1).join(".")).map((rest) => [head, ...rest]);
  });
}

/**
 * Builds the script that prints the wanted options, so that secrets stay on the host. Flink 1.19 and 1.20 prefer
 * flink-conf.yaml if both files exist, and Flink 2 ignores it. That file is not YAML: each line is split at `: `.
 */
export function buildReadConfigurationScript(): string {
  const spellings = wantedNames.flatMap(listSpellings);
  const values = [...new Set(spellings.flatMap((path) => path.slice(-1)))];
  const sections = [...new Set(spellings.flatMap((path) => path.slice(0, -1)))];
  const flatPattern = `^[[:space:]]*(${wantedNames.join("|").replaceAll(".", "[.]")})[[:space:]]*: `;
  return `pid=$1 directory=$2 home=$3 flat=$2/flink-conf.yaml
for jar in "$home"/lib/flink-dist-[2-9].*.jar; do [ ! -e "$jar" ] || flat=; done
if [ -e "$flat" ]; then [ ! -r "$flat" ] || { echo read; grep -E ${quoteShellArgs([flatPattern])} "$flat" | sed 's|://[^/]*:[^/]*@|://|; s/^/flat /'; }
elif [ -r "$directory/config.yaml" ]; then echo read; ${buildYamlFilter("nested", { values, sections })} "$directory/config.yaml"; fi
for list in masters workers; do [ ! -r "$directory/$list" ] || { sed 's/^/host /' "$directory/$list"; echo; }; done
[ ! -x "$home/bin/flink-daemon.sh" ] || echo scripts
cat "/proc/$pid/net/tcp" "/proc/$pid/net/tcp6" 2>/dev/null | awk '$4 == "01" || $4 == "0A" { print "socket", $2, $3, $4 }'
exit 0`;
}

/** Returns the arguments that follow the main class. */
export function listProgramArguments({ argv }: CommandLine): readonly string[] {
  return argv.slice(argv.findIndex((arg) => /^org\.apache\.flink\.[\w.]+$/.test(arg)) + 1);
}

/** Reads the options given as `-D name=value` or `-Dname=value`, and the arguments that override options. */
function readCommandLineOptions(process: CommandLine): readonly (readonly [string, string])[] {
  const args = listProgramArguments(process);
  const properties = args.flatMap((arg, at) => {
    const [, name, value] =
      /^([^=]+)=(.*)$/.exec(args[at - 1] === "-D" ? arg : arg.startsWith("-D") ? arg.slice(2) : "") ?? [];
    return name === undefined || value === undefined ? [] : [[name, value] as const];
  });
  const overrides = [
    ["jobmanager.rpc.address", findArgument(process, "--host", "-h")],
    ["rest.port", findArgument(process, "--webui-port", "-r")],
  ] as const;
  return [...properties, ...overrides.flatMap(([name, value]) => (value === null ? [] : [[name, value] as const]))];
}

export function parseConfigurationOutput(
  process: CommandLine,
  text: string,
): Omit<ProcessConfiguration, "directory" | "home" | "problems"> {
  const yaml = parseFilteredYaml("nested", text);
  const nested = wantedNames.flatMap((name) =>
    listSpellings(name).flatMap((path) => {
      const values = yaml.list(...path);
      return values.length === 0 ? [] : [[name, values.join(",")] as const];
    }),
  );
  const flat = [...selectLabelledLines("flat", text).matchAll(/^\s*(\S+)\s*: ([^#\n]*)/gm)].map(
    ([, name = "", value = ""]) => [name, value.trim()] as const,
  );
  return {
    isRead: /^read$/m.test(text) && yaml.isValid,
    options: new Map(
      [...nested, ...flat, ...readCommandLineOptions(process)].filter(([name]) => wantedNames.includes(name)),
    ),
    hasStartScripts: /^scripts$/m.test(text),
    // A line of `masters` is `host:port`, and a line of `workers` may start with a topology such as `rack1/`.
    listedHosts: [...text.matchAll(/^host \s*(?:[^\s#]*\/)?([^\s#:]+)/gm)].map(([, host = ""]) => host),
    sockets: [...text.matchAll(/^socket \w+:(\w+) (\w+):\w+ (\w+)$/gm)].map(([, port = "", remote = "", state]) => ({
      localPort: Number.parseInt(port, 16),
      remoteAddress: state === "0A" ? null : remote,
    })),
  };
}

export async function readProcessConfiguration(
  access: HostSshClient,
  process: HostProcess,
): Promise<ProcessConfiguration> {
  const { pid, root = "", environment = {} } = process;
  const directory = resolveProcessPath(
    process,
    findArgument(process, "--configDir", "-c") ?? environment["FLINK_CONF_DIR"] ?? "",
  );
  const distribution = listClassPath(process).find((path) => /\/lib\/flink-dist[^/]*\.jar$/.test(path));
  const home = resolveProcessPath(
    process,
    distribution?.replace(/\/lib\/[^/]*$/, "") ?? environment["FLINK_HOME"] ?? "",
  );
  const argv = [
    "/bin/sh",
    "-c",
    buildReadConfigurationScript(),
    "sh",
    String(pid),
    `${root}${directory}`,
    `${root}${home}`,
  ] as const;
  const { text, problems } = await runReadAsProcessOwner(access, process, argv, (output) => /^read$/m.test(output));
  return { ...parseConfigurationOutput(process, text), directory, home, problems };
}
