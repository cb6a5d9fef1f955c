// Says what exactly PostgreSQL rejected at its start.
import { getLineBody } from "../../../../../../contract/logic/log-entries";
import type { Cause } from "../../../../../../contract/model/diagnosis";
import type { LogLine } from "../../../../../../contract/model/logs";
import { quoteShellArgs } from "../../../../../remote/ssh/quote";
import type { InvestigatedServer } from "../../../../api/investigation";
import { createCause, quoteLine } from "../../../../shared/investigate/causes";
import { listHostPaths } from "../../../../shared/investigate/path-state";
import type { Refiner } from "../../../../shared/investigate/refine";
import type { PostgresqlEngineId } from "../../messages";

const maxComplaintLines = 3;
/** A translation keeps the file's name, in its own quotation marks. */
const filePattern = /file "([^"]{1,500})"|["«»]\s?(\/[^"«»]{1,500}\.conf)\s?["«»]/;

export function explainStartRefusal<S>(engine: PostgresqlEngineId): Refiner<S> {
  return async (inquiry, server, general) => {
    const refusal = general.quotes.at(-1)?.text ?? "";
    const cause = /data directory .{1,500} has (?:invalid permissions|group or world access)/.test(refusal)
      ? describeOpenDirectory(engine, server)
      : describeRejectedFile(engine, server, (await inquiry.readLog(server)).lines, refusal);
    return { causes: cause === null ? [] : [cause] };
  };
}

function describeOpenDirectory(engine: PostgresqlEngineId, server: InvestigatedServer): Cause | null {
  const { member, node, files } = server;
  const [path] = listHostPaths(server, [files.directories[0]?.path ?? ""]);
  if (path === undefined) return null;
  const commands = [{ node, text: quoteShellArgs(["chmod", "700", path]) }];
  return createCause(`${engine}/cause.directory-mode`, { member, path }, { commands });
}

/**
 * The refusal names at most the file. What is wrong comes before it:
 * ```
 * LOG:  unrecognized configuration parameter "shared_bufers" in file "/etc/postgresql/15/main/postgresql.conf" line 816
 * FATAL:  configuration file "/etc/postgresql/15/main/postgresql.conf" contains errors
 *
 * LOG:  invalid authentication method "md"
 * CONTEXT:  line 99 of configuration file "/etc/postgresql/15/main/pg_hba.conf"
 * FATAL:  could not load pg_hba.conf
 * ```
 */
function describeRejectedFile(
  engine: PostgresqlEngineId,
  { member }: InvestigatedServer,
  log: readonly LogLine[],
  refusal: string,
): Cause | null {
  const refusedAt = log.findLastIndex(({ text }) => text === refusal);
  const before = log.slice(Math.max(0, refusedAt - maxComplaintLines), Math.max(0, refusedAt));
  const bodies = before.map(getLineBody);
  const isPlace = (body = ""): boolean => body.includes("CONTEXT:  ") && filePattern.test(body);
  const isRejection = (body = ""): boolean =>
    /LOG: {2}.{0,200}(?:parameter "|syntax error in file "|\.conf\s?["«»])/.test(body);
  const complaints = before.filter(
    (_, at) => isRejection(bodies[at]) || isPlace(bodies[at]) || isPlace(bodies[at + 1]),
  );
  const named = filePattern.exec([...complaints.map(({ text }) => text), refusal].join("\n"));
  const path = named?.[1] ?? named?.[2];
  if (complaints.length === 0 || path === undefined) return null;
  // The token may be a part of a password.
  const quotes = complaints.map((line) => quoteLine({ ...line, text: removeToken(line.text) }));
  return createCause(`${engine}/cause.file-rejected`, { member, path }, { quotes });
}

/** `syntax error in file "/etc/postgresql.conf" line 9, near token "x"`. In every language the token is quoted after the file. */
function removeToken(text: string): string {
  if (text.includes(", near token ")) return text.replace(/, near token .*/, "");
  return /parameter "/.test(text) ? text : text.replace(/(\.conf\s?["«»][^"«»]*)["«»].*/, "$1…");
}
