import type { HostSshClient } from "../../../remote/ssh/access";
import { visitTableScript } from "../../../remote/ssh/visit-table";
import type { DiscoveryContext, HostProcess } from "../../api/discovery";
import { toHostReachableAddress } from "../../shared/control/container";
import { isAccountSwitchRefused } from "../../shared/control/host-access";
import { createDirectLaunchServiceControl, createScriptBasedServiceControl } from "../../shared/control/launch";
import { toLocalConnectAddress } from "../../shared/network/loopback";
import { getFileName, resolveHostPath } from "../../shared/paths";
import { serializeServiceControl, type ServiceControl } from "../../shared/control/service-control";
import { getInitialTlsSettings } from "../../shared/network/tls";
import {
  buildOptionScanScript,
  parseBootOptions,
  selectLaunchOptions,
  type BootOptions,
} from "../reading/option-files";
import type { MysqlSettings } from "../settings";

const serverNames = ["mysqld", "mariadbd", "mysqld-debug"];
const wrapperNames = ["mysqld_safe", "mariadbd-safe"];
export const mysqlProcessNames = [...serverNames, ...wrapperNames];

/** What the host says about a server, before Evenkeel has logged in. */
export interface Installation {
  readonly settings: MysqlSettings;
  readonly options: BootOptions["options"];
  /** The Unix sockets that may be the server's, most likely first. */
  readonly sockets: readonly string[];
  /** True if the host runs another server, which could own a socket that this server's options do not name. */
  readonly hasNeighbours: boolean;
}

/** With `--daemonize`, the first process stays until its child is ready. */
export function isServerProcess({ name, argv, pid }: HostProcess, all: readonly HostProcess[]): boolean {
  return (
    serverNames.includes(name) &&
    !argv.some((arg) => /^--(?:initialize|bootstrap|help|version|validate-config|wsrep[-_]recover)/.test(arg)) &&
    !all.some((other) => other.parentPid === pid && other.name === name)
  );
}

export function findArgument(argv: readonly string[], name: string): string | undefined {
  return argv
    .findLast((arg) => arg.replace(/^[^=]*/, (key) => key.replaceAll("_", "-")).startsWith(`--${name}=`))
    ?.replace(/^[^=]*=/, "");
}

/** Lists the option files that a server looks for, as its command line and installation directory determine them. */
export function listOptionFiles(
  argv: readonly string[],
  baseDirectory: string,
  startDirectory: string,
): readonly string[] {
  if (argv.includes("--no-defaults")) return [];
  const [only, extra] = ["defaults-file", "defaults-extra-file"].map((name) => findArgument(argv, name));
  const own = ["", "/", "/usr"].includes(baseDirectory)
    ? []
    : ["etc/my.cnf", "my.cnf"].map((file) => resolveHostPath(baseDirectory, file));
  const files =
    only === undefined ? ["/etc/my.cnf", "/etc/mysql/my.cnf", ...own, ...(extra === undefined ? [] : [extra])] : [only];
  return files.map((file) => resolveHostPath(startDirectory, file));
}

/** Returns `/usr` for `/usr/sbin/mysqld`. */
export function getBaseDirectory(program: string): string {
  return program.startsWith("/") ? resolveHostPath(program, "../..") : "";
}

export function buildDefaultSettings(context: DiscoveryContext): MysqlSettings {
  return {
    host: "127.0.0.1",
    port: 3306,
    peerHost: context.address,
    peerPort: 3306,
    otherAddresses: "",
    socket: "",
    peerAccount: "",
    user: "root",
    usesPassword: false,
    neverPromote: false,
    account: "mysql",
    control: "",
    processName: "mysqld",
    baseDirectory: "",
    dataDirectory: "",
    optionFiles: "",
    launchOptions: "",
    fileAccount: "",
    logFile: "",
    clustering: "",
    ...getInitialTlsSettings(context),
  };
}

const limits = { deadlineMs: 15_000, maxBytes: 1 << 20 };

/** Reads the options as the SSH account, and through sudo as the server's account if a file is closed to the former. */
export async function readOptions(
  access: HostSshClient,
  context: DiscoveryContext,
  settings: MysqlSettings,
  root: string,
): Promise<{ readonly options: BootOptions["options"]; readonly fileAccount: string }> {
  const script = buildOptionScanScript(settings, root);
  const own = parseBootOptions((await access.read(script, limits)).stdout, settings);
  const state = access.state();
  const isRoot = state.state === "ready" && state.isRoot;
  if (isRoot || (root === "" && own.unreadableFiles.length === 0)) return { options: own.options, fileAccount: "" };
  try {
    const { stdout } = await access.read(script, { ...limits, runAs: settings.account });
    return { options: parseBootOptions(stdout, settings).options, fileAccount: settings.account };
  } catch (error) {
    if (!isAccountSwitchRefused(context.describeReason(error))) throw error;
    return { options: own.options, fileAccount: "" };
  }
}

