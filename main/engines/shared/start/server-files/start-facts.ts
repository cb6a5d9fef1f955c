import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import type { EngineSafetyFacts, StartFacts } from "../../../api/safety";
import { listEditedFileChecks } from "../next-start/checks";
import type { ServerOnHost } from "./read";

interface StartReaders<S, M> {
  readonly findMember: (snapshot: S, member: string) => M | null;
  readonly describeStart: (snapshot: S, member: M, lookUp: PlanLookup) => StartFacts | null;
  readonly inspectConfiguration: (member: M, lookUp: PlanLookup, snapshot: S) => PartialRecoveryPlan;
  /** Lists the files of which only some settings are inspected, so that an edit deserves a warning. */
  readonly listPartlyCheckedFiles?: (member: M) => readonly string[];
}

/** Builds the facts about starts for an engine whose files are read only when a plan is made. */
export function createStartFacts<S, M extends ServerOnHost>({
  findMember,
  describeStart,
  inspectConfiguration,
  listPartlyCheckedFiles = () => [],
}: StartReaders<S, M>): Omit<EngineSafetyFacts<S>, "listTakeoverGroups" | "readWorkInFlight"> {
  return {
    describeStart: (snapshot, name, lookUp) => {
      const member = lookUp === undefined ? null : findMember(snapshot, name);
      return member === null || lookUp === undefined ? null : describeStart(snapshot, member, lookUp);
    },
    inspectConfiguration: (snapshot, name, lookUp) => {
      const member = findMember(snapshot, name);
      return member === null ? {} : inspectConfiguration(member, lookUp, snapshot);
    },
    listStartChecks: (snapshot, name) => {
      const member = findMember(snapshot, name);
      return member === null ? [] : listEditedFileChecks(member, listPartlyCheckedFiles(member));
    },
  };
}
