import type { HostProcess } from "../../api/discovery";
import { toHostReachableAddress, hasOwnNetwork, mapPathToHost } from "../control/container";

/**
 * Returns the value of the Java system property `-Dname=value`. If it is repeated, the last one is used, as in the JVM.
 */
export function findSystemProperty({ argv }: HostProcess, name: string): string | undefined {
  return argv.findLast((arg) => arg.startsWith(`-D${name}=`))?.slice(name.length + 3);
}

/** Returns the entries of a Java process's class path, which may be relative paths. */
export function listClassPath({ argv, environment }: HostProcess): readonly string[] {
  const at = argv.findIndex((arg) => ["-cp", "-classpath", "--class-path"].includes(arg));
  return ((at < 0 ? environment?.["CLASSPATH"] : argv[at + 1]) ?? "").split(":").filter((path) => path !== "");
}

/**
 * Resolves a path against the process's working directory. For a container, the result is a path inside the container.
 */
export function resolveProcessPath({ workingDirectory }: HostProcess, path: string): string {
  return path === "" || path.startsWith("/") || workingDirectory === ""
    ? path
    : `${workingDirectory.replace(/\/$/, "")}/${path}`;
}

/**
 * Converts a comma-separated list of paths as the server sees them to paths on the host. Container paths that are not
 * on a volume are omitted.
 */
export function mapServerPathsToHost(process: HostProcess, paths: string): string {
  return paths
    .split(",")
    .flatMap((path) => (path === "" ? [] : (mapPathToHost(process.service, resolveProcessPath(process, path)) ?? [])))
    .join(",");
}

/**
 * Returns the address at which the host can connect to the server. Names from a container's own network do not resolve
 * on the host.
 */
export function mapServerAddressToHost(
  { service }: HostProcess,
  host: string,
  port: number,
): { readonly host: string; readonly port: number } {
  return toHostReachableAddress(service, hasOwnNetwork(service) ? "0.0.0.0" : host, port);
}

/** Removes variables from an environment. */
export function omitEnvironmentVariables(
  environment: Readonly<Record<string, string>>,
  isOmitted: (name: string) => boolean,
): Record<string, string> {
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !isOmitted(name)));
}

/** Returns the value of an argument such as `--configDir /opt/flink/conf`. */
export function findArgument({ argv }: Pick<HostProcess, "argv">, ...names: readonly string[]): string | null {
  const at = argv.findLastIndex((arg) => names.includes(arg));
  return at < 0 ? null : (argv[at + 1] ?? null);
}
