// Tries once all that a restart of each member or the loss of each leader would need.
import type { Probe, Reading } from "../../../remote/probe/probe";
import { identifyLookup, resolveLookups } from "../../api/lookups";
import type { PlanLookup } from "../../api/recovery";
import type { EngineSafetyFacts } from "../../api/safety";
import { rankTakeoverGroups } from "../safety/candidate-ranking";
import { listSuccessors } from "../safety/takeover";
import { tryOccasion, type TriedNeed } from "./try";

export interface Succession {
  readonly leader: string;
  readonly successor: string;
  readonly needs: readonly TriedNeed[];
}

export interface ConnectionSurvey {
  readonly restarts: readonly TriedNeed[];
  readonly successions: readonly Succession[];
}

type SurveyedReadings = ReadonlyMap<string, Reading<unknown>>;

/** Covers the restarts of `members`, and the successions of those that lead. */
export async function surveyConnections<S>(
  facts: EngineSafetyFacts<S> | undefined,
  snapshot: S,
  members: readonly string[],
  read: (node: string, probe: Probe<unknown>) => Promise<Reading<unknown>>,
): Promise<{ readonly survey: ConnectionSurvey; readonly readings: SurveyedReadings }> {
  const readings = new Map<string, Reading<unknown>>();
  if (facts?.listConnections === undefined) return { survey: { restarts: [], successions: [] }, readings };
  const readAndKeep: typeof read = async (node, probe) => {
    const reading = await read(node, probe);
    readings.set(identifyLookup(node, probe), reading);
    return reading;
  };
  const groups = rankTakeoverGroups((now: S) => facts.listTakeoverGroups(now))(snapshot);
  const pairs = groups.flatMap((group) => {
    const { leader } = group;
    if (leader === null || !members.includes(leader)) return [];
    return listSuccessors(group).map((successor) => ({ leader, successor }));
  });
  const survey = await resolveLookups(readAndKeep, (lookUp) => ({
    restarts: members.flatMap((member) => tryOccasion(facts, snapshot, { kind: "restart", member }, lookUp)),
    successions: pairs.map((pair) => ({
      ...pair,
      needs: tryOccasion(facts, snapshot, { kind: "promotion", member: pair.successor }, lookUp),
    })),
  }));
  return { survey, readings };
}

/** Lets the dry runs on a snapshot use a survey's tries, so that they agree with it and log in nowhere again. */
export function attachSurveyedReadings<S>(snapshot: S, surveyedConnections: SurveyedReadings): S {
  return surveyedConnections.size === 0 ? snapshot : { ...snapshot, surveyedConnections };
}

export function reuseSurveyedReadings(snapshot: unknown, lookUp: PlanLookup): PlanLookup {
  const { surveyedConnections } = snapshot as { readonly surveyedConnections?: SurveyedReadings };
  // The cast is safe because each query has one parser.
  return <T>(node: string, probe: Probe<T>) =>
    (surveyedConnections?.get(identifyLookup(node, probe)) as Reading<T> | undefined) ?? lookUp(node, probe);
}
