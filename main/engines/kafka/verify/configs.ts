// Reads and changes the configuration of the brokers and of a topic. Kafka stores a change itself, so it outlasts a restart.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { ValueUnavailableError, type KafkaCall } from "../../../remote/probe/probe";
import type { PlanLookup } from "../../api/recovery";
import {
  rejectUnknownSetting,
  requireLookup,
  type SettingEditor,
  type SettingKey,
  type SettingState,
} from "../../shared/settings/api";
import { describeRejection, isSameValue } from "../../shared/settings/check-value";
import type { SettingDetail } from "../../shared/verify/api";
import { brokerResourceType, throwOnErrorCode, topicResourceType } from "../reading/parsers";
import { locateConfigFile } from "../recovery/safety/launch-settings";
import { buildKafkaRequest } from "../settings";
import { findBrokerForAdminRequests, type KafkaServer, type KafkaSnapshot } from "../snapshot";

/** Where a value comes from, strongest first. */
export const sources = { topic: 1, broker: 2, cluster: 3, file: 4, default: 5 } as const;
const unknownTopicErrorCode = 3;

export function buildDescribeRequest(server: KafkaServer, topic: string, setting?: string): KafkaCall {
  const resource =
    topic === ""
      ? { resourceType: brokerResourceType, resourceName: String(server.nodeId) }
      : { resourceType: topicResourceType, resourceName: topic };
  const resources = [{ ...resource, configurationKeys: setting === undefined ? null : [setting] }];
  return buildKafkaRequest(server.memberConfig, {
    request: "DescribeConfigs",
    body: { resources, includeSynonyms: true },
  });
}

export function parseConfigs(text: string, topic: string): readonly JsonFieldReader[] {
  const results = parseJsonObject("the settings", text).objects("results");
  if (results.some((result) => result.number("errorCode") === unknownTopicErrorCode))
    throw new ValueUnavailableError(createMessage("setting/unknown-topic", { topic }));
  results.forEach(throwOnErrorCode);
  return results.flatMap((result) => result.objects("configs")).filter((one) => !one.flag("isSensitive"));
}

/** A topic that only follows its brokers has the default, as far as the topic goes. */
export function describeConfig(config: JsonFieldReader, topic: string): SettingDetail {
  const source = config.number("configSource");
  return {
    applied: config.flag("readOnly") ? "file" : "now",
    isDefault: topic === "" ? source === sources.default : source !== sources.topic,
  };
}

export const kafkaEditor: SettingEditor<KafkaSnapshot> = {
  isClusterWide: true,
  procedural: /throttled\.replicas$|^(inter\.broker\.protocol|(log\.)?message\.format)\.version$|^(ssl|sasl)\./,
  repairs: {
    "content.topic": ["retention.ms of name", "retention.bytes of name"],
    "cause.followers-slow": ["num.replica.fetchers"],
  },
  listServers: (snapshot, { topic }) => {
    const sender = findBrokerForAdminRequests(snapshot);
    if (sender === null) return createMessage("setting/no-server");
    // A broker that is down takes a topic's settings over when it returns, and cannot override them.
    const isAsked = ({ memberConfig, memberState }: KafkaServer): boolean =>
      memberConfig.settings.isBroker && (topic === "" || ["broker", "combined"].includes(memberState.kind));
    return snapshot.servers.filter(isAsked).map((server) => ({
      member: server.member,
      node: server.node,
      isLeader: server.member === sender.member,
      read: (key, lookUp) => readConfig(server, sender, key, lookUp),
    }));
  },
};

function readConfig(server: KafkaServer, sender: KafkaServer, key: SettingKey, lookUp: PlanLookup): SettingState {
  const { setting, topic } = key;
  const ask = buildDescribeRequest(server, topic, setting);
  const [config] = requireLookup(lookUp, server.node, { ask, parse: (text) => parseConfigs(text, topic) });
  if (config === undefined) rejectUnknownSetting(topic || server.member, key);
  const running = config.textOrNull("value") ?? "";
  const ownSource = topic === "" ? sources.cluster : sources.topic;
  const own = config
    .objects("synonyms")
    .find((one) => one.number("source") === ownSource && one.text("name") === setting);
  const source = createMessage("setting/source.broker");
  return {
    running,
    next: running,
    saved: own?.textOrNull("value") ?? null,
    needsRestart: false,
    source,
    refusal: findRefusal(server, key, config),
    check: (value) => tryValue(sender, key, value, lookUp),
    isSame: (one, other) => isSameValue(one, other) || Number(one || Number.NaN) === Number(other || Number.NaN),
    writes: [{ sets: "both", build: ({ saved = null }) => buildAlterRequest(sender, key, saved, false) }],
  };
}

function findRefusal(server: KafkaServer, { setting, topic }: SettingKey, config: JsonFieldReader): Message | null {
  if (config.flag("readOnly"))
    return createMessage("setting/refused.file", { setting, file: locateConfigFile(server) ?? "server.properties" });
  const isOverridden = topic === "" && config.number("configSource") === sources.broker;
  return isOverridden
    ? createMessage("setting/refused.outranked", { member: server.member, setting, source: "setting/source.broker" })
    : null;
}

/** A broker resource without a name is the default of all brokers, including later ones. */
function buildAlterRequest(
  sender: KafkaServer,
  key: SettingKey,
  value: string | null,
  validateOnly: boolean,
): KafkaCall {
  const [set, remove] = [0, 1];
  const resource = {
    resourceType: key.topic === "" ? brokerResourceType : topicResourceType,
    resourceName: key.topic,
    configs: [{ name: key.setting, configOperation: value === null ? remove : set, value }],
  };
  return buildKafkaRequest(sender.memberConfig, {
    request: "IncrementalAlterConfigs",
    body: { resources: [resource], validateOnly },
  });
}

function tryValue(sender: KafkaServer, key: SettingKey, value: string, lookUp: PlanLookup): string | Message {
  const reading = lookUp(sender.node, {
    ask: buildAlterRequest(sender, key, value, true),
    parse: (text) =>
      parseJsonObject("the check", text)
        .objects("responses")
        .find((one) => one.number("errorCode") !== 0),
  });
  if (reading?.kind !== "value") return reading?.reason ?? value;
  const error = reading.value;
  if (error === undefined) return value.trim();
  return describeRejection(
    key.setting,
    value,
    error.textOrNull("errorMessage") ?? `error ${error.number("errorCode")}`,
  );
}
