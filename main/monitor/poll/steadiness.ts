import type { Assessment } from "../../../contract/model/assessment";

/** Follows a cluster's assessments, to tell when a poll may keep readings that seldom change. */
export interface Steadiness {
  note(assessment: Assessment, nowMs: number): void;
  /** Restarts the wait, for an event that no assessment shows, such as a recovery or this computer's sleep. */
  disturb(nowMs: number): void;
  isSteady(nowMs: number): boolean;
}

/** A change is followed by others, as a virtual IP follows a promotion. */
const settleMs = 60_000;

export function createSteadiness(): Steadiness {
  let healthyRoles: string | null = null;
  let hasBeenHealthy = false;
  let disturbedAtMs = -Infinity;
  return {
    note: (assessment, nowMs) => {
      const roles = describeRolesIfHealthy(assessment);
      if (hasBeenHealthy && roles !== healthyRoles) disturbedAtMs = nowMs;
      healthyRoles = roles;
      hasBeenHealthy ||= roles !== null;
    },
    disturb: (nowMs) => void (disturbedAtMs = nowMs),
    isSteady: (nowMs) => healthyRoles !== null && nowMs - disturbedAtMs >= settleMs,
  };
}

function describeRolesIfHealthy({ level, members }: Assessment): string | null {
  if (level !== "ok" && level !== "watch") return null;
  return JSON.stringify(members.map(({ role }) => (role.state === "known" ? role.value : null)));
}
