// The canary replaces one document for each slot in each shard of its index.
import { formatHostAndPort } from "../../../../remote/probe/parse/connection-outcomes";
import { parseHttpResponse } from "../../../../remote/probe/parse/http-response";
import { parseJsonObject, type JsonFieldReader } from "../../../../remote/probe/parse/json";
import type { HttpCall } from "../../../../remote/probe/probe";
import { canaryName, type CanarySender, type CanaryServer } from "../../../api/clients";
import {
  chooseClientHost,
  chooseTls,
  createDenial,
  createMissingObjectError,
  createRefusal,
} from "../../../shared/canary/answers";
import { isInContainer } from "../../../shared/start/server-files/read";
import { getValue } from "../../reading/response";
import { buildLogin } from "../../settings";
import type { SearchNode } from "../../snapshot";
import { findDocumentId } from "./routing";

export interface CanaryShard {
  readonly number: number;
  readonly shardCount: number;
  /** The members that have a copy, with the primary first. */
  readonly holders: readonly string[];
}

/** A write that requires an alias cannot create an index, whatever `action.auto_create_index` says. */
export const writeAlias = `${canaryName}_writes`;

/** With `_only_local`, a node answers from its own copy or not at all. */
export function createDocumentServer(
  server: SearchNode,
  all: readonly SearchNode[],
  { number, shardCount, holders }: CanaryShard,
  preference: "_local" | "_only_local",
): CanaryServer {
  const { member, node } = server;
  const { settings } = server.memberConfig;
  const published = [getValue(server.identity)?.ip, settings.transportAddress.replace(/^\[|\]?:\d+$/g, "")];
  const host = chooseClientHost(isInContainer(server) ? published : [settings.host, ...published], settings.host);
  const address = formatHostAndPort({ host, port: settings.port });
  let condition = "op_type=create";

  async function ask(
    send: CanarySender,
    request: Pick<HttpCall, "method" | "path" | "body" | "isRepeatable">,
    countedBy: readonly string[],
  ): Promise<JsonFieldReader> {
    const login = { ...buildLogin({ ...settings, host }), tls: chooseTls(server, all, send) };
    return readAnswer(address, await send({ kind: "http", login, ...request }, countedBy));
  }
  const buildPath = (slot: number, query: string): string =>
    `/${writeAlias}/_doc/${findDocumentId(slot, number, shardCount)}?${query}`;

  return {
    member,
    node,
    address,
    read: async (send, slot) => {
      const request = { method: "GET", path: buildPath(slot, `preference=${preference}`) } as const;
      const document = await ask(send, request, holders.includes(member) ? [member] : holders.slice(0, 1));
      const isFound = document.flag("found");
      condition = isFound
        ? `if_seq_no=${document.count("_seq_no")}&if_primary_term=${document.count("_primary_term")}`
        : "op_type=create";
      return { token: isFound ? document.object("_source").textOrNull("token") : null, acceptsWrites: true };
    },
    // A node that the cluster has dropped still answers reads. Only a conditional write proves that the read was current.
    write: async (send, slot, token) => {
      const path = buildPath(slot, `${condition}&require_alias=true&timeout=4s`);
      await ask(send, { method: "PUT", path, body: JSON.stringify({ token }), isRepeatable: true }, holders);
    },
  };
}

/** A missing document is no error: `{"_index":"evenkeel_canary","_id":"1-0","found":false}` with status 404. */
function readAnswer(address: string, text: string): JsonFieldReader {
  const { status, body } = parseHttpResponse("the canary's document", text);
  const [, type, reason] = /"type": ?"([^"]+)",\s*"reason": ?(?:"((?:[^"\\]|\\.)*)"|null)/.exec(body) ?? [];
  if (status < 300 || (status === 404 && type === undefined)) return parseJsonObject("the canary's document", body);
  if (type === "index_not_found_exception") throw createMissingObjectError();
  const isDenied = status === 401 || (status === 403 && type !== "cluster_block_exception");
  throw (isDenied ? createDenial : createRefusal)(
    address,
    (reason ?? type ?? `${status} ${body.trim()}`).slice(0, 300),
  );
}
