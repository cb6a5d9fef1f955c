import { randomInt } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { readFacts, type ErrorFacts, getProblemText } from "../../../contract/i18n/facts";
import type { Message } from "../../../contract/i18n/message";
import { redactAll } from "../../../contract/logic/redact";
import type { DataIo, SendQuery } from "../../engines/shared/verify/api";
import { ParseError, ValueUnavailableError } from "../../remote/probe/probe";
import { describeProbeError, sendProbeQuery, type ProbeRunnerDeps } from "../../remote/probe/run-probes";
import type { SshConnectionPool } from "../../remote/ssh/access";
import type { HostLoad } from "./throttle";

export interface IoDeps extends ProbeRunnerDeps {
  readonly access: Pick<SshConnectionPool, "node">;
}

const defaultDeadlineMs = 15_000;
const maxResponseBytes = 64 << 20;

/** Describes a failure without the parts in which a server or a parser may quote stored data. */
export function describeWithoutData(error: unknown, node: string): Message {
  const { code, facts } = describeProbeError(
    error instanceof ParseError ? new ParseError(error.what, "…") : error,
    node,
  );
  const mayQuoteData =
    code === "wire/statement-failed" || code === "wire/garbled" || readFacts<ErrorFacts>(facts).service === "Redis";
  const problem = getProblemText(facts).replace(/(['"])(?![a-z_|]+' command).*\1/s, "…");
  return redactAll({ code, facts: mayQuoteData ? { ...facts, problem } : facts });
}

export function createQuerySender(deps: IoDeps, signal: AbortSignal): SendQuery {
  return (node, ask, deadlineMs = defaultDeadlineMs) =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const abort = (): void => reject(signal.reason as Error);
      signal.addEventListener("abort", abort);
      void sendProbeQuery(deps, deps.access.node(node), { ask, deadlineMs, maxBytes: maxResponseBytes, parse: String })
        .then(resolve, (error: unknown) => reject(new ValueUnavailableError(describeWithoutData(error, node))))
        .finally(() => signal.removeEventListener("abort", abort));
    });
}

export function createDataIo(deps: IoDeps, signal: AbortSignal): DataIo {
  return {
    send: createQuerySender(deps, signal),
    closeSessions: () => deps.wire.close(),
    salt: randomInt(1, 2 ** 31),
    waitUntil: async (test, withinMs) => {
      const endMs = deps.clock.monotonicMs() + withinMs;
      for (let pauseMs = 2; !(await test()); pauseMs = Math.min(100, 2 * pauseMs)) {
        if (deps.clock.monotonicMs() >= endMs) return false;
        await pause(pauseMs, undefined, { signal });
      }
      return true;
    },
  };
}

const loadScript = `read -r load _ </proc/loadavg; echo "$load"`;
const processorCountScript = `count=0
while read -r name _; do case $name in cpu) ;; cpu*) count=$((count + 1)) ;; *) break ;; esac; done </proc/stat
echo "$count"`;

/** Counts each host's processors once, because a shell reads the long `/proc/stat` one byte per system call. */
export function createHostLoadReader(send: SendQuery): (node: string) => Promise<HostLoad> {
  const processorCounts = new Map<string, number>();
  return async (node) => {
    const readNumber = async (script: string): Promise<number> => Number(await send(node, { kind: "read", script }));
    const processorCount = processorCounts.get(node) ?? (await readNumber(processorCountScript));
    processorCounts.set(node, processorCount);
    return { load: await readNumber(loadScript), processorCount };
  };
}
