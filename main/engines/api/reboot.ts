// What an engine knows about a running server's return from a reboot, beyond the start checks of its recoveries.
import { readSubject } from "../../../contract/i18n/facts";
import type { Message } from "../../../contract/i18n/message";
import { doesHarm } from "../../../contract/logic/consequences";
import type { PartialRecoveryPlan } from "./plan-parts";
import type { IntendedRole } from "./start-checks";

export type RebootRemarkKind =
  /** The server would not start, or not serve. */
  | "start-fails"
  | "returns-empty"
  /** It would return with another role, or with other settings that matter. */
  | "returns-changed"
  /** A reading that a yes needs is missing. */
  | "unread"
  /** Something that a yes does not cover. */
  | "limit";

export interface RebootRemark {
  readonly kind: RebootRemarkKind;
  readonly message: Message;
  /** The settings that it is about, so that their drift is not reported again. */
  readonly settings?: readonly string[];
  /** Set if a replica would start as a second leader. */
  readonly startsAsLeader?: true;
}

export interface RebootInspection {
  readonly remarks?: readonly RebootRemark[];
  /** The data directories that `listFiles` does not know, as paths on the host. */
  readonly directories?: readonly string[];
  /** Set for a server whose directories may be emptied, in an engine that keeps data. */
  readonly keepsNoData?: boolean;
  /** The role that the server's start scripts must leave it in. Absent if the cluster assigns it. */
  readonly role?: Omit<IntendedRole, "occasion">;
}

/** Classifies the results of checks, of which null means that the check passed. */
export function toRemarks(kind: RebootRemarkKind, ...messages: readonly (Message | null)[]): readonly RebootRemark[] {
  return messages
    .filter((one) => one !== null)
    .map(({ code, facts }) => {
      const { setting } = readSubject(facts);
      return { kind, message: { code, facts }, settings: setting === undefined ? [] : [String(setting)] };
    });
}

/** Converts what a plan would say about starting the server. */
export function remarkOnStart({ blockers = [], warnings = [] }: PartialRecoveryPlan): readonly RebootRemark[] {
  return [
    ...toRemarks("start-fails", ...blockers),
    ...warnings.flatMap((one) => toRemarks(doesHarm(one, "unchecked") ? "unread" : "returns-changed", one)),
  ];
}

/** Returns true if the server would not come back as it is. A patch leaves its host out, and `may-stop` objects. */
export function preventsReturn({ kind, startsAsLeader }: RebootRemark): boolean {
  return startsAsLeader ?? (kind === "start-fails" || kind === "returns-empty");
}
