import type { Command } from "../../../remote/ssh/access";
import { isLoopback } from "../network/loopback";
import { getUnderlyingProcessControl, type Container, type ServiceControl } from "./service-control";

/** Returns the container in which the member runs, regardless of how it is stopped and started. */
export function findContainer(control: ServiceControl | null): Container | null {
  const direct = getUnderlyingProcessControl(control);
  return direct?.kind === "container" ? direct.container : null;
}

/** Returns true if the member runs in a container that does not use its host's network. */
export function hasOwnNetwork(control: ServiceControl | null): boolean {
  return (findContainer(control)?.address ?? "") !== "";
}

type Runtime = Pick<Container, "runtime" | "runAs" | "ownerUid">;

/**
 * Returns the start of a command line that invokes the container runtime. For a rootless runtime it sets
 * XDG_RUNTIME_DIR, which the runtime needs to find its state and which sudo does not set.
 */
export function getContainerRuntimeArgv({ runtime, ownerUid }: Runtime): Command["argv"] {
  if (ownerUid === undefined) return [runtime];
  const directory = `/run/user/${ownerUid}`;
  const socket = runtime === "docker" ? [`DOCKER_HOST=unix://${directory}/docker.sock`] : [];
  return ["env", `XDG_RUNTIME_DIR=${directory}`, ...socket, runtime];
}

export function buildContainerRuntimeCommand(container: Runtime, ...args: readonly string[]): Command {
  return {
    argv: [...getContainerRuntimeArgv(container), ...args],
    ...(container.runAs !== "" && { runAs: container.runAs }),
  };
}

/**
 * Converts a path inside the server's container to the corresponding host path, which is usable even while the
 * container is stopped. Returns null if the container path is not on a mounted volume.
 */
export function mapPathToHost(control: ServiceControl | null, path: string): string | null {
  const container = findContainer(control);
  if (container === null) return path;
  const [mount] = container.mounts
    .filter(({ destination }) => `${path}/`.startsWith(`${destination.replace(/\/$/, "")}/`))
    .sort((one, other) => other.destination.length - one.destination.length);
  if (mount === undefined || mount.source === "") return null;
  return `${mount.source}${path.slice(mount.destination.replace(/\/$/, "").length)}`;
}

/** The reverse of `mapPathToHost`. A path that is on none of the container's volumes is returned as it is. */
export function mapPathFromHost(control: ServiceControl | null, hostPath: string): string {
  const mounts = findContainer(control)?.mounts ?? [];
  const mount = mounts.find(({ source }) => source !== "" && `${hostPath}/`.startsWith(`${source}/`));
  return mount === undefined ? hostPath : `${mount.destination}${hostPath.slice(mount.source.length)}`;
}

/** Maps the server's listen address to the address at which its host can connect to it. */
export function toHostReachableAddress(
  control: ServiceControl | null,
  host: string,
  port: number,
): { readonly host: string; readonly port: number } {
  const container = findContainer(control);
  if (container === null) return { host, port };
  // A published port is preferred because the bridge address can change with each start.
  const published = container.ports.find((one) => one.port === port);
  if (published !== undefined) {
    const isAnywhere = ["", "0.0.0.0", "::"].includes(published.host);
    return { host: isAnywhere ? "127.0.0.1" : published.host, port: published.hostPort };
  }
  const isLocal = isLoopback(host) || ["", "*", "0.0.0.0", "::"].includes(host);
  return { host: container.address !== "" && isLocal ? container.address : host, port };
}

const noRuntimeScript = 'echo "$1 must run in a container that Docker and Podman do not list." >&2; exit 1';

/**
 * Returns true if the command is the always-failing placeholder that `buildHostOrContainerCommand` builds when the container
 * runtime is unknown.
 */
export function isUnknownContainerRuntimeCommand({ argv }: Command): boolean {
  return argv.includes(noRuntimeScript);
}

/**
 * Builds the command that runs one of the server's tools as the server's account, with paths as the server sees them.
 * For a stopped container the tool runs in a temporary container with the same image, volumes and network.
 */
export function buildHostOrContainerCommand(
  control: ServiceControl | null,
  account: string,
  argv: Command["argv"],
  state: "running" | "stopped",
): Command {
  const container = findContainer(control);
  if (container === null) return { argv, runAs: account };
  const { name, user, image, mounts, networkMode, isRemovedOnStop, unit } = container;
  // If the container runtime is unknown, return a command that fails with an explanation. The tool must never run
  // directly on the host.
  if (container.runtime === "other") return { argv: ["/bin/sh", "-c", noRuntimeScript, "sh", argv[0]] };
  if (state === "running") return buildContainerRuntimeCommand(container, "exec", "-i", "-u", user, name, ...argv);
  const volumes =
    isRemovedOnStop || unit !== undefined
      ? mounts
          .filter(({ source }) => source !== "")
          .flatMap(({ source, destination, isWritable }) => [
            "-v",
            `${source}:${destination}${isWritable ? "" : ":ro"}`,
          ])
      : ["--volumes-from", name];
  const network = networkMode === "" || networkMode === "default" ? [] : ["--network", networkMode];
  const [program, ...args] = argv;
  // Drop the MKNOD capability, because no tool needs it and a confined container runtime cannot grant it.
  const options = ["--rm", "-i", "--cap-drop", "MKNOD", "-u", user, ...network, ...volumes, "--entrypoint", program];
  return buildContainerRuntimeCommand(container, "run", ...options, image, ...args);
}
