import { createMessage } from "../../../../contract/i18n/message";
import { ParseError, type Probe, ValueUnavailableError } from "../../../remote/probe/probe";
import { buildForEachProcessScript, uptimeScript } from "../../shared/process/process-liveness";

export interface ExecutorProcess {
  readonly pid: string;
  readonly applicationId: string;
}

/** Only the application's ID leaves the host, because an executor's other arguments can hold secrets. */
const script = buildForEachProcessScript(
  { name: "java", words: ["CoarseGrainedExecutorBackend", "--app-id", "--worker-url"], control: "" },
  'line=${line##*--app-id}; printf "%s\\n" "executor ${p##*/} ${line%%--*}"',
);

export const executorProcessesProbe: Probe<readonly ExecutorProcess[]> = {
  ask: { kind: "read", script: `${script}\n${uptimeScript}` },
  parse: parseExecutorProcesses,
  everyMs: 60_000,
};

/** Parses lines such as `executor 412 app-20261228113057-0000`. */
function parseExecutorProcesses(text: string): readonly ExecutorProcess[] {
  if (!/^uptime /m.test(text)) throw new ParseError("the executors' processes", text);
  if (/^hidden$/m.test(text)) throw new ValueUnavailableError(createMessage("probe/processes-hidden"));
  return [...text.matchAll(/^executor (\d+) (\S+)$/gm)].map(([, pid = "", applicationId = ""]) => ({
    pid,
    applicationId,
  }));
}
