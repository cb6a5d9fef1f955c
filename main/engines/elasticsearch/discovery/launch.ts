// Works out where a node is installed, and how it was started.
import type { ServiceControl } from "../../../../contract/model/control";
import type { HostProcess } from "../../api/discovery";
import { createScriptBasedServiceControl } from "../../shared/control/launch";
import { findArgument, findSystemProperty, resolveProcessPath } from "../../shared/process/java-process";
import { type Product, products } from "../settings";

/** Since Elasticsearch 8, a second JVM starts the server and has its options. With `-d` that JVM exits. */
const launcherClass = "org.elasticsearch.launcher.CliToolLauncher";

export interface Installation {
  readonly home: string;
  readonly configFile: string;
  /** The arguments of the start script. Null if they ended with the launcher. */
  readonly args: readonly string[] | null;
  /** The process that has the environment and the output of the start script. */
  readonly started: HostProcess;
}

export function isServerProcess({ argv }: HostProcess, product: Product): boolean {
  const { mainClass } = products[product];
  return argv.some((arg) => arg === mainClass || arg.endsWith(`/${mainClass}`));
}

export function locateInstallation(product: Product, server: HostProcess, all: readonly HostProcess[]): Installation {
  const launcher = all.find(({ pid, argv }) => pid === server.parentPid && argv.includes(launcherClass));
  const started = launcher ?? server;
  const prefix = product === "opensearch" ? "opensearch" : "es";
  const libraries = findArgument(server, "--module-path") ?? "";
  const home = findSystemProperty(started, `${prefix}.path.home`) ?? libraries.replace(/\/lib$/, "");
  const isPackage = /^(?:deb|rpm)$/.test(findSystemProperty(server, `${prefix}.distribution.type`) ?? "");
  const directory =
    findSystemProperty(started, `${prefix}.path.conf`) ??
    server.environment?.[`${prefix.toUpperCase()}_PATH_CONF`] ??
    (isPackage ? `/etc/${product}` : `${home}/config`);
  const at = started.argv.indexOf(launcher === undefined ? products[product].mainClass : launcherClass);
  return {
    home,
    configFile: `${resolveProcessPath(started, directory).replace(/\/$/, "")}/${product}.yml`,
    args: at < 0 ? null : started.argv.slice(at + 1),
    started,
  };
}

/** Returns the value of an argument such as `-Epath.data=/srv/data` or `-E path.data=/srv/data`. */
export function findSettingArgument({ args }: Installation, setting: string): string | undefined {
  const assignment = args?.map((arg) => arg.replace(/^-E/, "")).findLast((arg) => arg.startsWith(`${setting}=`));
  return assignment?.slice(setting.length + 1);
}

/** A node that no service manager controls is started with the vendor's script again, so that jvm.options is read again. */
export function detectServiceControl(
  product: Product,
  server: HostProcess,
  installation: Installation,
): ServiceControl {
  // The launcher's own entry takes its child for a second server in the unit.
  if (server.service.kind !== "plain") return server.service;
  const { home, configFile, started } = installation;
  const args = installation.args ?? ["-d"];
  const directoryArgument = server.argv.find((arg) => /^-D(?:es|opensearch)\.path\.conf=/.test(arg));
  return createScriptBasedServiceControl(started, {
    start: [`${home}/bin/${product}`, ...args],
    ...(!args.some((arg) => arg === "-d" || arg === "--daemonize") && { foreground: true }),
    workingDirectory: home,
    files: [configFile],
    match: [products[product].mainClass, directoryArgument ?? `${home}/lib`],
  });
}
