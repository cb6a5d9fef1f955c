import type { CheckResult, Inquiry } from "../../api/investigation";
import { createCause, selectSubject } from "./causes";

/** For a worker that its master no longer hears from: finds that Evenkeel has lost its host too. */
export function checkHostReachable(inquiry: Inquiry<unknown>): Promise<CheckResult> {
  const [server] = inquiry.finding.subject.kind === "member" ? selectSubject(inquiry) : [];
  if (server === undefined || server.isReachable) return Promise.resolve({});
  return Promise.resolve({ causes: [createCause("investigate/host-lost", { node: server.node }, { recoveries: [] })] });
}
