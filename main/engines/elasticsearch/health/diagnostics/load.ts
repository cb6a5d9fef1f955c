// Finds what loads a node or the master, and why shards stay where they are.
import { rankBy } from "../../../../../contract/logic/activity";
import { groupBy } from "../../../../../contract/logic/lists";
import { formatNameList } from "../../../../../contract/logic/verdicts";
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { Check } from "../../../api/investigation";
import { createCause, selectSubject } from "../../../shared/investigate/causes";
import { buildGetCall } from "../../../shared/rest/details";
import { createCopiesProbe } from "../../reading/probes";
import type { CopyProgress } from "../../reading/activity";
import { getSetting, rebalanceSetting } from "../../reading/cluster-settings";
import { getValue, maxResponseBytes, parseBody } from "../../reading/response";
import { buildLogin } from "../../settings";
import { listShardsOn } from "../../model/shards";
import { type SearchSnapshot, findNode } from "../../snapshot";
import { fieldDataPath, parseFieldDataUse } from "./field-data";
import { nameIndexSeries } from "./holders";

function sumBusyMsByIndex(copies: readonly CopyProgress[], nodeId: string): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const { index, busyMs } of copies.filter((one) => one.nodeId === nodeId))
    sums.set(index, (sums.get(index) ?? 0) + busyMs);
  return sums;
}

/** Compares the time that each index has taken on the node with the last poll's. The finding's own remedy applies. */
export const checkBusyIndices: Check<SearchSnapshot> = async (inquiry) => {
  const { snapshot, read } = inquiry;
  const [node, before] = [
    findNode(snapshot, selectSubject(inquiry)[0]?.member ?? ""),
    getValue(snapshot.master?.readings.copies),
  ];
  if (node === null || before === null || snapshot.master === null) return {};
  const now = await read(snapshot.master.node, createCopiesProbe(buildLogin(snapshot.master.memberConfig.settings)));
  if (now.kind !== "value") return { unread: [now.reason] };
  const earlier = sumBusyMsByIndex(before, node.id);
  const growth = [...sumBusyMsByIndex(now.value, node.id)]
    .map(([index, busyMs]) => ({ index, busyMs: busyMs - (earlier.get(index) ?? 0) }))
    .filter(({ busyMs }) => busyMs > 0);
  const totalMs = growth.reduce((sum, { busyMs }) => sum + busyMs, 0);
  const busiest = growth.filter(({ busyMs }) => busyMs >= totalMs / 5).sort((one, other) => other.busyMs - one.busyMs);
  if (busiest.length === 0) return {};
  const ratio = busiest.reduce((sum, { busyMs }) => sum + busyMs, 0) / totalMs;
  const facts = { member: node.member, indices: formatNameList(busiest.map(({ index }) => index)), ratio };
  return { causes: [createCause("elasticsearch/cause.busy-indices", facts, { repair: null })] };
};

/** Elastic advises at most 20 shards for each gigabyte of heap before version 8.3. */
const shardsPerHeapByte = 20 / 2 ** 30;

export const checkHeapUse: Check<SearchSnapshot> = async (inquiry) => {
  const { snapshot, read } = inquiry;
  const node = findNode(snapshot, selectSubject(inquiry)[0]?.member ?? "");
  const maxBytes = getValue(node?.stats)?.heapMaxBytes;
  if (node === null || maxBytes === undefined) return {};
  const fieldData = await read(node.node, {
    ask: buildGetCall(buildLogin(node.memberConfig.settings), fieldDataPath),
    parse: parseFieldDataUse,
  });
  if (fieldData.kind !== "value") return { unread: [fieldData.reason] };
  const count = snapshot.layout === null ? 0 : listShardsOn(snapshot.layout, node.id).length;
  const { bytes, largest } = fieldData.value;
  const facts = { member: node.member, bytes, maxBytes, count };
  const isFieldDataRefused = bytes > 0 && node.breakerTrips.names.includes("fielddata");
  if (bytes > maxBytes / 5 || isFieldDataRefused) {
    const code = largest === undefined ? "elasticsearch/cause.field-data" : "elasticsearch/cause.largest-field";
    return { causes: [createCause(code, { ...facts, ...largest })] };
  }
  return count > Math.max(100, 5 * shardsPerHeapByte * maxBytes)
    ? { causes: [createCause("elasticsearch/cause.many-shards", facts)] }
    : {};
};

interface PendingTask {
  readonly kind: string;
  /** The series of indices that it changes, or an empty string. */
  readonly index: string;
}

/** The changes that a client's requests ask for. The master queues the others for itself. */
const clientTaskKinds = ["create-index", "auto create", "put-mapping"];

/** `{"tasks":[{"source":"put-mapping [logs/4Yq…]","executing":false,"time_in_queue_millis":84200}]}` */
function parsePendingTasks(text: string): readonly PendingTask[] {
  return parseBody("the pending tasks", text)
    .objects("tasks")
    .map((task) => {
      const [, kind = "", index = ""] = /^([\w -]*)(?:\[+([^\]/]+))?/.exec(task.text("source")) ?? [];
      return { kind: kind.trim(), index: nameIndexSeries(index) };
    });
}

export const checkPendingTasks: Check<SearchSnapshot> = async ({ snapshot: { master }, read }) => {
  if (master === null) return {};
  const ask = buildGetCall(buildLogin(master.memberConfig.settings), "/_cluster/pending_tasks");
  const tasks = await read(master.node, { ask, parse: parsePendingTasks, maxBytes: maxResponseBytes });
  return tasks.kind === "value" ? { causes: explainTasks(tasks.value) } : { unread: [tasks.reason] };
};

function explainTasks(tasks: readonly PendingTask[]): readonly Cause[] {
  const [sameKind] = rankBy(
    groupBy(tasks, ({ kind }) => kind),
    ({ length }) => length,
  );
  if (sameKind === undefined) return [];
  const [{ kind }] = sameKind;
  const facts = { kind, count: sameKind.length, all: tasks.length };
  if (!clientTaskKinds.includes(kind)) return [createCause("elasticsearch/cause.task-kind", facts, { repair: null })];
  const [sameIndex] = rankBy(
    groupBy(sameKind, ({ index }) => index),
    ({ length }) => length,
  );
  return [createCause("elasticsearch/cause.client-tasks", { ...facts, index: sameIndex?.[0].index ?? "" })];
}

export const checkRebalancing: Check<SearchSnapshot> = ({ snapshot: { settings, master } }) => {
  const mode = settings === null ? "all" : getSetting(settings, rebalanceSetting).toLowerCase();
  if (mode === "all" || master === null) return Promise.resolve({});
  const commands = [{ node: master.node, place: "elsewhere" as const, text: formatSettingReset(rebalanceSetting) }];
  return Promise.resolve({ causes: [createCause("elasticsearch/cause.rebalancing-off", { mode }, { commands })] });
};

function formatSettingReset(setting: string): string {
  return `PUT /_cluster/settings ${JSON.stringify({ persistent: { [setting]: null }, transient: { [setting]: null } })}`;
}
