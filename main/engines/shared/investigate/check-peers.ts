// Checks for clusters whose servers all talk to each other.
import type { Check, Inquiry } from "../../api/investigation";
import type { MemberWithProcess } from "../process/member-process";
import { checkEach, selectSubject, type ServerSelector } from "./causes";
import { checkServerProcess } from "./check-process";

/** Pairs each server with the next one, and then with the previous one, so that the first few pairs involve every server. */
export function listRingPairs<M>(servers: readonly M[]): readonly (readonly [M, M])[] {
  const forward = servers.flatMap((from, at) => {
    const to = servers[(at + 1) % servers.length];
    return to === undefined || to === from ? [] : [[from, to] as const];
  });
  return servers.length === 2 ? forward : [...forward, ...forward.map(([from, to]) => [to, from] as const)];
}

/** Checks whether the selected servers are suspended or wait for a disk, for a finding that has no process ID of its own. */
export function checkProcesses<S>(
  listMembers: (snapshot: S) => readonly MemberWithProcess[],
  select: ServerSelector<S> = selectSubject,
): Check<S> {
  return (inquiry: Inquiry<S>) =>
    checkEach(select(inquiry), (server) => {
      const liveness = listMembers(inquiry.snapshot).find(({ member }) => member === server.member)?.liveness;
      if (liveness?.kind !== "value" || liveness.value.kind !== "running") return Promise.resolve({});
      return checkServerProcess(inquiry, server, liveness.value.pid);
    });
}
