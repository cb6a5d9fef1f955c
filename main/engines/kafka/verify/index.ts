import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { EngineComparison, SendQuery, SettingChange, SettingFix, SettingSource } from "../../shared/verify/api";
import { correctInFile, formatPropertyLine, runInShell } from "../../shared/verify/instructions";
import { filterSettings, parsePropertyLines, readSettingLines } from "../../shared/verify/setting-values";
import { requireLeader } from "../../shared/verify/units";
import { throwOnErrorCode } from "../readings/parsers";
import { locateConfigFile } from "../safety/launch-settings";
import { buildKafkaRequest } from "../settings";
import { findBrokerForAdminRequests, type KafkaServer, type KafkaSnapshot } from "../snapshot";
import { planKafkaData } from "./data";

const brokerResourceType = 4;
/** A value that was set for one broker or for all while they ran. It outlasts a restart and overrides the file. */
const dynamicSources = [2, 3];
/** The bit of the operation Read among a topic's authorized operations. */
const readOperationBit = 1 << 3;

/** A dynamic value overrides the file, so it is corrected where it was set. A setting without a value is reported as empty. */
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
  const { member, node, nodeId, memberConfig } = server;
  const { isBroker, account } = memberConfig.settings;
  const readFile = async (owner?: string) =>
    parsePropertyLines(await readSettingLines(send, node, [locateConfigFile(server) ?? ""], owner));
  const correctFile = (change: SettingChange) =>
    correctInFile(node, locateConfigFile(server), { ...change, value: change.value || null }, formatPropertyLine);
  if (!isBroker) return { member, group: "controller", readFile: () => readFile(), correct: correctFile };
  let dynamicNames: readonly string[] = [];
  return {
    member,
    group: "broker",
    readRunning: async () => {
      const body = {
        resources: [{ resourceType: brokerResourceType, resourceName: String(nodeId), configurationKeys: null }],
      };
      const results = parseJsonObject(
        "the broker's settings",
        await send(node, buildKafkaRequest(memberConfig, { request: "DescribeConfigs", body })),
      ).objects("results");
      results.forEach(throwOnErrorCode);
      const configs = results.flatMap((result) => result.objects("configs")).filter((one) => !one.flag("isSensitive"));
      dynamicNames = configs
        .filter((one) => dynamicSources.includes(one.number("configSource")))
        .map((one) => one.text("name"));
      return new Map(configs.map((one) => [one.text("name"), one.textOrNull("value") ?? ""]));
    },
    readFile: async () => filterSettings(await readFile(account), (name) => !dynamicNames.includes(name)),
    correct: (change) =>
      dynamicNames.includes(change.setting) ? alterDynamicValue(server, change) : correctFile(change),
  };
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
    discarding: /^log\.(retention\.(bytes|hours|minutes|ms)|cleanup\.policy)$/,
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
};
