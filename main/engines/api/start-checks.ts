// Checks of what a server will do at its next start. They are plain data, because a rollback's command is stored.
import type { Message } from "../../../contract/i18n/message";
import type { Warning } from "../../../contract/model/warning";
import type { Consequence } from "../../../contract/model/consequence";
import type { Command } from "../../remote/ssh/access";

/** A result of checking a plan on a host. It blocks the plan unless it is a warning. */
export type HostCheckResult = (Message & { readonly isWarning?: never }) | (Warning & { readonly isWarning: true });

/** Marks the result of a check as one that lets the plan run. */
export function warnFromHost(message: Message, ...consequences: readonly Consequence[]): HostCheckResult {
  return { ...message, consequences: [...consequences], isWarning: true };
}

/** Built by the functions in `shared/start/next-start/checks.ts`. */
export type StartCheck = ValidatorCheck | RoleCheck;

export interface ValidatorCheck {
  readonly kind: "validates";
  readonly command: Command;
  /** Matches the complaint in the output. Exit codes are ignored, since a validator that cannot run fails too. */
  readonly complaint: { readonly source: string; readonly flags: string };
  /** Receives the complaint as its parameter `problem`. */
  readonly message: Message;
  readonly isWarning: boolean;
}

/** The role that a plan gives a member. */
export interface IntendedRole {
  readonly role: "leader" | "follower";
  /**
   * `start`: the plan starts the member in this role. `switchover` and `failover`: the plan changes the role of a running
   * member, so only a later start could undo it. A failover is never refused for that.
   */
  readonly occasion: "start" | "switchover" | "failover";
  /** As the server sees it. */
  readonly dataDirectory?: string | undefined;
  /** For a follower, the known names and addresses of its leader's host. Without them, no start may wipe its data. */
  readonly leaderHosts?: readonly string[] | undefined;
  /** Set if the plan or the cluster assigns the role after the start, so that it may come up in another one. */
  readonly isAssignedAfterStart?: boolean | undefined;
}

export interface RoleCheck extends IntendedRole {
  readonly kind: "starts-as";
  readonly member: string;
  /** The member's `control` setting. */
  readonly control: string;
  readonly account: string;
}
