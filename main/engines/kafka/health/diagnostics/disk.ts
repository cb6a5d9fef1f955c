// Finds the topic that fills a broker's disk, and the command that shortens it.
import { readFacts } from "../../../../../contract/i18n/facts";
import type { Cause, RepairCommand } from "../../../../../contract/model/diagnosis";
import { formatHostAndPort } from "../../../../remote/probe/parse/connection-outcomes";
import type { Probe } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { CheckResult, Inquiry, MeasuredContent, ServerFiles } from "../../../api/investigation";
import { mapPathFromHost } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { createCause, selectSubject } from "../../../shared/investigate/causes";
import { checkDiskUsage } from "../../../shared/investigate/check-disk";
import { locateTool } from "../../../shared/investigate/locate-tool";
import { createPathStateProbe, listHostPaths } from "../../../shared/investigate/path-state";
import { offsetsTopic } from "../common";
import { parseKafkaResponse, throwOnErrorCode } from "../../reading/parsers";
import { buildKafkaRequest, getLogDirectoryPaths, type KafkaMemberConfig } from "../../settings";
import { findBrokerForAdminRequests, findServer, type KafkaServer, type KafkaSnapshot } from "../../snapshot";
import type { FullDirectoryFacts } from "../facts";

const mebibyte = 1 << 20;
const topicResourceType = 2;

const entries = [
  { pattern: /^__cluster_metadata-0$/, content: "kafka/content.metadata" },
  { pattern: /-stray$/, content: "kafka/content.stray" },
  { pattern: /^(?<name>.+)-\d+$/, content: "kafka/content.topic" },
] as const;

export function listKafkaFiles(memberConfig: KafkaMemberConfig): ServerFiles {
  const { isBroker, dataDirectory, configFile, logFile, control } = memberConfig.settings;
  const toServerPath = (path: string): string => mapPathFromHost(parseServiceControl(control), path);
  const paths = new Set([...(isBroker ? getLogDirectoryPaths(memberConfig) : []), dataDirectory]);
  return {
    directories: [
      ...[...paths].map(
        (path) => ({ path: toServerPath(path), content: "investigate/content.data", entries }) as const,
      ),
      { path: toServerPath(logFile.replace(/\/[^/]*$/, "")), content: "investigate/content.logs" },
    ],
    configuration: [configFile],
  };
}

/** The sizes that a broker reports leave out other files, so the file system is measured. */
export async function checkLogDirectory(inquiry: Inquiry<KafkaSnapshot>): Promise<CheckResult> {
  const [server] = selectSubject(inquiry);
  const paths =
    server === undefined
      ? []
      : listHostPaths(server, [readFacts<FullDirectoryFacts>(inquiry.finding.facts).path ?? ""]);
  if (server === undefined || paths.length === 0) return {};
  const states = await inquiry.read(server.node, createPathStateProbe(server, paths));
  if (states.kind !== "value") return { unread: [states.reason] };
  const mountedOn = states.value[0]?.fileSystem?.mountedOn;
  return mountedOn === undefined ? {} : checkDiskUsage(inquiry, server.node, mountedOn);
}

/** Returns null if no broker can say how the topic is cleaned up. */
export async function explainTopicSize(
  inquiry: Inquiry<KafkaSnapshot>,
  { server, content, name: topic, bytes }: MeasuredContent,
): Promise<Cause | null> {
  const { snapshot, read } = inquiry;
  if (content !== "kafka/content.topic") return null;
  const facts = { member: server.member, topic, bytes };
  if (topic === offsetsTopic) return createCause("kafka/cause.offsets-large", facts);
  const broker = findBrokerForAdminRequests(snapshot);
  const settings = broker === null ? null : await read(broker.node, createTopicProbe(broker.memberConfig, topic));
  if (broker === null || settings?.kind !== "value") return null;
  if (!settings.value.get("cleanup.policy")?.includes("delete"))
    return createCause("kafka/cause.topic-compacted", facts);

  // Half of a partition's present size is a starting point that the operator can change.
  const nodeId = findServer(snapshot, server.member)?.nodeId ?? -1;
  const held = snapshot.partitions.filter((one) => one.topic === topic && one.replicas.includes(nodeId));
  const keptBytes = Math.max(1, Math.floor(bytes / Math.max(1, held.length) / 2 / mebibyte)) * mebibyte;
  const segmentBytes = Number(settings.value.get("segment.bytes"));
  const commands = [await buildRetentionCommand(inquiry, broker, topic, keptBytes)];
  const cause = server.isStopped ? "stopped" : "running";
  return createCause("kafka/cause.topic-large", { ...facts, keptBytes, segmentBytes, cause }, { commands });
}

async function buildRetentionCommand(
  inquiry: Inquiry<unknown>,
  { node, memberConfig: { settings } }: KafkaServer,
  topic: string,
  keptBytes: number,
): Promise<RepairCommand> {
  const installation = { configFile: settings.configFile, usualHomes: ["/opt/kafka", "/usr/local/kafka"] };
  const tool = await locateTool(inquiry, node, ["kafka-configs.sh", "kafka-configs"], installation);
  const login = settings.tls || settings.user !== "" ? ["--command-config", "client.properties"] : [];
  const change = ["--alter", "--entity-type", "topics", "--entity-name", topic, "--add-config"];
  const argv = [tool, "--bootstrap-server", formatHostAndPort(settings), ...login, ...change];
  return { node, text: quoteShellArgs([...argv, `retention.bytes=${keptBytes}`]) };
}

function createTopicProbe(memberConfig: KafkaMemberConfig, topic: string): Probe<ReadonlyMap<string, string>> {
  const configurationKeys = ["cleanup.policy", "segment.bytes"];
  const resources = [{ resourceType: topicResourceType, resourceName: topic, configurationKeys }];
  return {
    ask: buildKafkaRequest(memberConfig, { request: "DescribeConfigs", body: { resources } }),
    parse: parseTopicSettings,
  };
}

/** `{"results":[{"errorCode":0,"configs":[{"name":"cleanup.policy","value":"compact,delete"}]}]}` */
function parseTopicSettings(text: string): ReadonlyMap<string, string> {
  const results = parseKafkaResponse("the topic's settings", text).objects("results");
  results.forEach(throwOnErrorCode);
  const configs = results.flatMap((result) => result.objects("configs"));
  return new Map(configs.map((one) => [one.text("name"), one.textOrNull("value") ?? ""]));
}
