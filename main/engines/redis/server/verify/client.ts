// What an operator types into redis-cli.
import type { Instruction } from "../../../../../contract/model/verification";
import { runInClient } from "../../../shared/verify/instructions";
import { getServerInfo, type RedisServer } from "../model/server";

/** Both redis-cli and the configuration file split a line by these rules. */
export function quoteRedisWord(word: string): string {
  return /^[\w.:/-]+$/.test(word) ? word : `"${word.replace(/["\\]/g, "\\$&")}"`;
}

function getClientName(server: RedisServer): string {
  return getServerInfo(server)?.product === "Valkey" ? "valkey-cli" : "redis-cli";
}

export function runInRedisCli(server: RedisServer, ...commands: readonly (readonly string[])[]): Instruction {
  const lines = commands.map((words) => words.map(quoteRedisWord).join(" "));
  return runInClient(server.node, getClientName(server), server.memberConfig.settings.port, lines);
}
