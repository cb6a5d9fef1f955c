// Says which file keeps a Redis server from starting.
import type { Cause } from "../../../../../contract/model/diagnosis";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { findContainer } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { createCause } from "../../../shared/investigate/causes";
import { checkExit } from "../../../shared/investigate/check-exit";
import { refineCauses } from "../../../shared/investigate/refine";
import { listExitChecks } from "../../../shared/process/exit-checks";
import type { RedisEngine } from "../model/server";

export function listRedisExitChecks<S>(engine: RedisEngine): readonly Check<S>[] {
  const check = refineCauses<S>(checkExit(), {
    [`${engine}/log.bad-configuration`]: (_inquiry, server, general) =>
      Promise.resolve(nameRejectedLine(engine, server, general)),
    // Redis reports this under the heading of a configuration error, which is then left out.
    [`${engine}/log.log-unopened`]: (_inquiry, _server, general) => Promise.resolve({ causes: [general] }),
    [`${engine}/log.file-damaged`]: (inquiry, server, general) => nameDamagedAof(engine, inquiry, server, general),
  });
  return listExitChecks(engine, [check]);
}

/** `Reading the configuration file, at line 2280` */
function nameRejectedLine(
  engine: RedisEngine,
  { member, node, files }: InvestigatedServer,
  general: Cause,
): CheckResult {
  const [line] = general.quotes.flatMap(({ text }) => /configuration file, at line (\d+)/.exec(text)?.[1] ?? []);
  const [path = ""] = files.configuration;
  if (line === undefined || path === "") return {};
  return { causes: [createCause(`${engine}/cause.config-line`, { member, node, path, line })] };
}

/**
 * The tool takes the manifest, or before Redis 7 the only file. The log names neither:
 * ```
 * Bad file format reading the append only file appendonly.aof.1.incr.aof: make a backup of your AOF file, then use ./redis-check-aof --fix <filename.manifest>
 * ```
 */
async function nameDamagedAof(
  engine: RedisEngine,
  { read }: Inquiry<unknown>,
  { member, node, account, control, files }: InvestigatedServer,
  { quotes }: Cause,
): Promise<CheckResult> {
  const advice = quotes.map(({ text }) => /\.\/(\w+-check-aof) --fix <filename(\.manifest)?>/.exec(text)).find(Boolean);
  const directory = files.directories[0]?.path ?? "";
  if (!advice?.[1] || !directory.startsWith("/") || findContainer(parseServiceControl(control)) !== null) return {};

  const filter =
    advice[2] === undefined ? ["-maxdepth", "1", "-name", "*.aof"] : ["-maxdepth", "2", "-name", "*.manifest"];
  const found = await read(node, {
    ask: { kind: "run", command: { argv: ["find", directory, ...filter], runAs: account } },
    parse: (text) => text.split("\n").filter((line) => line.startsWith(directory)),
  });
  // Servers that share a directory have one each.
  const [path, other] = found.kind === "value" ? found.value : [];
  if (path === undefined || other !== undefined) return {};
  const commands = [{ node, text: quoteShellArgs([advice[1], "--fix", path]) }];
  return { causes: [createCause(`${engine}/cause.aof-damaged`, { member, directory }, { commands, recoveries: [] })] };
}
