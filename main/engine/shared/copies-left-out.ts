import type { Risk } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { MemberEngine } from "./messages";

/**
 * Returns a data loss warning if some replicas could not be compared with the failover candidate. An unresponsive
 * replica may have more data, such as a synchronous standby that crashed with its primary; acknowledged writes that
 * only it has would be lost.
 */
export function copiesLeftOut(
  engine: MemberEngine,
  member: string,
  silent: readonly string[],
): { readonly warnings: readonly Sentence[]; readonly risk?: Risk & "R3" } {
  return silent.length === 0
    ? { warnings: [] }
    : { warnings: [sentence(`${engine}/warning.copies-left-out`, { member, members: silent.join(", ") })], risk: "R3" };
}
