import { createMessage } from "../../../contract/i18n/message";
import { parseJsonObject } from "../../probe/parse/json";
import {
  ParseError,
  ValueUnavailableError,
  type SeriesRequest,
  type SeriesResponses,
  type ZnodeCall,
} from "../../probe/probe";
import { parseAddress, splitCommaList } from "../shared/hadoop/configuration";
import {
  findZooKeeperOutage,
  getZooKeeperServingState,
  parseIsServing,
  zooKeeperDeadlineMs,
} from "../shared/quorum/zookeeper-status";
import type { Election } from "./model";
import { parseRpcAddress } from "./rest/cluster";
import { createDetailReader } from "./rest/response";
import type { NetworkAddress } from "./settings";

const defaultZooKeeperPort = 2181;

/**
 * Builds the read of the znode that names the leading dispatcher, whose process runs the jobs. The latches moved between Flink 1.14 and 1.18, but this znode did
 * not. The `rest_server` znode beside it is not used, because it says `localhost` for every JobManager whose REST API
 * is bound to that address.
 */
export function buildLeaderCall(server: string, electionPath: string): ZnodeCall {
  return {
    kind: "znode",
    service: "ZooKeeper",
    target: { kind: "tcp", ...parseAddress(server, defaultZooKeeperPort) },
    path: `${electionPath}/leader/dispatcher/connection_info`,
  };
}

const noSuchZnode = -101;
/** The start of a Java object stream, followed by the tag of a short block of data. */
const streamStart = "aced000577";

/**
 * Parses `{"error":0,"data":"aced0005773a0038…"}`. The data is a Java object stream with the leader's RPC URL, which
 * follows its length, and a session ID. Returns null if no JobManager leads.
 */
export function parseLeaderZnode(text: string): NetworkAddress | null {
  const what = "the leader in ZooKeeper";
  const response = parseJsonObject(what, text);
  const error = response.number("error");
  if (error !== 0 && error !== noSuchZnode)
    throw new ValueUnavailableError(createMessage("flink/znode-closed", { error }));
  const hex = response.text("data");
  if (hex === "") return null;
  const data = Buffer.from(hex, "hex");
  // A block of more than 255 bytes has another tag and a four-byte length.
  const lengthAt = hex.startsWith(streamStart) ? 6 : 9;
  if (data.length < lengthAt + 2) throw new ParseError(what, text);
  return parseRpcAddress(data.toString("utf8", lengthAt + 2, lengthAt + 2 + data.readUInt16BE(lengthAt)));
}

const readLeader = createDetailReader(parseLeaderZnode);
const readIsServing = createDetailReader(parseIsServing);

/**
 * Asks the ZooKeeper servers one after another, because each read opens a session, which is a write in ZooKeeper. The
 * server that answered last time is asked first. If none answers, their status shows whether the ensemble is down.
 */
export function listElectionRequests(
  zooKeepers: string,
  electionPath: string,
  responses: SeriesResponses,
  earlier: SeriesResponses,
): readonly SeriesRequest[] {
  const servers = splitCommaList(zooKeepers).map((server, at) => ({ at, call: buildLeaderCall(server, electionPath) }));
  const hasAnswered = (among: SeriesResponses, at: number): boolean =>
    typeof among.get(`leader/${at}`)?.outcome === "string";
  if (servers.some(({ at }) => hasAnswered(responses, at))) return [];
  const unasked = servers.filter(({ at }) => !responses.has(`leader/${at}`));
  const first = unasked.find(({ at }) => hasAnswered(earlier, at)) ?? unasked[0];
  const deadlineMs = zooKeeperDeadlineMs;
  if (responses.size === 0 && first !== undefined)
    return [{ name: `leader/${first.at}`, call: first.call, deadlineMs }];
  if (unasked.length > 0) return unasked.map(({ at, call }) => ({ name: `leader/${at}`, call, deadlineMs }));
  return servers.map(({ at, call: { service, target } }) => ({
    name: `status/${at}`,
    call: { kind: "words", service, target, word: "srvr" },
    deadlineMs,
  }));
}

export function combineElection(responses: SeriesResponses): Election {
  const attempts = [...responses.values()].filter(({ name }) => name.startsWith("leader/"));
  const answer = attempts.find(({ outcome }) => typeof outcome === "string") ?? attempts[0];
  const leader = readLeader(answer);
  if (leader.kind === "value") return { kind: "read", leader: leader.value };
  const outage = findZooKeeperOutage(
    attempts.map(({ name }) => {
      const status = readIsServing(responses.get(name.replace("leader/", "status/")));
      const reading = status.kind === "value" ? status : ({ kind: "failed", reason: status.reason } as const);
      return { name, state: getZooKeeperServingState(reading), answer: reading };
    }),
  );
  if (outage === null) throw new ValueUnavailableError(leader.reason);
  return { kind: "outage", outage };
}

export function isSameAddress(one: NetworkAddress | null, other: NetworkAddress | null): boolean {
  return one !== null && one.port === other?.port && one.host.toLowerCase() === other.host.toLowerCase();
}
