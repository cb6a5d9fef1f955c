import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import { requireField } from "../../../remote/probe/parse/optional";
import { ParseError, ValueUnavailableError, type ZnodeCall } from "../../../remote/probe/probe";
import { buildZnodeCall } from "../../shared/quorum/read-election";

/** Reads znodes that every client may read, also with Kerberos: `master`, and those under which other servers register. */
export function buildRegistryCall(
  server: string,
  parent: string,
  names: readonly ("backup-masters" | "rs")[],
): ZnodeCall {
  return { ...buildZnodeCall(server, parent), hashedPaths: ["master", ...names].map((name) => `${parent}/${name}`) };
}

export interface Registry {
  /** True if some Master holds the election. */
  readonly isHeld: boolean;
  readonly servers: readonly string[];
}

const noSuchNode = -101;

/**
 * ```
 * {"znodes":[{"path":"/hbase/master","errors":[0,0,0],"hash":"…","children":[]},
 *   {"path":"/hbase/backup-masters","errors":[0,0,0],"hash":"…","children":["hb2,16000,1798615959894"]}]}
 * ```
 */
export function parseRegistry(text: string): Registry {
  const what = "the registered servers";
  const [master, ...lists] = parseJsonObject(what, text)
    .objects("znodes")
    .map((znode) => {
      const error = znode.numbers("errors")[2];
      if (error === undefined) throw new ParseError(what, text);
      if (error !== 0 && error !== noSuchNode)
        throw new ValueUnavailableError(createMessage("hbase/znode-closed", { error }));
      return { exists: error === 0, children: requireField(what, znode, "children").texts("children") };
    });
  if (master === undefined) throw new ParseError(what, text);
  return { isHeld: master.exists, servers: lists.flatMap(({ children }) => children) };
}

/** Returns the host in the znode `master`, whose message follows the mark `PBUF` and begins with that name. */
export function parseMasterHost(text: string): string | null {
  const data = Buffer.from(parseJsonObject("the Master's znode", text).text("data"), "hex").toString("latin1");
  const [, length, rest] = /PBUF\n[^]{1,2}?\n([^])([^]*)/.exec(data) ?? [];
  return length === undefined || rest === undefined ? null : rest.slice(0, length.charCodeAt(0));
}
