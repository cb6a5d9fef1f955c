import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import type { MemberConditionParams } from "../../../../shared/plans/conditions";
import { findServer } from "../../model/server-lookup";
import type { PostgresClusterSnapshot } from "../../snapshot";
import type { RepmgrState } from "./probes";
import { formatRegistration, getRepmgrState, isDaemonRunning } from "./records";

function checkState(
  now: PostgresClusterSnapshot,
  member: string,
  holds: (state: RepmgrState) => boolean,
): Message | null {
  const server = findServer(now, member);
  if (server !== null && server.repmgr.kind !== "value") return server.repmgr.reason;
  const state = server && getRepmgrState(server);
  return state !== null && holds(state) ? null : createMessage("postgresql/repmgr.unchanged", { member });
}

/** The conditions of the steps that keep repmgr in step with a change of roles. */
export const repmgrChecks = {
  /** `records` holds the results of `formatRegistration`, separated by spaces. */
  repmgrRecords: (
    now: PostgresClusterSnapshot,
    { member, records }: MemberConditionParams & { readonly records: string },
  ) =>
    checkState(now, member, (state) =>
      records.split(" ").every((one) => state.records.map(formatRegistration).includes(one)),
    ),
  /** In a plan's goal, it puts `command` on the checklist. */
  managerPaused: (
    now: PostgresClusterSnapshot,
    { member }: MemberConditionParams & { readonly manager: string; readonly command: string },
  ) => checkState(now, member, ({ isPaused }) => isPaused),
  repmgrdResumed: (now: PostgresClusterSnapshot, { member }: MemberConditionParams) =>
    checkState(now, member, ({ isPaused }) => !isPaused),
  repmgrdRuns: (now: PostgresClusterSnapshot, { member }: MemberConditionParams): Message | null => {
    const server = findServer(now, member);
    return server !== null && isDaemonRunning(server) === true
      ? null
      : createMessage("postgresql/RepmgrdNotRunning", { member });
  },
};
