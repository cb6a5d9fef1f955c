// Finds why a broker or controller does not keep up with the others.
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { checkEach, createCause, selectNamedIn, type ServerSelector } from "../../../shared/investigate/causes";
import { checkLinks, type Link } from "../../../shared/investigate/check-link";
import { checkLogs, type LogSign } from "../../../shared/investigate/check-logs";
import { listRingPairs } from "../../../shared/investigate/check-peers";
import { hasProcess } from "../../../shared/quorum/voter-start";
import { listFailedLogDirectories } from "../../model/directories";
import { formatTruncatedList } from "../../model/name-lists";
import { findServer, getServerName, listControllers, type KafkaServer, type KafkaSnapshot } from "../../snapshot";
import { findControllerAddress, findReplicationAddress, readListenerSettings } from "./listener-settings";

type KafkaInquiry = Inquiry<KafkaSnapshot>;

const listenSetting = "listeners";
const maxPairs = 4;

function selectByIds({ servers, snapshot }: KafkaInquiry, ids: readonly number[]): readonly InvestigatedServer[] {
  const members = ids.map((id) => getServerName(snapshot, id));
  return servers.filter(({ member }) => members.includes(member));
}

function listLackingIds({ partitions }: KafkaSnapshot): readonly number[] {
  return [...new Set(partitions.flatMap(({ lacking }) => lacking))];
}

function isInService({ layout, gone }: KafkaSnapshot, id: number): boolean {
  return !gone.has(id) && layout?.brokers.some((broker) => broker.id === id) === true;
}

/** Selects the brokers that are in service and have replicas out of sync. */
export function selectLaggingFollowers(inquiry: KafkaInquiry): readonly InvestigatedServer[] {
  const { snapshot } = inquiry;
  const ids = listLackingIds(snapshot).filter((id) => isInService(snapshot, id));
  return selectByIds(inquiry, ids);
}

/** Selects the running brokers that are out of service. One that has never registered opens no port, and has no finding of its own. */
export function selectFencedFollowers(inquiry: KafkaInquiry): readonly InvestigatedServer[] {
  const { snapshot } = inquiry;
  const running = snapshot.servers.filter((one) => hasProcess(one) && one.memberState.kind !== "fenced");
  const ids = listLackingIds(snapshot).filter(
    (id) => !isInService(snapshot, id) && running.some(({ nodeId }) => nodeId === id),
  );
  return selectByIds(inquiry, ids);
}

/** Selects no controller if too few are running, because the stopped ones then explain the missing quorum. */
export function selectRunningControllers(inquiry: KafkaInquiry): readonly InvestigatedServer[] {
  const controllers = listControllers(inquiry.snapshot);
  const runningIds = controllers.filter(hasProcess).map(({ nodeId }) => nodeId);
  return runningIds.length * 2 > controllers.length ? selectByIds(inquiry, runningIds) : [];
}

/** Under a finding that also stands for the stopped brokers, their own causes say more. */
export function checkAbsentReplicas({ snapshot, finding }: KafkaInquiry): Promise<CheckResult> {
  const hasFailedDirectory = (id: number): boolean =>
    snapshot.servers.some((one) => one.nodeId === id && listFailedLogDirectories(one).length > 0);
  const ids = listLackingIds(snapshot);
  if (finding.explainedBy !== null || ids.some((id) => isInService(snapshot, id) && !hasFailedDirectory(id)))
    return Promise.resolve({});
  const members = formatTruncatedList(ids.map((id) => getServerName(snapshot, id)));
  const code = ids.every(hasFailedDirectory) ? "kafka/cause.replicas-offline" : "kafka/cause.replicas-absent";
  return Promise.resolve({ causes: [createCause(code, { members })] });
}

export function checkStoppedControllers(inquiry: KafkaInquiry): Promise<CheckResult> {
  const stopped = selectNamedIn("members")(inquiry).filter(({ isStopped }) => isStopped);
  const members = formatTruncatedList(stopped.map(({ member }) => member));
  return Promise.resolve(stopped.length === 0 ? {} : { causes: [createCause("kafka/cause.not-running", { members })] });
}

