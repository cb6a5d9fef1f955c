// An open host page asks for its prediction every minute. A try can leave an error in a server's log, so it is not repeated as often.
import type { Message } from "../../../contract/i18n/message";
import type { Assessment } from "../../../contract/model/assessment";
import type { Clock } from "../../base/clock";
import type { ConnectionSurvey } from "../../engines/shared/connections/survey";

export interface RecentSurveys {
  find(assessment: Assessment): ConnectionSurvey | undefined;
  keep(assessment: Assessment, survey: ConnectionSurvey): void;
  /** The same for the checks of the next boot, which start processes. */
  recallBoot(assessment: Assessment, read: () => Promise<readonly Message[]>): Promise<readonly Message[]>;
}

const maxAgeMs = 10 * 60_000;

/** Returns the surveys for one host. One that the caller wants fresh finds nothing, and replaces what was kept. */
export function createSurveyMemory(clock: Clock): (node: string, mayReuse: boolean) => RecentSurveys {
  const kept = new Map<string, { readonly atMs: number; readonly roles: string; readonly survey: ConnectionSurvey }>();
  const boots = new Map<
    string,
    { readonly atMs: number; readonly roles: string; readonly obstacles: readonly Message[] }
  >();
  const describeRoles = ({ members }: Assessment): string =>
    JSON.stringify(members.map(({ member, role }) => [member, role.state === "known" ? role.value : null]));
  return (node, mayReuse) => ({
    find: (assessment) => {
      const found = mayReuse ? kept.get(`${assessment.clusterId} ${node}`) : undefined;
      const isCurrent = found?.roles === describeRoles(assessment) && clock.monotonicMs() - found.atMs < maxAgeMs;
      return isCurrent ? found.survey : undefined;
    },
    recallBoot: async (assessment, read) => {
      const key = `${assessment.clusterId} ${node}`;
      const roles = describeRoles(assessment);
      const found = mayReuse ? boots.get(key) : undefined;
      if (found?.roles === roles && clock.monotonicMs() - found.atMs < maxAgeMs) return found.obstacles;
      const obstacles = await read();
      boots.set(key, { atMs: clock.monotonicMs(), roles, obstacles });
      return obstacles;
    },
    keep: (assessment, survey) =>
      void kept.set(`${assessment.clusterId} ${node}`, {
        atMs: clock.monotonicMs(),
        roles: describeRoles(assessment),
        survey,
      }),
  });
}
