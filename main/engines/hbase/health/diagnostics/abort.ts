// Says why a daemon aborted. HBase ends a server on purpose when it loses its ZooKeeper session or cannot write to HDFS.
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { LogLine } from "../../../../../contract/model/logs";
import { loadScript } from "../../../../remote/ssh/script";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { checkEach, createCause, quoteLine, selectSubject } from "../../../shared/investigate/causes";
import { abortReasons, hdfsErrors, longPausePattern } from "../logs";
import { findDaemon, type HbaseSnapshot } from "../../snapshot";

const readAbortScript = loadScript(new URL("./read-abort.sh", import.meta.url));

/** A server notices that its session has expired as soon as it runs again. */
const afterPauseMs = 60_000;

export function checkAbort(inquiry: Inquiry<HbaseSnapshot>): Promise<CheckResult> {
  return checkEach(selectSubject(inquiry), async (server) => {
    const logFile = findDaemon(inquiry.snapshot, server.member)?.memberConfig.settings.logFile ?? "";
    if (logFile === "") return {};
    const command = { argv: ["/bin/sh", "-c", readAbortScript, "sh", logFile] } as const;
    const cause = explainAbort((await inquiry.readLog(server, { kind: "command", command })).lines, server);
    return cause === null ? {} : { causes: [cause] };
  });
}

export function explainAbort(
  lines: readonly LogLine[],
  { member, node }: Pick<InvestigatedServer, "member" | "node">,
): Cause | null {
  const abort = lines.find(({ text }) => text.includes("ABORTING"));
  const [reason] = [...hdfsErrors, ...abortReasons].flatMap(({ code, pattern }) => {
    const line = lines.find(({ text }) => pattern.test(text));
    return line === undefined ? [] : [{ code, line }];
  });
  if (abort === undefined || reason === undefined) return null;
  const quotes = [...new Set([abort, reason.line])].map(quoteLine);
  const pause = lines.find(
    ({ text, at }) => longPausePattern.test(text) && (abort.at ?? Infinity) - (at ?? 0) < afterPauseMs,
  );
  if (pause === undefined || reason.code !== "hbase/log.declared-dead")
    return createCause(reason.code, { member, node }, { quotes });
  const pauseMs = Number(longPausePattern.exec(pause.text)?.groups?.["pauseMs"]);
  return createCause("hbase/cause.pause", { member, node, pauseMs }, { quotes: [quoteLine(pause), ...quotes] });
}
