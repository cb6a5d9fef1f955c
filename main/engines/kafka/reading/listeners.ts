import { isLocalOnlyAddress, isLoopback } from "../../shared/network/loopback";
import { parseKafkaResponse, throwOnErrorCode } from "./parsers";

export const clientFacingConfigKeys = ["listeners", "advertised.listeners", "offsets.topic.replication.factor"];

/** The settings of one broker that decide whether clients can use it. */
export interface ClientFacingSettings {
  /**
   * The listeners that accept remote connections but advertise a loopback or wildcard address. A listener that is also
   * bound to loopback is intentionally local and is not listed.
   */
  readonly listeners: readonly string[];
  /** The advertised addresses of the listeners that accept remote connections. */
  readonly advertised: readonly { readonly host: string; readonly port: number }[];
  /** The replication factor with which the broker would create the consumer offsets topic; null if not reported. */
  readonly offsetsReplicas: number | null;
}

/** Parses the broker's `DescribeConfigs` response. */
export function parseClientFacingSettings(text: string): ClientFacingSettings {
  const results = parseKafkaResponse("the broker's listeners", text).objects("results");
  results.forEach(throwOnErrorCode);
  const configs = results.flatMap((result) => result.objects("configs"));
  const findValue = (setting: string): string =>
    configs.find((one) => one.text("name") === setting)?.textOrNull("value") ?? "";
  const list = (setting: string) =>
    findValue(setting)
      .split(",")
      .flatMap((entry) => {
        const [, name = "", host, port] = /^\s*(\w+):\/\/(.*):(\d+)\s*$/.exec(entry) ?? [];
        return host === undefined ? [] : [{ entry: entry.trim(), name: name.toUpperCase(), host, port: Number(port) }];
      });
  const local = new Set(list("listeners").flatMap(({ name, host }) => (isLoopback(host) ? [name] : [])));
  const advertised = list("advertised.listeners").filter(({ name }) => !local.has(name));
  return {
    listeners: advertised.filter(({ host }) => isLocalOnlyAddress(host)).map(({ entry }) => entry),
    advertised: advertised.map(({ host, port }) => ({ host, port })),
    offsetsReplicas: Number(findValue("offsets.topic.replication.factor")) || null,
  };
}
