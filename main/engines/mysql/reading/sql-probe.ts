import type { Probe, Probes, Readings } from "../../../remote/probe/probe";
import { type MysqlSettings, buildMysqlLogin } from "../settings";
import type { ServerVariables } from "./server-state";
import type { Sessions } from "./activity";

/** Creates a probe that sends the first of `statements` that the server's version understands. */
export function createSqlProbe<T>(
  settings: MysqlSettings,
  [statement, ...fallbackStatements]: readonly [string, ...string[]],
  parse: (text: string) => T,
): Probe<T> {
  const login = buildMysqlLogin(settings);
  return {
    ask: {
      kind: "mysql",
      login,
      statement,
      isRoutine: true,
      ...(fallbackStatements.length > 0 && { fallbackStatements }),
    },
    parse,
  };
}

/** The cast is safe because `createMysqlProbes` defines these probes. */
export function getValue<T>(readings: Readings<Probes>, name: string): T | null {
  const reading = readings[name];
  return reading?.kind === "value" ? (reading.value as T) : null;
}

export function getVariables(readings: Readings<Probes>): ServerVariables | null {
  return getValue(readings, "variables");
}

export function getSessions(readings: Readings<Probes>): Sessions | null {
  return getValue(readings, "sessions");
}
