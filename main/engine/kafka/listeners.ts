import { isLoopback } from "../shared/loopback";
import { parseKafkaResponse, throwOnErrorCode } from "./parsers";

export const listenerConfigKeys = ["listeners", "advertised.listeners"];

/**
 * Returns the listeners that accept remote connections but advertise a loopback address, from the broker's
 * `DescribeConfigs` response. A listener that is also bound to loopback is intentionally local and is skipped.
 */
export function parseMisadvertisedListeners(text: string): readonly string[] {
  const results = parseKafkaResponse("the broker's listeners", text).objects("results");
  results.forEach(throwOnErrorCode);
  const configs = results.flatMap((result) => result.objects("configs"));
  const list = (setting: string) =>
    (configs.find((one) => one.text("name") === setting)?.textOrNull("value") ?? "").split(",").flatMap((entry) => {
      const [, name = "", host] = /^\s*(\w+):\/\/(.*):\d+\s*$/.exec(entry) ?? [];
      return host === undefined ? [] : [{ entry: entry.trim(), name: name.toUpperCase(), isLocal: isLoopback(host) }];
    });
  const local = new Set(list("listeners").flatMap(({ name, isLocal }) => (isLocal ? [name] : [])));
  return list("advertised.listeners")
    .filter(({ name, isLocal }) => isLocal && !local.has(name))
    .map(({ entry }) => entry);
}
