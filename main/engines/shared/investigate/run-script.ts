import type { Probe, Reading } from "../../../remote/probe/probe";
import type { Inquiry } from "../../api/investigation";

export interface HostScript<T> {
  readonly script: string;
  readonly args: readonly string[];
  readonly parse: (text: string) => T;
  readonly deadlineMs: number;
}

/** Tries root, then the server's account, and then the login itself. */
export async function runWithMostRights<T>(
  read: Inquiry<unknown>["read"],
  { node, account }: { readonly node: string; readonly account: string },
  { script, args, parse, deadlineMs }: HostScript<T>,
): Promise<Reading<T>> {
  const createProbe = (runAs: string): Probe<T> => ({
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", script, "sh", ...args], ...(runAs !== "" && { runAs }) } },
    parse,
    deadlineMs,
  });
  let reading = await read(node, createProbe("root"));
  for (const runAs of new Set([account, ""]))
    if (reading.kind === "failed" && reading.reason.code === "investigate/no-sudo")
      reading = await read(node, createProbe(runAs));
  return reading;
}