/** Tries the connections from the lagging followers to the leaders of their partitions. */
export async function checkReplicaLinks(inquiry: KafkaInquiry): Promise<CheckResult> {
  const { snapshot } = inquiry;
  const serving = snapshot.servers.filter(({ nodeId }) => isInService(snapshot, nodeId));
  const keys = new Set(snapshot.partitions.flatMap(({ leader, lacking }) => lacking.map((id) => `${id} ${leader}`)));
  const pairs = serving.flatMap((from) =>
    serving.filter((to) => keys.has(`${from.nodeId} ${to.nodeId}`)).map((to) => [from, to] as const),
  );
  const links = await Promise.all(
    pairs.slice(0, maxPairs).map(async ([from, to]) => {
      const address = findReplicationAddress(await readListenerSettings(inquiry, to));
      return address === null
        ? []
        : [{ from: from.member, to: to.member, ...address, listenSetting, isAdvertised: true } as const];
    }),
  );
  return checkLinks(() => links.flat())(inquiry);
}

async function listControllerLink(inquiry: KafkaInquiry, from: KafkaServer, to: KafkaServer): Promise<readonly Link[]> {
  const address = findControllerAddress(await readListenerSettings(inquiry, from), to);
  return address === null ? [] : [{ from: from.member, to: to.member, ...address, listenSetting }];
}

/** Tries the connection from each selected server to the active controller. */
export function checkControllerLinks(select: ServerSelector<KafkaSnapshot>): Check<KafkaSnapshot> {
  return (inquiry) =>
    checkEach(select(inquiry), async ({ member }) => {
      const { snapshot } = inquiry;
      const from = findServer(snapshot, member);
      const active = snapshot.servers.find(({ nodeId }) => nodeId === snapshot.quorum?.leader);
      if (from === null || active === undefined || active === from) return {};
      const links = await listControllerLink(inquiry, from, active);
      return checkLinks(() => links)(inquiry);
    });
}

export async function checkQuorumLinks(inquiry: KafkaInquiry): Promise<CheckResult> {
  const running = selectRunningControllers(inquiry).flatMap(({ member }) => findServer(inquiry.snapshot, member) ?? []);
  const pairs = listRingPairs(running).slice(0, maxPairs);
  const links = await Promise.all(pairs.map(([from, to]) => listControllerLink(inquiry, from, to)));
  return checkLinks(() => links.flat())(inquiry);
}

/** A server logs these about its own connections. A client's failed login is worded "Failed authentication with". */
const loginSigns: readonly LogSign[] = (
  [
    ["kafka/cause.peer-tls", /failed authentication due to: (?:SSL handshake failed|Failed to process post-handshake)/],
    ["kafka/cause.peer-login", /Connection to node -?\d+ .{0,300}failed authentication due to/],
    ["kafka/cause.peer-acl", /CLUSTER_AUTHORIZATION_FAILED|ReplicaFetcher.{0,300}TopicAuthorizationException/],
    ["kafka/cause.duplicate-id", /DUPLICATE_BROKER_REGISTRATION/],
    ["kafka/log.cluster-id-mismatch", /INCONSISTENT_CLUSTER_ID/],
  ] as const
).map(([code, pattern]) => ({ code, pattern, describe: () => ({ recoveries: [] }) }));

export function checkLoginLogs(select: ServerSelector<KafkaSnapshot>): Check<KafkaSnapshot> {
  return checkLogs({
    of: select,
    signs: [...loginSigns, { code: "kafka/log.stale-isr", pattern: /Cached zkVersion .{1,20} not equal to that/ }],
    failure: /(?:WARN|ERROR).{0,40}ReplicaFetcher|Unable to (?:send a heartbeat|register)|lang\.OutOfMemoryError/,
  });
}
