// The canary writes leases without keys. They go through Raft and the quota like a key, but make no revision, which
// etcd would keep until a compaction. Each slot has two leases, which take a counter in turn as their TTL.
import { parseHttpResponse } from "../../../../remote/probe/parse/http-response";
import { parseJsonObject } from "../../../../remote/probe/parse/json";
import type { HttpCall, HttpLogin } from "../../../../remote/probe/probe";
import type { CanarySender, CanaryServer } from "../../../api/clients";
import { createDenial, createMissingObjectError, createRefusal } from "../../../shared/canary/answers";
import { extractErrorText } from "../../reading/probes";
import { buildEtcdJsonGatewayRequest } from "../../settings";

export interface SlotMemory {
  /** The tokens by their counter, from the time at which they are sent. */
  readonly tokens: Map<number, string>;
  acknowledged: number | null;
}

/** "evenkee" in ASCII. The last byte numbers the leases. */
const firstLeaseId = 0x6576656e6b656500n;
/** About 31 years, so that no lease expires. */
const baseTtlSeconds = 1_000_000_000;
const maxTokens = 3_600;

function getLeaseId(slot: number, counter: number): string {
  return String(firstLeaseId + BigInt(2 * slot + (counter % 2)));
}

export function buildGrant(login: HttpLogin, slot: number, counter: number): HttpCall {
  const body = { ID: getLeaseId(slot, counter), TTL: String(baseTtlSeconds + counter) };
  const request = buildEtcdJsonGatewayRequest(login, "/v3/lease/grant", body);
  return { ...request, isRepeatable: true, harmlessError: "lease already exists" };
}

export function buildRevocation(login: HttpLogin, slot: number, counter: number): HttpCall {
  const request = buildEtcdJsonGatewayRequest(login, "/v3/lease/revoke", { ID: getLeaseId(slot, counter) });
  return { ...request, isRepeatable: true, harmlessError: "lease not found" };
}

export function buildLeaseRead(login: HttpLogin, slot: number, counter: number): HttpCall {
  return {
    ...buildEtcdJsonGatewayRequest(login, "/v3/lease/timetolive", { ID: getLeaseId(slot, counter) }),
    reads: true,
  };
}

/** `{"ID":"7311…","TTL":"1000000006","grantedTTL":"1000000007"}`, or `{"ID":"7311…","TTL":"-1"}` if there is no such lease. */
export function parseCounter(body: string): number | null {
  const seconds = parseJsonObject("the canary's lease", body).countOrNull("grantedTTL");
  return seconds === null ? null : seconds - baseTtlSeconds;
}

/**
 * Returns the counter of the last write, given those of both leases. A lost write leaves its lease with an older counter.
 * If the lease is gone instead, the revocation of an overlapping attempt came late.
 */
export function findLastCounter(counters: readonly (number | null)[], memory: SlotMemory): number | null {
  const [newest = null, older] = counters.filter((one) => one !== null).toSorted((one, other) => other - one);
  const isRevokedLate = older === undefined && newest === (memory.acknowledged ?? -1) - 1;
  return isRevokedLate ? memory.acknowledged : newest;
}

export function createLeaseServer(
  server: Pick<CanaryServer, "member" | "node" | "address">,
  getLogin: (send: CanarySender) => HttpLogin,
  getMemory: (slot: number) => SlotMemory,
): CanaryServer {
  let lastCounter = 0;

  async function post(send: CanarySender, call: HttpCall, harmless?: RegExp): Promise<string> {
    const { status, body } = parseHttpResponse("etcd's answer", await send(call));
    if (status === 200 || harmless?.test(body) === true) return body;
    const isDenied = status === 401 || status === 403 || body.includes("user name is empty");
    throw (isDenied ? createDenial : createRefusal)(server.address, extractErrorText(body));
  }

  /** A lease is read from the leader's memory. The linearizable read before it proves that the leader still leads. */
  async function readLastCounter(send: CanarySender, slot: number): Promise<number | null> {
    const [login, memory] = [getLogin(send), getMemory(slot)];
    const range = buildEtcdJsonGatewayRequest(login, "/v3/kv/range", { key: btoa("health"), keys_only: true });
    await post(send, { ...range, reads: true }, /permission denied|user name is empty/);
    const readLease = async (counter: number) => parseCounter(await post(send, buildLeaseRead(login, slot, counter)));
    const expected = memory.acknowledged ?? 0;
    const first = await readLease(expected);
    if (first !== null && first === memory.acknowledged) return first;
    return findLastCounter([first, await readLease(expected + 1)], memory);
  }

  return {
    ...server,
    read: async (send, slot) => {
      const counter = await readLastCounter(send, slot);
      if (counter === null) throw createMissingObjectError();
      lastCounter = counter;
      return {
        token: getMemory(slot).tokens.get(counter) ?? (counter < 2 ? null : `other-${counter}`),
        acceptsWrites: true,
      };
    },
    write: async (send, slot, token) => {
      const [login, memory, counter] = [getLogin(send), getMemory(slot), lastCounter + 1];
      await post(send, buildRevocation(login, slot, counter), /lease not found/);
      memory.tokens.set(counter, token);
      memory.tokens.delete(counter - maxTokens);
      await post(send, buildGrant(login, slot, counter));
      memory.acknowledged = counter;
    },
  };
}
