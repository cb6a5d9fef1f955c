// Reads the addresses at which Kafka servers look for each other. They may differ from those that clients are given.
import type { Inquiry } from "../../../api/investigation";
import { resolveLookups } from "../../../api/lookups";
import { buildPropertyAllowlistCommand, parseFilteredProperties } from "../../../shared/config-files/properties";
import { isLocalOnlyAddress } from "../../../shared/network/loopback";
import { filterFile } from "../../../shared/start/server-files/read";
import { locateConfigFile } from "../../recovery/safety/launch-settings";
import type { KafkaServer } from "../../snapshot";

type Settings = ReadonlyMap<string, string>;

interface Address {
  readonly host: string;
  readonly port: number;
}

const filter = buildPropertyAllowlistCommand("line", [
  "listeners",
  "advertised.listeners",
  "inter.broker.listener.name",
  "security.inter.broker.protocol",
  "controller.quorum.voters",
]);

/** A server that has not joined answers no request, so its file is read. The result is empty if that is not possible. */
export async function readListenerSettings({ read }: Inquiry<unknown>, server: KafkaServer): Promise<Settings> {
  const file = await resolveLookups(read, (lookUp) => filterFile(server, lookUp, locateConfigFile(server), filter));
  return parseFilteredProperties("line", file.kind === "read" ? file.text : "");
}

/** Finds the inter-broker listener in a list such as `INTERNAL://k1:9092,CLIENTS://k1.example.com:9094`. */
export function findReplicationAddress(settings: Settings): Address | null {
  const name =
    settings.get("inter.broker.listener.name") ?? settings.get("security.inter.broker.protocol") ?? "PLAINTEXT";
  return findAddress(settings.get("advertised.listeners") ?? settings.get("listeners"), `${name}://`);
}

/** Finds a controller in a list such as `1@q1:9093,2@q2:9093`. A dynamic quorum has none, and uses its listener. */
export function findControllerAddress(settings: Settings, { nodeId, memberConfig }: KafkaServer): Address | null {
  const { controllerHost: host, controllerPort: port } = memberConfig.settings;
  const listed = findAddress(settings.get("controller.quorum.voters"), `${nodeId}@`);
  return listed ?? (isLocalOnlyAddress(host) ? null : { host, port });
}

function findAddress(list: string | undefined, prefix: string): Address | null {
  const entries = (list ?? "").split(",").map((one) => one.trim());
  const entry = entries.find((one) => one.toUpperCase().startsWith(prefix.toUpperCase()));
  const [, host, port] = /^\[?([\w.:-]+?)\]?:(\d+)$/.exec(entry?.slice(prefix.length) ?? "") ?? [];
  return host === undefined ? null : { host, port: Number(port) };
}
