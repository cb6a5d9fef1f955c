import type { DetectedProblem } from "../../api/rules";
import type { DaemonStatus } from "./daemon-state";

/** Workers register within seconds of their own start, and within a minute of a master's start or failover. */
const maxRegistrationMs = 2 * 60_000;

export function getProcessAgeMs({ liveness }: DaemonStatus<unknown>): number | null {
  return liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.ageMs : null;
}

/** What the active NameNode or ResourceManager knows about its workers. */
interface MasterView {
  readonly master: DaemonStatus<unknown>;
  /** How long the master has been accepting registrations; null if unknown. */
  readonly servingMs: number | null;
  /** The member name of each worker that the master lists; null for a worker that matches no member. */
  readonly listed: readonly (string | null)[];
}

/** Detects the workers that are running and look healthy by themselves, but are unknown to their master. */
export function detectUnregisteredWorkers(
  workers: readonly DaemonStatus<unknown>[],
  { master, servingMs, listed }: MasterView,
): readonly DetectedProblem[] {
  const names = new Set(listed);
  const missing = workers.filter(({ member, memberState }) => memberState.kind === "running" && !names.has(member));
  // The master may list a worker under another name.
  if (missing.length <= listed.filter((name) => name === null).length) return [];
  return missing.map((worker) => ({
    subject: { kind: "member", member: worker.member },
    facts: { member: worker.member, master: master.member },
    evidence: [master.answer.evidence.id, worker.answer.evidence.id],
    level:
      Math.min(servingMs ?? Infinity, getProcessAgeMs(worker) ?? Infinity) < maxRegistrationMs ? "watch" : "degraded",
  }));
}
