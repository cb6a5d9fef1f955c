// Finds the consumers that hold a group's stalled partitions.
import { readFacts } from "../../../../../contract/i18n/facts";
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { JsonFieldReader } from "../../../../remote/probe/parse/json";
import type { Probe } from "../../../../remote/probe/probe";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import { listStalledPartitions, type ConsumerGroup } from "../../model/groups";
import { offsetsTopic } from "../common";
import { formatTruncatedList } from "../../model/name-lists";
import { decodeAssignment, listServerSidePartitions } from "../../reading/group-parsers";
import { formatPartitionName, parseKafkaResponse } from "../../reading/parsers";
import { buildKafkaRequest, type KafkaMemberConfig } from "../../settings";
import { findServer, type KafkaSnapshot } from "../../snapshot";
import type { GroupFacts } from "../facts";

export interface Consumer {
  readonly clientId: string;
  readonly host: string;
  readonly partitions: readonly string[];
}

export function checkConsumers(inquiry: Inquiry<KafkaSnapshot>): Promise<CheckResult> {
  const refusal = findCommitRefusal(inquiry.snapshot, readFacts<GroupFacts>(inquiry.finding.facts).group ?? "");
  return refusal === null ? explainByConsumers(inquiry, explainStall) : Promise.resolve({ causes: [refusal] });
}

/** Reads the consumers of the finding's group, and lets `explain` find the causes. */
export async function explainByConsumers(
  { snapshot, finding, read }: Inquiry<KafkaSnapshot>,
  explain: (group: ConsumerGroup, consumers: readonly Consumer[]) => Cause[],
): Promise<CheckResult> {
  const group = snapshot.groups.find(({ name }) => name === readFacts<GroupFacts>(finding.facts).group);
  const coordinator = group === undefined ? null : findServer(snapshot, group.coordinator);
  if (group === undefined || coordinator === null) return {};

  const { node, memberConfig } = coordinator;
  const classic = await read(node, createClassicProbe(memberConfig, group.name));
  if (classic.kind !== "value") return { unread: [classic.reason] };
  const consumers =
    classic.value.length > 0 ? classic : await read(node, createServerSideProbe(memberConfig, group.name));
  // A broker without the second request has only classic groups, so this one is empty.
  if (consumers.kind !== "value")
    return consumers.reason.code === "wire/request-unknown" ? {} : { unread: [consumers.reason] };
  return { causes: explain(group, consumers.value) };
}

/** A group's offsets are in the partition that the Java hash code of its name selects. */
function findCommitRefusal({ partitions }: KafkaSnapshot, group: string): Cause | null {
  const all = partitions.filter(({ topic }) => topic === offsetsTopic);
  const hash = group.split("").reduce((sum, unit) => (Math.imul(sum, 31) + unit.charCodeAt(0)) | 0, 0);
  const own = all.find(({ index }) => index === (Math.abs(hash) % 2 ** 31) % all.length);
  if (own === undefined || own.inSync.length >= (own.least ?? 0)) return null;
  return createCause("kafka/cause.commits-refused", { group, partition: formatPartitionName(own) });
}

export function explainStall(group: ConsumerGroup, consumers: readonly Consumer[]): Cause[] {
  if (group.state.endsWith("Rebalance")) {
    const names = formatTruncatedList(consumers.map(({ clientId, host }) => `${clientId} (${host})`));
    return [createCause("kafka/cause.rebalancing", { group: group.name, consumers: names })];
  }
  const stalled = listStalledPartitions(group);
  const advancing = (group.since?.partitions ?? []).filter(({ read }) => read > 0).map(({ partition }) => partition);
  return consumers.flatMap(({ clientId, host, partitions }) => {
    const own = stalled.filter(({ partition }) => partitions.includes(partition));
    const [first] = own;
    if (first === undefined) return [];
    const facts = { clientId, host, partitions: formatTruncatedList(own.map(({ partition }) => partition)) };
    return partitions.some((one) => advancing.includes(one))
      ? createCause("kafka/cause.partition-stuck", { ...facts, partition: first.partition, offset: String(first.at) })
      : createCause("kafka/cause.consumer-stuck", facts);
  });
}

function createClassicProbe(memberConfig: KafkaMemberConfig, group: string): Probe<readonly Consumer[]> {
  return {
    ask: buildKafkaRequest(memberConfig, { request: "DescribeGroups", body: { groups: [group] } }),
    parse: (text) => parseConsumers(text, (member) => decodeAssignment(member.text("memberAssignment"))),
  };
}

/** `DescribeGroups` lists no members for a group with server-side assignment (4.0 and newer). */
function createServerSideProbe(memberConfig: KafkaMemberConfig, group: string): Probe<readonly Consumer[]> {
  return {
    ask: buildKafkaRequest(memberConfig, { request: "ConsumerGroupDescribe", body: { groupIds: [group] } }),
    parse: (text) => parseConsumers(text, listServerSidePartitions),
  };
}

/** `{"groups":[{"groupId":"billing","members":[{"clientId":"billing-2","clientHost":"/10.0.0.12",…}]}]}` */
function parseConsumers(
  text: string,
  listPartitions: (member: JsonFieldReader) => readonly string[],
): readonly Consumer[] {
  return parseKafkaResponse("the group's consumers", text)
    .objects("groups")
    .flatMap((group) => group.objects("members"))
    .map((member) => ({
      clientId: member.text("clientId"),
      host: member.text("clientHost").replace(/^.*\//, ""),
      partitions: listPartitions(member),
    }));
}
