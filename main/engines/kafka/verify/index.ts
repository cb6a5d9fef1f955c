import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { EngineComparison, SendQuery, SettingChange, SettingFix, SettingSource } from "../../shared/verify/api";
import { correctInFile, formatPropertyLine, runInShell } from "../../shared/verify/instructions";
import { filterSettings, parsePropertyLines, readSettingLines } from "../../shared/verify/setting-values";
import { requireLeader } from "../../shared/verify/units";
import { locateConfigFile } from "../recovery/safety/launch-settings";
import { buildKafkaRequest } from "../settings";
import { findBrokerForAdminRequests, type KafkaServer, type KafkaSnapshot } from "../snapshot";
import { buildDescribeRequest, describeConfig, kafkaEditor, parseConfigs, sources } from "./configs";
import { planKafkaData } from "./data";

/** The bit of the operation Read among a topic's authorized operations. */
const readOperationBit = 1 << 3;

/** One broker's own value overrides all others, so it is corrected where it was set. A setting without a value is reported as empty. */
function alterDynamicValue({ node, nodeId, memberConfig }: KafkaServer, { setting, value }: SettingChange): SettingFix {
  const { host, port } = memberConfig.settings;
  const action =
    value === null || value === ""
      ? ["--delete-config", setting]
      : ["--add-config", `${setting}=${value.includes(",") ? `[${value}]` : value}`];
  const entity = ["--entity-type", "brokers", "--entity-name", String(nodeId)];
  const argv = ["kafka-configs.sh", "--bootstrap-server", `${host}:${port}`, ...entity, "--alter", ...action];
  return { steps: [runInShell(node, quoteShellArgs(argv))], needsRestart: false };
}

function createSettingSource(server: KafkaServer, send: SendQuery): SettingSource {
  const { member, node, memberConfig } = server;
  const { isBroker, account } = memberConfig.settings;
  const readFile = async (owner?: string) =>
    parsePropertyLines(await readSettingLines(send, node, [locateConfigFile(server) ?? ""], owner));
  const correctFile = (change: SettingChange) =>
    correctInFile(node, locateConfigFile(server), { ...change, value: change.value || null }, formatPropertyLine);
  if (!isBroker) return { member, group: "controller", readFile: () => readFile(), correct: correctFile };
  const { source, findConfig } = describeConfigs(server, "", send);
  const getSource = (name: string): number => findConfig(name)?.number("configSource") ?? sources.default;
  return {
    ...source,
    // A value that was set while the brokers ran outlasts a restart and overrides the file.
    readFile: async () => filterSettings(await readFile(account), (name) => getSource(name) > sources.cluster),
    correct: (change) => {
      if (getSource(change.setting) === sources.broker) return alterDynamicValue(server, change);
      const isPlanned = findConfig(change.setting)?.flag("readOnly") === false && !change.isFileOnly && change.value;
      return isPlanned ? null : correctFile(change);
    },
  };
}

/** Reads the settings of a topic, or else those of the broker. */
function describeConfigs(server: KafkaServer, topic: string, send: SendQuery) {
  let configs: readonly JsonFieldReader[] = [];
  const source: SettingSource = {
    member: topic || server.member,
    group: "broker",
    readRunning: async () => {
      configs = parseConfigs(await send(server.node, buildDescribeRequest(server, topic)), topic);
      return new Map(configs.map((one) => [one.text("name"), one.textOrNull("value") ?? ""]));
    },
    readFile: () => Promise.resolve(new Map()),
    readDetails: () => Promise.resolve(new Map(configs.map((one) => [one.text("name"), describeConfig(one, topic)]))),
  };
  return { source, findConfig: (name: string) => configs.find((one) => one.text("name") === name) };
}

export const kafkaComparison: EngineComparison<KafkaSnapshot> = {
  planData: planKafkaData,
  listMissingGrants: async (snapshot, { send }) => {
    const { member, node, memberConfig } = requireLeader(findBrokerForAdminRequests(snapshot));
    const body = { topics: null, allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true };
    const response = await send(
      node,
      buildKafkaRequest(memberConfig, {
        request: "Metadata",
        body,
        wanted: { topics: { topicAuthorizedOperations: {} } },
      }),
    );
    if (
      parseJsonObject("the topics", response)
        .objects("topics")
        .every((topic) => (topic.number("topicAuthorizedOperations") & readOperationBit) !== 0)
    )
      return [];
    const { host, port, user } = memberConfig.settings;
    const statements = `kafka-acls.sh --bootstrap-server ${host}:${port} --add --allow-principal User:${user || "PRINCIPAL"} --operation Read --operation DescribeConfigs --topic '*'`;
    return [createMessage("verify/grant.on-member", { member, statements })];
  },
  settings: {
    hidden: /^process\.roles$|throttled\.rate$/,
    unsafeValues:
      /^((unclean\.leader\.election\.enable|min\.insync\.replicas|[\w.]+\.(replication\.factor|min\.isr))=1|controlled\.shutdown\.enable=0)$/,
    uncopied:
      /^(inter\.broker\.protocol|log\.message\.format|controller\.quorum\.(voters|bootstrap)|zookeeper\.connect$)/,
    discarding: /^(log\.)?(retention\.(bytes|hours|minutes|ms)|cleanup\.policy)$/,
    consequences: {
      data: /^(min\.insync\.replicas|unclean\.leader\.election\.enable|log\.(retention\.(bytes|hours|minutes|ms)|cleanup\.policy|flush\.interval\.\w+))$|replication\.factor$|min\.isr$/,
      failover:
        /^(replica\.(lag|fetch)\.|controlled\.shutdown|inter\.broker\.protocol|controller\.quorum\.|auto\.leader|zookeeper\.connect$)/,
      security: /^(authorizer\.class\.name|super\.users|sasl\.enabled\.mechanisms|ssl\.enabled\.protocols)$/,
      behaviour:
        /^(message\.max\.bytes|auto\.create\.topics\.enable|num\.partitions|compression\.type|delete\.topic\.enable)$/,
      capacity: /threads|fetchers|buffer|connections/,
    },
  },
  listSettingSources: ({ servers }, send) => servers.map((server) => createSettingSource(server, send)),
  editor: kafkaEditor,
  topics: {
    list: ({ partitions }) => [...new Set(partitions.map(({ topic }) => topic))].sort(),
    createSource: (snapshot, topic, send) =>
      describeConfigs(requireLeader(findBrokerForAdminRequests(snapshot)), topic, send).source,
  },
};
