import type { Risk } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { MemberEngine } from "./messages";

/**
 * Who takes over is compared with the copies that answer. One that does not may have received more, as a synchronous standby that crashed with
 * its primary: all that it alone has was acknowledged, and is lost.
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
