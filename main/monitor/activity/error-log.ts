// Reads a server's log while its rollbacks are unusual, to tell errors from rollbacks on purpose.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { countLoggedErrors, type LoggedErrors } from "../assess/activity/failing";
import type { ServerActivity } from "../../engines/api/activity";
import type { LogExcerpt } from "../../engines/api/investigation";

type LoggingServer = Pick<ServerActivity, "logsToListedFile" | "blindSpot" | "isOfOtherClient"> &
  Required<Pick<ServerActivity, "parseLoggedError">>;

export interface ErrorLogReader {
  /** Starts a reading if one is due. Only a command that polls once waits for it. */
  refresh(server: LoggingServer, usualClients: readonly string[]): Promise<void>;
  findLatest(): LoggedErrors | null;
}

interface ErrorLogDeps {
  readonly read: () => Promise<LogExcerpt>;
  readonly nowMs: () => number;
  readonly isWatching: boolean;
  readonly failed: (error: unknown) => void;
}

/** A reading starts a process on the host, so the pause doubles for as long as it finds no error. */
const pauseLimitsMs = { least: 25_000, most: 5 * 60_000 };

export function createErrorLogReader(deps: ErrorLogDeps): ErrorLogReader {
  let latest: LoggedErrors | null = null;
  let startedAtMs = -Infinity;
  let pauseMs = pauseLimitsMs.least;
  let isReading = false;
  const getAgeMs = (): number => Math.abs(deps.nowMs() - startedAtMs);
  const findLatest = (): LoggedErrors | null => (getAgeMs() < pauseMs + 60_000 ? latest : null);

  async function read(server: LoggingServer, usualClients: readonly string[], isRepeated: boolean): Promise<void> {
    const excerpt = await deps.read();
    const lines = excerpt.problem === null ? excerpt.lines : [];
    const rates = countLoggedErrors(lines, server.parseLoggedError, deps.nowMs());
    const parseUsual = (line: string): string | null =>
      usualClients.length > 0 && server.isOfOtherClient?.(line, usualClients) ? null : server.parseLoggedError(line);
    latest = {
      rates,
      sparesUsualClients: countLoggedErrors(lines, parseUsual, deps.nowMs()).length === 0,
      // A log that has errors is evidently written.
      problem: rates.length > 0 ? null : findBlindSpot(server, excerpt),
    };
    pauseMs = isRepeated && rates.length === 0 ? Math.min(2 * pauseMs, pauseLimitsMs.most) : pauseLimitsMs.least;
  }

  return {
    findLatest,
    refresh: async (server, usualClients) => {
      if (isReading || getAgeMs() < pauseMs) return;
      const isRepeated = findLatest() !== null;
      startedAtMs = deps.nowMs();
      isReading = true;
      const reading = read(server, usualClients, isRepeated)
        .catch(deps.failed)
        .finally(() => (isReading = false));
      if (!deps.isWatching) await reading;
    },
  };
}

/** Says why the end of a server's log would not show its errors. Returns null if it would. */
export function findBlindSpot(
  { blindSpot, logsToListedFile }: Pick<ServerActivity, "blindSpot" | "logsToListedFile">,
  { lines, problem, isListed }: LogExcerpt,
): Message | null {
  if (blindSpot !== undefined) return blindSpot;
  if (problem !== null || (logsToListedFile === true && isListed !== true))
    return createMessage("assess/blind.log-unread");
  return lines.length > 0 && lines.every(({ at }) => at === null) ? createMessage("assess/blind.log-undated") : null;
}
