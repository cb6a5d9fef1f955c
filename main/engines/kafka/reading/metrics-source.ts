import type { HostProcess } from "../../api/discovery";
import { findSystemProperty, mapServerAddressToHost } from "../../shared/process/java-process";
import { toLocalConnectAddress } from "../../shared/network/loopback";
import type { KafkaMemberConfig } from "../settings";

type MetricsSettings = Pick<
  KafkaMemberConfig["settings"],
  "metricsSource" | "metricsHost" | "metricsPort" | "metricsUser"
>;

interface MetricsEndpoint {
  readonly source: string;
  readonly host: string;
  readonly port: number;
}

/**
 * Finds the source of a broker's metrics in its command line, preferring the one that costs the broker least. Sources
 * that require a login or TLS are skipped, so that discovery causes no password prompt for a chart.
 */
export function findMetricsSource(process: HostProcess): MetricsSettings {
  const found = findJmx(process) ?? findJolokia(process) ?? findExporter(process);
  if (found === null) return { metricsSource: "", metricsHost: "127.0.0.1", metricsPort: 0, metricsUser: "" };
  const { host, port } = mapServerAddressToHost(process, toLocalConnectAddress(found.host), found.port);
  return { metricsSource: found.source, metricsHost: host, metricsPort: port, metricsUser: "" };
}

const toEndpoint = (source: string, host: string, port: number): MetricsEndpoint | null =>
  Number.isInteger(port) && port > 0 && port < 65_536 ? { source, host, port } : null;

function findJmx(process: HostProcess): MetricsEndpoint | null {
  const find = (name: string): string | undefined =>
    findSystemProperty(process, `com.sun.management.jmxremote.${name}`);
  const isOpen = ["authenticate", "ssl"].every((name) => find(name)?.toLowerCase() === "false");
  return isOpen ? toEndpoint("jmx", find("host") ?? "", Number(find("port"))) : null;
}

/** Returns the options of `-javaagent:PATH=OPTIONS` if the agent's file name matches. */
function findAgentOptions({ argv }: HostProcess, name: RegExp): string | null {
  for (const arg of argv) {
    const [, file, options = ""] = /^-javaagent:(?:[^=]*\/)?([^=/]+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (file !== undefined && name.test(file)) return options;
  }
  return null;
}

/** Reads options such as `port=8778,host=0.0.0.0`. */
function findJolokia(process: HostProcess): MetricsEndpoint | null {
  const options = findAgentOptions(process, /jolokia/i);
  if (options === null || /(?:^|,)(?:user=|config=|agentContext=|protocol=https)/.test(options)) return null;
  const find = (name: string): string | undefined => new RegExp(`(?:^|,)${name}=([^,]*)`).exec(options)?.[1];
  return toEndpoint("jolokia", find("host") ?? "", Number(find("port") ?? 8778));
}

/** Reads options such as `7071:/etc/exporter.yaml` or `10.0.0.1:7071:/etc/exporter.yaml`. */
function findExporter(process: HostProcess): MetricsEndpoint | null {
  const options = findAgentOptions(process, /prometheus|jmx.exporter/i);
  const [, host = "", port] = /^(?:([\w.-]+|\[.+\]):)?(\d+):/.exec(options ?? "") ?? [];
  return toEndpoint("prometheus", host, Number(port));
}
