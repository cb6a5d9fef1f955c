import type { Risk } from "../../../contract/model/recovery";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { MemberEngine } from "./messages";

/**
 * Returns a data loss warning if some replicas could not be compared with the failover candidate. An unresponsive
 * replica may have more data, such as a synchronous standby that crashed with its primary; acknowledged writes that
 * only it has would be lost.
 */
export function assessUnreadableReplicas(
  engine: MemberEngine,
  member: string,
  unresponsive: readonly string[],
): { readonly warnings: readonly Message[]; readonly risk?: Risk & "R3" } {
  return unresponsive.length === 0
    ? { warnings: [] }
    : {
        warnings: [createMessage(`${engine}/warning.copies-left-out`, { member, members: unresponsive.join(", ") })],
        risk: "R3",
      };
}
