// Says why a running server does not respond. It is the default investigation of the kind `unresponsive`.
import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, type Probe } from "../../../remote/probe/probe";
import { bindArguments, loadScript } from "../../../remote/ssh/script";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { createCause, selectSubject } from "./causes";

interface StuckThreads {
  readonly isSuspended: boolean;
  /** Each is a thread's ID with the number of times that it has gone to sleep. */
  readonly blocked: readonly string[];
}

const script = loadScript(new URL("./process-state.sh", import.meta.url));
/** A working disk wakes a thread within this time. */
const sampleIntervalMs = 1_000;

/** Needs the finding's fact `pid`. */
export async function checkProcess(inquiry: Inquiry<unknown>): Promise<CheckResult> {
  const [server] = selectSubject(inquiry);
  const { pid } = inquiry.finding.facts;
  return server === undefined || typeof pid !== "number" ? {} : checkServerProcess(inquiry, server, pid);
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
