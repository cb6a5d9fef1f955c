// Finds that a running server is suspended, or waits for a disk.
import { readSubject } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, type Probe } from "../../../remote/probe/probe";
import { bindArguments, loadScript } from "../../../remote/ssh/script";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { checkEach, createCause, selectSubject, type ServerSelector } from "./causes";

interface StuckThreads {
  readonly isSuspended: boolean;
  /** Each is a thread's ID with the number of times that it has gone to sleep. */
  readonly blocked: readonly string[];
}

const script = loadScript(new URL("./process-state.sh", import.meta.url));
/** A working disk wakes a thread within this time. */
const sampleIntervalMs = 1_000;

/** Checks the process that the finding names, since a member may have several, or else its server's. */
export async function checkHungProcess(inquiry: Inquiry<unknown>): Promise<CheckResult> {
  const { subject, facts } = inquiry.finding;
  if (subject.kind === "cluster") return {};
  const { pid } = readSubject(facts);
  const servers = selectSubject(inquiry).map((server) => (typeof pid === "number" ? { ...server, pid } : server));
  return checkProcesses(() => servers)(inquiry);
}

/** The examination tests every process too. This check is for an engine that knows that such a fault proves the cause. */
export function checkProcesses<S>(select: ServerSelector<S> = selectSubject): Check<S> {
  return (inquiry) =>
    checkEach(select(inquiry), async (server) =>
      server.pid == null ? {} : checkServerProcess(inquiry, server, server.pid),
    );
}

export async function checkServerProcess(
  inquiry: Inquiry<unknown>,
  { member, node }: InvestigatedServer,
  pid: number,
): Promise<CheckResult> {
  const probe: Probe<StuckThreads> = {
    ask: { kind: "read", script: bindArguments(script, [String(pid)]) },
    parse: parseStuckThreads,
  };
  const first = await inquiry.read(node, probe);
  if (first.kind !== "value") return { unread: [first.reason] };
  if (first.value.isSuspended) {
    const commands = [{ node, text: `kill -CONT ${pid}` }];
    return { causes: [createCause("investigate/suspended", { member, node, pid }, { commands })] };
  }
  const ruledOut = [createMessage("investigate/process-runs", { member })];
  if (first.value.blocked.length === 0) return { ruledOut };

  await new Promise((resolve) => setTimeout(resolve, sampleIntervalMs));
  const second = await inquiry.read(node, probe);
  if (second.kind !== "value") return { unread: [second.reason] };
  const count = second.value.blocked.filter((one) => first.value.blocked.includes(one)).length;
  return count === 0 ? { ruledOut } : { causes: [createCause("investigate/waits-for-disk", { member, node, count })] };
}

/** Parses lines such as `thread 412 D 9071`, followed by `present`. */
function parseStuckThreads(text: string): StuckThreads {
  if (!/^present$/m.test(text)) throw new ValueUnavailableError(createMessage("investigate/process-not-seen"));
  return { isSuspended: /^thread \d+ [Tt] /m.test(text), blocked: text.match(/^thread \d+ D \d+$/gm) ?? [] };
}