/** Applies the options that say where the server listens and keeps its files. */
export function applyOptions(
  settings: MysqlSettings,
  options: BootOptions["options"],
  control: ServiceControl,
): MysqlSettings {
  const [listensOn = ""] = (options["bind_address"]?.value ?? "").split(",");
  const port = Number(options["port"]?.value) || 3306;
  const address = toHostReachableAddress(control, listensOn === "::" ? "" : listensOn, port);
  return {
    ...settings,
    host: toLocalConnectAddress(address.host),
    port: address.port,
    peerPort: address.port,
    dataDirectory: (options["datadir"]?.value ?? settings.dataDirectory).replace(/(.)\/$/, "$1"),
  };
}

export async function inspectProcess(
  access: HostSshClient,
  context: DiscoveryContext,
  process: HostProcess,
  hasNeighbours: boolean,
): Promise<Installation> {
  const { argv, root = "" } = process;
  const wrapper = (await context.processes()).find(
    ({ pid, name }) => pid === process.parentPid && wrapperNames.includes(name),
  );
  const baseDirectory = getBaseDirectory(process.program || (argv[0] ?? ""));
  // The server changes to its data directory, so the directory in which it was started can only be guessed.
  const startDirectory = wrapper?.workingDirectory || baseDirectory;
  const optionFiles = listOptionFiles(argv, baseDirectory, startDirectory);
  const control = describeControl(process, wrapper, startDirectory, optionFiles, hasNeighbours);
  const found = {
    ...buildDefaultSettings(context),
    account: root === "" ? process.account : "root",
    control: serializeServiceControl(control),
    processName: process.name,
    baseDirectory,
    dataDirectory: process.workingDirectory || "/var/lib/mysql",
    optionFiles: optionFiles.join(":"),
    launchOptions: selectLaunchOptions(argv).join(" "),
  };
  const { options, fileAccount } = await readOptions(access, context, found, root);
  const configured = options["socket"]?.value;
  const settings = { ...applyOptions(found, options, control), fileAccount, logFile: process.outputFile };
  const sockets =
    configured === undefined
      ? await listListeningSockets(access, process)
      : [resolveHostPath(settings.dataDirectory, configured)];
  return { settings, options, sockets, hasNeighbours: hasNeighbours && configured === undefined && root === "" };
}

/** Lists the sockets in the process's network namespace that look like a server's. `mysqlx.sock` has another protocol. */
async function listListeningSockets(access: HostSshClient, { pid }: HostProcess): Promise<readonly string[]> {
  const script = `${visitTableScript}
table=/proc/${pid}/net/unix; [ -r $table ] || table=/proc/self/net/unix
ek_listener() { case $4:$8 in 00010000:/*) shift 7; echo "$*" ;; esac; }
for _ in 1 2; do ek_table $table ek_listener; done`;
  const paths = [...new Set((await access.read(script, limits)).stdout.split("\n"))];
  return paths.filter((path) => /(?:mysql(?!x)|mariadb)[^/]*\.sock$/.test(path)).toSorted();
}

/**
 * Describes how a server without a service manager is started. mysqld_safe is not stopped, because it exits automatically
 * when the server shuts down cleanly.
 */
function describeControl(
  process: HostProcess,
  wrapper: HostProcess | undefined,
  startDirectory: string,
  optionFiles: readonly string[],
  hasNeighbours: boolean,
): ServiceControl {
  const [program = "", ...args] = process.argv;
  const launch = {
    workingDirectory: startDirectory,
    match: listIdentifyingArguments(args, hasNeighbours),
    files: findArgument(args, "defaults-file") === undefined ? [] : optionFiles,
  };
  if (wrapper === undefined) {
    // After an upgrade, the kernel marks the program's path as deleted.
    const path = process.program.replace(/ \(deleted\)$/, "") || program;
    return createDirectLaunchServiceControl(process, { ...launch, argv: [path, ...args] });
  }
  // The wrapper's command line starts with its interpreter.
  const [script = "", ...scriptArgs] = wrapper.argv.slice(wrapper.argv.findIndex((arg) => /[_-]safe$/.test(arg)));
  const isInBase = !script.startsWith("/") && script.includes("/");
  const start = isInBase ? resolveHostPath(getBaseDirectory(process.program), `bin/${getFileName(script)}`) : script;
  return createScriptBasedServiceControl(process, { ...launch, start: [start, ...scriptArgs], foreground: true });
}

/**
 * Chooses the arguments that tell a server from others on its host. A single server is recognised by its process name,
 * because a server that someone has restarted with other arguments must not pass for stopped.
 */
function listIdentifyingArguments(args: readonly string[], hasNeighbours: boolean): readonly string[] {
  if (!hasNeighbours) return [];
  const specific = args.filter((arg) => /^--(?:defaults-(?:extra-)?file|socket|pid-file|port)=/.test(arg));
  return specific.length > 0 ? specific : [args.join("")];
}
