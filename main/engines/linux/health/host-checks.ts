// The checks for findings about a host.
import { getNamedNode, readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import type { DiskFacts } from "../../../../contract/model/finding-facts";
import { loadScript } from "../../../remote/ssh/script";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { createCause, quoteLine } from "../../shared/investigate/causes";
import { findLargestOther } from "../../shared/investigate/disk-usage";

export const memoryScript = loadScript(new URL("./largest-processes.sh", import.meta.url));
const inodesScript = 'nice du -x --inodes -d 5 -- "$1" 2>/dev/null | sort -rn | head -n 100';
const inodesDeadlineMs = 15_000;

function findServerOnHost({ finding, servers }: Inquiry<unknown>): InvestigatedServer | undefined {
  return servers.find(({ node }) => node === getNamedNode(finding.facts));
}

export async function checkMemory({ finding, read }: Inquiry<unknown>): Promise<CheckResult> {
  const node = getNamedNode(finding.facts) ?? "";
  const reading = await read(node, { ask: { kind: "read", script: memoryScript }, parse: findLargestProgram });
  if (reading.kind !== "value") return { unread: [reading.reason] };
  return reading.value === null ? {} : { causes: [createCause("linux/cause.memory", { node, ...reading.value })] };
}

/** Adds up lines such as `81234 postgres` by program. */
export function findLargestProgram(text: string): { program: string; bytes: number; count: number } | null {
  const totals = new Map<string, { program: string; bytes: number; count: number }>();
  for (const [, size, program = ""] of text.matchAll(/^(\d+) (.+)$/gm)) {
    const { bytes = 0, count = 0 } = totals.get(program) ?? {};
    totals.set(program, { program, bytes: bytes + Number(size) * 1024, count: count + 1 });
  }
  return [...totals.values()].sort((one, other) => other.bytes - one.bytes)[0] ?? null;
}

export async function checkInodes({ finding, read }: Inquiry<unknown>): Promise<CheckResult> {
  const { node = "", mountedOn = "" } = readFacts<DiskFacts>(finding.facts);
  const reading = await read(node, {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", inodesScript, "sh", mountedOn], runAs: "root" } },
    // 51200	/var/spool/postfix/maildrop
    parse: (text) =>
      [...text.matchAll(/^(\d+)\t(\/.*)$/gm)].map(([, count, path = ""]) => ({ path, bytes: Number(count) })),
    deadlineMs: inodesDeadlineMs,
  });
  if (reading.kind !== "value") return { unread: [reading.reason] };
  const [all] = reading.value;
  // BusyBox's du cannot count inodes.
  if (all === undefined) return { unread: [createMessage("linux/inodes-not-counted", { node })] };
  const inner = findLargestOther(mountedOn, reading.value, []);
  const { path, bytes: count } = inner !== null && inner.bytes > all.bytes / 10 ? inner : all;
  return { causes: [createCause("linux/cause.inodes", { node, path, count, total: all.bytes })] };
}

/** Quotes the last line of the kernel's log that matches. The pattern's named groups become parameters. */
export function checkKernelLog(pattern: RegExp, code: MessageCode): Check<unknown> {
  return async (inquiry) => {
    const server = findServerOnHost(inquiry);
    if (server === undefined) return {};
    const { node } = server;
    const { lines, problem } = await inquiry.readLog(server, { kind: "journal", unit: "" });
    if (problem !== null) return { unread: [createMessage("linux/kernel-log-unread", { node })] };
    const line = lines.findLast(({ text }) => pattern.test(text));
    if (line === undefined) return { ruledOut: [createMessage("linux/kernel-log-silent", { node })] };
    const quotes = [{ ...quoteLine(line), member: node }];
    return { causes: [createCause(code, { node, ...pattern.exec(line.text)?.groups }, { quotes })] };
  };
}
