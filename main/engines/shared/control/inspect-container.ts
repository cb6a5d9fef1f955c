import type { Command } from "../../../remote/ssh/access";
import type { Container } from "./service-control";
import { buildContainerRuntimeCommand } from "./container";

/**
 * The result of `docker inspect` or `podman inspect`. The container's environment and arguments are not read, because
 * they may contain secrets.
 */
export interface ContainerInspection extends Pick<
  Container,
  | "id"
  | "name"
  | "image"
  | "restartPolicy"
  | "isRemovedOnStop"
  | "composeProject"
  | "mounts"
  | "networkMode"
  | "address"
  | "ports"
> {
  readonly pid: number;
  /** The container's state, such as `running`, `exited` or `restarting`. */
  readonly status: string;
  /** The systemd unit that runs the container, from its PODMAN_SYSTEMD_UNIT label. */
  readonly systemdUnit: string;
  readonly isPod: boolean;
  readonly isSwarmTask: boolean;
}

const toLabelTemplate = (name: string): string => `(index .Config.Labels "${name}")`;
const fields = {
  id: ".ID",
  name: ".Name",
  image: ".Image",
  pid: ".State.Pid",
  status: ".State.Status",
  policy: ".HostConfig.RestartPolicy",
  autoRemove: ".HostConfig.AutoRemove",
  networkMode: ".HostConfig.NetworkMode",
  mounts: ".Mounts",
  ports: ".NetworkSettings.Ports",
  networks: ".NetworkSettings.Networks",
  compose: toLabelTemplate("com.docker.compose.project"),
  unit: toLabelTemplate("PODMAN_SYSTEMD_UNIT"),
  pod: toLabelTemplate("io.kubernetes.pod.name"),
  task: toLabelTemplate("com.docker.swarm.task.id"),
};
const format = `[${Object.values(fields)
  .map((field) => `{{json ${field}}}`)
  .join(",")}]`;

export function buildInspectCommand(
  runtime: Parameters<typeof buildContainerRuntimeCommand>[0],
  nameOrId: string,
): Command {
  return buildContainerRuntimeCommand(runtime, "container", "inspect", "--format", format, nameOrId);
}

type Fields = Readonly<Record<string, unknown>>;
export const asFields = (value: unknown): Fields =>
  typeof value === "object" && value !== null ? (value as Fields) : {};
export const asList = (value: unknown): readonly Fields[] => Object.values(asFields(value)).map(asFields);
export const asText = (value: unknown): string => (typeof value === "string" ? value : "");

/** Parses the JSON array that an inspection prints. It is empty if the inspection failed. */
export function parseInspectedValues(text: string): readonly unknown[] {
  try {
    return Object.values(asFields(JSON.parse(text)));
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}

/** Parses the output of `buildInspectCommand`. Returns null if it is not valid. */
export function parseContainerInspection(text: string): ContainerInspection | null {
  const values = parseInspectedValues(text);
  const read = (name: keyof typeof fields): unknown => values[Object.keys(fields).indexOf(name)];
  if (asText(read("id")) === "") return null;
  const { Name: policy, MaximumRetryCount: retries } = asFields(read("policy"));
  const networkMode = asText(read("networkMode"));
  const addresses = asList(read("networks")).map((network) => asText(network["IPAddress"]));
  return {
    id: asText(read("id")),
    name: asText(read("name")).replace(/^\//, ""),
    image: asText(read("image")),
    pid: Number(read("pid")),
    status: asText(read("status")),
    restartPolicy: `${asText(policy) || "no"}${policy === "on-failure" && Number(retries) > 0 ? `:${Number(retries)}` : ""}`,
    isRemovedOnStop: read("autoRemove") === true,
    networkMode,
    address: networkMode === "host" ? "" : (addresses.find((address) => address !== "") ?? ""),
    mounts: asList(read("mounts")).map((mount) => ({
      source: asText(mount["Source"]),
      destination: asText(mount["Destination"]),
      isWritable: mount["RW"] === true,
    })),
    ports: Object.entries(asFields(read("ports"))).flatMap(([port, bindings]) =>
      (port.endsWith("/tcp") ? asList(bindings) : []).map((binding) => ({
        port: Number.parseInt(port, 10),
        host: asText(binding["HostIp"]),
        hostPort: Number(binding["HostPort"]),
      })),
    ),
    composeProject: asText(read("compose")),
    systemdUnit: asText(read("unit")),
    isPod: asText(read("pod")) !== "",
    isSwarmTask: asText(read("task")) !== "",
  };
}
