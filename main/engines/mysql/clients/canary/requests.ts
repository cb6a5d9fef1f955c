// Both requests are calls of a procedure, which a proxy that splits reads from writes sends to the primary.
import { readFacts, type ErrorFacts } from "../../../../../contract/i18n/facts";
import { createMessage } from "../../../../../contract/i18n/message";
import { quoteMysqlString } from "../../../../remote/probe/parse/mysql-quote";
import { parseSqlRows, type SqlRow } from "../../../../remote/probe/parse/rows";
import { ValueUnavailableError, type MysqlLogin } from "../../../../remote/probe/probe";
import { ServiceProtocolError } from "../../../../remote/probe/wire-error";
import { canaryName, RequestRefusedError, type CanarySender, type CanaryServer } from "../../../api/clients";
import { qualifyProcedure, statementFormatError, tokensTable, type ProcedureHome } from "./objects";

export interface Destination extends Pick<CanaryServer, "member" | "node"> {
  readonly login: MysqlLogin & { readonly target: { readonly kind: "tcp" } };
  /** True if the last poll could read the server. */
  readonly isAnswering: boolean;
  /** The value that a session variable must have for a read to count. */
  readonly consistency: { readonly variable: string; readonly value: string } | null;
  /** Says how many sources the server that answers may have and still lead; -1 if it must not. Null for a replica. */
  readonly countAllowedSources: ((identity: string) => number) | null;
}

export interface CanaryMemory {
  /** By address, the attempts in a row that were not answered. */
  readonly silences: Map<string, number>;
  /** Where the procedures were last found. */
  home: ProcedureHome;
}

/**
 * A frozen server later counts each connection that gave up before its greeting, and blocks a host after
 * `max_connect_errors` of them, by default 100. So beyond this many, the canary waits until a poll gets an answer.
 */
export const maxSilentAttempts = 50;

/** A table or a procedure is missing, or the privilege for one. */
const missingObjectErrors: readonly unknown[] = ["1049", "1142", "1146", "1305", "1370", statementFormatError];
/** Logins that any client would be refused: by a Galera member, in offline mode, without a thread, or by a proxy. */
const sharedLoginErrors: readonly unknown[] = ["1047", "1135", "3032", "9001"];
const guardError = "1644";

function translateError(error: unknown, address: string): unknown {
  if (!(error instanceof ServiceProtocolError)) return error;
  const { code, problem = "" } = readFacts<ErrorFacts>(error.facts);
  if (code === guardError) return new RequestRefusedError(createMessage("access/canary.read-only", { address }));
  if (sharedLoginErrors.includes(code))
    return new RequestRefusedError(createMessage("access/canary.refused", { address, problem }));
  return missingObjectErrors.includes(code)
    ? new ValueUnavailableError(createMessage("access/canary.refused", { address, problem }))
    : error;
}

export function createCanaryServer(destination: Destination, memory: CanaryMemory): CanaryServer {
  const { silences } = memory;
  const { member, node, login, isAnswering, consistency, countAllowedSources } = destination;
  const address = `${login.target.host}:${login.target.port}`;
  /** The server that the last read found to be the writer. The write is refused on any other. */
  let writer = "";

  async function call(send: CanarySender, statement: string): Promise<readonly SqlRow[]> {
    const silentCount = silences.get(address) ?? 0;
    if (silentCount >= maxSilentAttempts && !isAnswering)
      throw new ServiceProtocolError("silent", { service: "MySQL", node, deadlineMs: 5_000 });
    try {
      const response = await send({ kind: "mysql", login, statement, isRoutine: true });
      silences.delete(address);
      return parseSqlRows("the canary's request", response);
    } catch (error) {
      if (error instanceof ServiceProtocolError && error.kind === "silent")
        silences.set(address, (silences.get(address) ?? 0) + 1);
      throw translateError(error, address);
    }
  }

  /** The installation chose the procedures' home, and the canary's account cannot look it up. */
  async function callRead(send: CanarySender, slot: number): Promise<readonly SqlRow[]> {
    const callIn = async (home: ProcedureHome): Promise<readonly SqlRow[]> => {
      const rows = await call(
        send,
        `CALL ${qualifyProcedure(home, "read_token")}(${slot}, ${countAllowedSources !== null})`,
      );
      memory.home = home;
      return rows;
    };
    const { home } = memory;
    try {
      return await callIn(home);
    } catch (error) {
      if (!(error instanceof ValueUnavailableError)) throw error;
      return callIn(home === "mysql" ? canaryName : "mysql").catch((second: unknown) => {
        throw second instanceof ValueUnavailableError ? error : second;
      });
    }
  }

  /** A new session lacks the setting, so each read shows under which it ran. */
  async function readConsistently(send: CanarySender, slot: number): Promise<readonly SqlRow[]> {
    const isConsistent = ([state]: readonly SqlRow[]): boolean =>
      state?.has("consistency") !== true || state.text("consistency") === consistency?.value;
    const first = await callRead(send, slot);
    if (consistency === null || isConsistent(first)) return first;
    await call(send, `SET SESSION ${consistency.variable} = ${consistency.value.replace(/^\D+$/, "'$&'")}`);
    const second = await callRead(send, slot);
    if (isConsistent(second)) return second;
    throw new RequestRefusedError(createMessage("mysql/canary.session-lost", { address }));
  }

  return {
    member,
    node,
    address,
    read: async (send, slot) => {
      const [state, ...sources] = await readConsistently(send, slot);
      if (state?.has("token") !== true)
        throw new ValueUnavailableError(createMessage("access/canary.object-missing", { name: tokensTable }));
      const identity = state.text("identity");
      const acceptsWrites =
        state.text("is_writable") === "1" && sources.length <= (countAllowedSources?.(identity) ?? -1);
      if (acceptsWrites) writer = identity;
      return { token: state.textOrNull("token"), acceptsWrites };
    },
    write: async (send, slot, token) =>
      void (await call(
        send,
        `CALL ${qualifyProcedure(memory.home, "write_token")}(${slot}, '${token}', ${quoteMysqlString(writer)})`,
      )),
  };
}
