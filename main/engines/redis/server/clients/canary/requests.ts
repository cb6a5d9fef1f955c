import { createMessage } from "../../../../../../contract/i18n/message";
import { getRedisError, isArrayReply, parseRedisReply } from "../../../../../remote/probe/parse/redis-reply";
import { ParseError, ValueUnavailableError, type RedisCall, type RedisLogin } from "../../../../../remote/probe/probe";
import { RequestRefusedError, type CanarySender, type CanaryServer } from "../../../../api/clients";
import type { RedisEngine } from "../../model/server";
import { foreignValueError, readScript, writeScript } from "./scripts";

export interface Destination extends Pick<CanaryServer, "member" | "node"> {
  readonly login: RedisLogin & { readonly target: { readonly kind: "tcp" } };
  readonly key: string;
  /** Says whether the process with this start of a run ID may take writes, if it is a master. */
  readonly mayLead: (run: string) => boolean;
}

type ScriptReply = { readonly problem: string } | { readonly words: readonly string[] };

/** Parses `["master","9f2c01ab","5be1c3d0-1798910000000"]`, `["error","OOM command not allowed …"]` or an error reply. */
export function parseScriptReply(text: string): ScriptReply {
  const reply = parseRedisReply("the canary's request", text);
  const problem = getRedisError(reply);
  if (problem !== null) return { problem };
  if (!isArrayReply(reply)) throw new ParseError("the canary's request", text);
  const words = reply.filter((word) => typeof word === "string");
  return words[0] === "error" ? { problem: words[1] ?? "" } : { words };
}

/** An ACL or a renamed command keeps out only the canary. */
const ownFaultPattern = /NOPERM|\bACL\b|user executing the script|unknown (?:\w+ )?command/i;

export function describeScriptError(
  engine: RedisEngine,
  { address, key }: { readonly address: string; readonly key: string },
  reply: string,
): ValueUnavailableError | RequestRefusedError {
  if (reply.startsWith(foreignValueError))
    return new ValueUnavailableError(createMessage(`${engine}/canary.name-taken`, { key }));
  // The error of an unknown command goes on to quote the script.
  const problem = reply.replace(/,? with args beginning.*| script: \w{40}.*/s, "");
  return ownFaultPattern.test(problem)
    ? new ValueUnavailableError(createMessage(`${engine}/canary.denied`, { address, key, problem }))
    : new RequestRefusedError(createMessage("access/canary.refused", { address, problem }));
}

export function createCanaryServer(engine: RedisEngine, destination: Destination): CanaryServer {
  const { member, node, login, key, mayLead } = destination;
  const address = `${login.target.host}:${login.target.port}`;
  /** The process that the last read found to be the master. The write is refused by any other. */
  let masterRun = "none";

  const call = (send: CanarySender, ...command: RedisCall["command"]): Promise<string> =>
    send({ kind: "redis", login, command });

  function getWords(reply: ScriptReply): readonly string[] {
    if ("problem" in reply) throw describeScriptError(engine, { address, key }, reply.problem);
    return reply.words;
  }

  return {
    member,
    node,
    address,
    read: async (send, slot) => {
      const read = async () => parseScriptReply(await call(send, "EVAL", readScript, "1", key, String(slot)));
      let reply = await read();
      // A replica in a cluster redirects each new session until that has asked to read from it.
      if ("problem" in reply && reply.problem.startsWith("MOVED ")) {
        await call(send, "READONLY");
        reply = await read();
      }
      const [role, run = "", token = "."] = getWords(reply);
      const acceptsWrites = role === "master" && mayLead(run);
      if (acceptsWrites) masterRun = run;
      return { token: token === "." ? null : token, acceptsWrites };
    },
    write: async (send, slot, token) => {
      const reply = await call(send, "EVAL", writeScript, "1", key, String(slot), token, masterRun);
      const [outcome] = getWords(parseScriptReply(reply));
      if (outcome === "missing")
        throw new ValueUnavailableError(createMessage("access/canary.object-missing", { name: key }));
      if (outcome !== "written") throw new RequestRefusedError(createMessage("access/canary.read-only", { address }));
    },
  };
}
