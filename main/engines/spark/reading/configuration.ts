import { createMessage } from "../../../../contract/i18n/message";
import { redact } from "../../../../contract/logic/redact";
import { ParseError, ValueUnavailableError } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { HostProcess } from "../../api/discovery";
import { parseFilteredProperties } from "../../shared/config-files/properties";
import { mapPathToHost } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/control/service-control";
import { findSystemProperty } from "../../shared/process/java-process";
import { type ProcessMatcher, buildForEachProcessScript } from "../../shared/process/process-liveness";
import type { SparkMemberConfig } from "../settings";

/** Only these options leave the host. */
const optionNames = [
  "spark.deploy.recoveryMode",
  "spark.deploy.recoveryDirectory",
  "spark.deploy.recoveryTimeout",
  "spark.deploy.zookeeper.url",
  "spark.deploy.zookeeper.dir",
  "spark.deploy.defaultCores",
  "spark.worker.timeout",
  "spark.decommission.enabled",
  "spark.master.ui.decommission.allow.mode",
  "spark.ui.killEnabled",
  "spark.master",
  "spark.master.ui.port",
  "spark.worker.ui.port",
  "spark.history.ui.port",
  "spark.history.fs.logDirectory",
  "spark.eventLog.dir",
  "spark.local.dir",
] as const;

export type SparkOptions = Readonly<Partial<Record<(typeof optionNames)[number], string>>>;

export interface SparkConfiguration {
  /** The command line over the properties file. The file may have been edited since the start. */
  readonly current: SparkOptions;
  /** What the next start would use. */
  readonly next: SparkOptions;
  /** The masters that a worker registers with or, for another daemon, those that applications are submitted to. */
  readonly masters: readonly string[];
  readonly absentFiles: readonly string[];
}

/**
 * Defines shell functions that print the wanted options with builtins. The shell drops the separators of a command line, so a
 * value ends where the next argument seems to begin.
 */
export const printOptionsFunctions = `spark_flags() { case $2 in *-Dspark.*) for key in ${optionNames.join(" ")}; do case $2 in *"-D$key="*)
  value=\${2##*"-D$key="}; value=\${value#[\\"\\']}; value=\${value%%-[-DX][a-zX]*}; value=\${value%%-javaagent*}; value=\${value%%-verbose*}; value=\${value%%org.apache.spark.*}
  printf '%s\\n' "$1 $key=\${value%%[[:blank:]\\"\\'\\\\]*}";; esac; done;; esac; }
spark_files() { for file in "$1" "$2"; do [ -r "$file" ] || { [ ! -e "$file" ] && { [ -x "\${file%/*}" ] || { [ ! -e "\${file%/*}" ] && [ -x "\${file%/*/*}/" ]; }; }; } || { echo "closed $file"; return; }
    [ -e "$file" ] || echo "absent $file"; done
  [ ! -r "$1" ] || while read -r line || [ "$line" ]; do case \${line%%[=:[:blank:]]*} in ${optionNames.join("|")}) case $line in *://*:*@*) ;; *) printf 'file %s\\n' "$line";; esac;; esac; done <"$1"
  [ ! -r "$2" ] || while read -r line || [ "$line" ]; do line=\${line%%#*}
    case $line in *SPARK_"$3"_OPTS*|*SPARK_DAEMON_JAVA_OPTS*|-D*) spark_flags script "$line";; esac; done <"$2"; echo complete; }`;

export function buildConfigurationScript({ settings }: SparkMemberConfig, matcher: ProcessMatcher): string {
  const control = parseServiceControl(settings.control);
  // A file that is not on a volume can be reached only through the running container.
  const files = [settings.configFile, `${settings.configurationDirectory}/spark-env.sh`].map((path) => {
    const onHost = mapPathToHost(control, path);
    return onHost === null ? `"$root"${quoteShellArgs([path])}` : quoteShellArgs([onHost]);
  });
  const printArguments = `case $line in *spark.launcher.Main*) continue;; esac; root=$p/root; echo running; spark_flags launch "$line"
 case $line in *Worker*spark://*) line=\${line##*spark://}; printf '%s\\n' "launch spark.master=spark://\${line%%--*}";; esac`;
  return `${printOptionsFunctions}\nroot=/proc/0/root\n${buildForEachProcessScript(matcher, printArguments)}\nspark_files ${files.join(" ")} ${quoteShellArgs([settings.kind.toUpperCase()])}`;
}

/** Formats the wanted options of a command line for the `launchOptions` setting. */
export function formatLaunchOptions(process: HostProcess): string {
  const url = process.argv.find((arg) => arg.startsWith("spark://"));
  return optionNames
    .flatMap((name) => {
      const value = (name === "spark.master" ? url : undefined) ?? findSystemProperty(process, name);
      return value === undefined ? [] : [redact(`${name}=${value}`)];
    })
    .join(" ");
}

/**
 * ```
 * running
 * launch spark.deploy.recoveryMode=ZOOKEEPER
 * file spark.worker.timeout 30
 * complete
 * ```
 */
export function parseSparkConfiguration(text: string, launchOptions: string): SparkConfiguration {
  const closed = /^closed (.*)/m.exec(text)?.[1];
  if (closed !== undefined) throw new ValueUnavailableError(createMessage("spark/file-unread", { file: closed }));
  if (!/^complete$/m.test(text)) throw new ParseError("Spark's configuration", text);
  const read = (label: string, from = text): SparkOptions =>
    Object.fromEntries([...parseFilteredProperties(label, from)].filter(([, value]) => !/[$`]/.test(value)));
  const launch = read("launch", /^running$/m.test(text) ? text : launchOptions.replaceAll(/^| /g, "\nlaunch "));
  const current = { ...read("file"), ...launch };
  const masters = /^spark:\/\/(.*)/.exec(current["spark.master"] ?? "")?.[1]?.match(/[^,]+:\d+/g) ?? [];
  return {
    current,
    next: { ...current, ...read("script") },
    masters,
    absentFiles: text.match(/(?<=^absent ).*/gm) ?? [],
  };
}

export interface RecoveryStore {
  readonly mode: string;
  readonly directory: string;
  readonly zooKeepers: string;
}

/** Spark takes a mode that it does not know for NONE, without a warning. */
export function readRecoveryStore(options: SparkOptions): RecoveryStore {
  const mode = options["spark.deploy.recoveryMode"] ?? "";
  if (["FILESYSTEM", "ROCKSDB", "CUSTOM"].includes(mode))
    return { mode, directory: options["spark.deploy.recoveryDirectory"] ?? "", zooKeepers: "" };
  if (mode !== "ZOOKEEPER") return { mode: "NONE", directory: "", zooKeepers: "" };
  const [zooKeepers = "", chroot = ""] = (options["spark.deploy.zookeeper.url"] ?? "").split(/(\/.+)/);
  return { mode, directory: `${chroot}${options["spark.deploy.zookeeper.dir"] ?? "/spark"}`, zooKeepers };
}

/** Leaves out the ZooKeeper servers, since two lists can name the same ensemble. */
export function formatStore({ mode, directory }: RecoveryStore): string {
  return `${mode} ${directory}`.trim();
}

export function toLocalDirectory(url: string): string | null {
  return /^(?:file:(?:\/\/)?)?(\/.*)/.exec(url)?.[1] ?? null;
}
