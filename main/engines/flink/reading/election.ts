import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import { ParseError, ValueUnavailableError, type SeriesResponses, type ZnodeCall } from "../../../remote/probe/probe";
import { buildZnodeCall, combineElectionResponses } from "../../shared/quorum/read-election";
import type { Election } from "../model/types";
import { parseRpcAddress } from "./rest/cluster";
import type { NetworkAddress } from "../settings";

/**
 * Builds the read of the znode that names the leading dispatcher, whose process runs the jobs. The latches moved between Flink 1.14 and 1.18, but this znode did
 * not. The `rest_server` znode beside it is not used, because it says `localhost` for every JobManager whose REST API
 * is bound to that address.
 */
export function buildLeaderCall(server: string, electionPath: string): ZnodeCall {
  return buildZnodeCall(server, `${electionPath}/leader/dispatcher/connection_info`);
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

export function isSameAddress(one: NetworkAddress | null, other: NetworkAddress | null): boolean {
  return one !== null && one.port === other?.port && one.host.toLowerCase() === other.host.toLowerCase();
}

export function combineElection(responses: SeriesResponses): Election {
  const election = combineElectionResponses("flink", responses, parseLeaderZnode);
  return election.kind === "read" ? { kind: "read", leader: election.value } : election;
}
