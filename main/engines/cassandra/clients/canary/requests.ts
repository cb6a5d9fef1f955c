// The canary overwrites one row for each lane and slot. It deletes nothing and sets no TTL, so it leaves no tombstones.
import { formatHostAndPort } from "../../../../remote/probe/parse/connection-outcomes";
import type { CqlCall } from "../../../../remote/probe/probe";
import { readServerError } from "../../../../remote/probe/parse/server-error";
import { canaryName, type CanarySender, type CanaryServer } from "../../../api/clients";
import { chooseClientHost, chooseTls, createMissingObjectError } from "../../../shared/canary/answers";
import { parseJsonRows } from "../../reading/parsers";
import type { CassandraNode } from "../../snapshot";

export interface RowLane {
  readonly id: string;
  readonly replicaCount: number;
  /** True if the lane stays within one data centre. */
  readonly isLocal: boolean;
}

/** By row. The timestamps only count, because a coordinator with a slow clock would otherwise lose a write. */
export type RowMemory = Map<string, { timestamp: number; acknowledged: string | null }>;

export const canaryTable = `${canaryName}.slots`;
const errorCodes = { invalid: "0x2200", unavailable: "0x1000" };

export function quoteCqlString(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

function hasErrorCode(error: unknown, name: keyof typeof errorCodes): boolean {
  return readServerError(error)?.code === errorCodes[name];
}

export function createRowServer(
  server: CassandraNode,
  all: readonly CassandraNode[],
  clientAddress: string | undefined,
  { id, replicaCount, isLocal }: RowLane,
  memory: RowMemory,
): CanaryServer {
  const { member, node } = server;
  const { host, port, user } = server.memberConfig.settings;
  const hosts = [host, clientAddress, server.address.replace(/^\[|\]?:\d+$/g, "")];
  const target = { kind: "tcp", host: chooseClientHost(hosts, host), port } as const;
  const quorum = isLocal ? "LOCAL_QUORUM" : "QUORUM";
  // Both of two replicas make a quorum, so their clients ask for one.
  const usual = replicaCount !== 2 ? quorum : isLocal ? "LOCAL_ONE" : "ONE";

  const ask = (send: CanarySender, query: Omit<CqlCall, "kind" | "login">): Promise<string> =>
    send({ kind: "cql", login: { target, user, tls: chooseTls(server, all, send) }, ...query }).catch(
      (error: unknown) => {
        throw hasErrorCode(error, "invalid") ? createMissingObjectError() : error;
      },
    );

  function getRow(slot: number) {
    const key = quoteCqlString(`${id} ${slot}`);
    const row = memory.get(key) ?? { timestamp: 0, acknowledged: null };
    memory.set(key, row);
    return { key, row };
  }

  async function select(send: CanarySender, slot: number, consistency: typeof usual): Promise<string | null> {
    const { key, row } = getRow(slot);
    const statement = `SELECT JSON value, writetime(value) AS written FROM ${canaryTable} WHERE id = ${key}`;
    const [found] = parseJsonRows("the canary's row", await ask(send, { statement, consistency }));
    row.timestamp = Math.max(row.timestamp, found?.countOrNull("written") ?? 0);
    return found?.textOrNull("value") ?? null;
  }

  /** One replica may merely be behind. Without a quorum, a loss cannot be proved. */
  async function readToken(send: CanarySender, slot: number): Promise<string | null> {
    const { acknowledged } = getRow(slot).row;
    const token = await select(send, slot, usual);
    if (usual === quorum || token === acknowledged) return token;
    return select(send, slot, quorum).catch((error: unknown) => {
      if (hasErrorCode(error, "unavailable")) return acknowledged ?? token;
      throw error;
    });
  }

  return {
    member,
    node,
    address: formatHostAndPort(target),
    read: async (send, slot) => ({ token: await readToken(send, slot), acceptsWrites: true }),
    write: async (send, slot, token) => {
      const { key, row } = getRow(slot);
      const timestamp = (row.timestamp += 1);
      const statement = `UPDATE ${canaryTable} USING TIMESTAMP ${timestamp} SET value = '${token}' WHERE id = ${key}`;
      await ask(send, { statement, consistency: usual, changes: true });
      row.acknowledged = token;
    },
  };
}
