import {
  type SeriesRequest,
  type SeriesResponses,
  ValueUnavailableError,
  type ZnodeCall,
} from "../../../remote/probe/probe";
import { parseAddress, splitCommaList } from "../hadoop/configuration";
import type { ServerEngineId } from "../messages";
import { createDetailReader } from "../rest/details";
import { findZooKeeperOutage, getZooKeeperServingState, parseIsServing, zooKeeperDeadlineMs } from "./zookeeper-status";

export type ElectionReading<T> =
  | { readonly kind: "read"; readonly value: T }
  | { readonly kind: "outage"; readonly outage: "lost" | "unreached" };

const defaultZooKeeperPort = 2181;

export function buildZnodeCall(server: string, path: string): ZnodeCall {
  return {
    kind: "znode",
    service: "ZooKeeper",
    target: { kind: "tcp", ...parseAddress(server, defaultZooKeeperPort) },
    path,
  };
}

/**
 * Asks the ZooKeeper servers one after another, because each read opens a session, which is a write in ZooKeeper. The
 * server that answered last time is asked first. If none answers, their status shows whether the ensemble is down.
 */
export function listElectionRequests(
  zooKeepers: string,
  buildCall: (server: string) => ZnodeCall,
  responses: SeriesResponses,
  earlier: SeriesResponses,
): readonly SeriesRequest[] {
  const servers = splitCommaList(zooKeepers).map((server, at) => ({ at, call: buildCall(server) }));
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

export function combineElectionResponses<T>(
  engine: ServerEngineId,
  responses: SeriesResponses,
  parse: (text: string) => T,
): ElectionReading<T> {
  const attempts = [...responses.values()].filter(({ name }) => name.startsWith("leader/"));
  const answer = attempts.find(({ outcome }) => typeof outcome === "string") ?? attempts[0];
  const leader = createDetailReader(engine, parse)(answer);
  if (leader.kind === "value") return { kind: "read", value: leader.value };
  const outage = findZooKeeperOutage(
    attempts.map(({ name }) => {
      const status = createDetailReader(engine, parseIsServing)(responses.get(name.replace("leader/", "status/")));
      const reading = status.kind === "value" ? status : ({ kind: "failed", reason: status.reason } as const);
      return { name, state: getZooKeeperServingState(reading), answer: reading };
    }),
  );
  if (outage === null) throw new ValueUnavailableError(leader.reason);
  return { kind: "outage", outage };
}
