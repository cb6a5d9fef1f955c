// Says why WAL is not archived. The command's own output comes just before the server's report.
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../../../api/investigation";
import {
  checkEach,
  createCause,
  hasCause,
  quoteLine,
  selectSubject,
  type ServerSelector,
} from "../../../../shared/investigate/causes";
import { checkLog, type LogSign } from "../../../../shared/investigate/check-logs";
import { createPathStateProbe, listHostPaths } from "../../../../shared/investigate/path-state";
import type { PostgresqlEngineId } from "../../messages";
import type { PostgresTopology } from "./server";

const failure = /archive command (?:failed|was terminated)/;

export function checkArchiver<S>({ engine }: PostgresTopology<S>, select: ServerSelector<S> = selectSubject): Check<S> {
  return (inquiry) =>
    checkEach(select(inquiry), async (server) => {
      const lastAttempt = await narrowToLastAttempt(inquiry, server);
      const result = await checkLog(lastAttempt, server, { signs: listSigns(engine), failure });
      return hasCause(result) ? result : ((await checkExistingFile(engine, lastAttempt, server)) ?? result);
    });
}

/** An earlier attempt may have failed for a reason that has been removed since. */
async function narrowToLastAttempt<S>(inquiry: Inquiry<S>, server: InvestigatedServer): Promise<Inquiry<S>> {
  const log = await inquiry.readLog(server);
  const previousAt = log.lines.flatMap(({ text }, at) => (failure.test(text) ? [at] : [])).at(-2) ?? -1;
  return { ...inquiry, readLog: () => Promise.resolve({ ...log, lines: log.lines.slice(previousAt + 1) }) };
}

function listSigns(engine: PostgresqlEngineId): readonly LogSign[] {
  return [
    {
      code: `${engine}/cause.archive-program`,
      pattern: /\bsh: (?:(?:line )?\d+: )?(?<program>\S{1,200}): (?:command )?not found/,
    },
    { code: `${engine}/cause.archive-ssh`, pattern: /Host key verification failed|Permission denied \(publickey/ },
    { code: `${engine}/cause.archive-stanza`, pattern: /FileMissingError.{0,300}archive\.info/ },
  ];
}

/** The manual's `test ! -f FILE && cp …` fails without a word if the archive has the file already. */
async function checkExistingFile(
  engine: PostgresqlEngineId,
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
): Promise<CheckResult | null> {
  const pattern = /failed archive command was: test ! -[fe] ["']?(\/[^\s"']+)/;
  const line = (await inquiry.readLog(server)).lines.findLast(({ text }) => pattern.test(text));
  const paths = listHostPaths(server, [pattern.exec(line?.text ?? "")?.[1] ?? ""]);
  if (line === undefined || paths.length === 0) return null;
  const reading = await inquiry.read(server.node, createPathStateProbe(server, paths));
  const state = reading.kind === "value" ? reading.value[0] : undefined;
  if (state === undefined || state.seen !== state.path) return null;
  const facts = { node: server.node, path: state.path };
  return { causes: [createCause(`${engine}/cause.archive-has-file`, facts, { quotes: [quoteLine(line)] })] };
}
