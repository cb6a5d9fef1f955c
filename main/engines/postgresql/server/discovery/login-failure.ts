import { getProblemCode } from "../../../../../contract/i18n/facts";
import { ServiceProtocolError } from "../../../../remote/probe/wire-error";

/** The SQLSTATE of "out of shared memory", which a login gets while the lock table is full. */
const outOfMemoryCode = "53200";

/** Returns true if no other way of logging in would work either. Trying one could only ask for a needless password. */
export function failsEveryLogin(error: unknown): boolean {
  if (!(error instanceof ServiceProtocolError)) return false;
  return (
    ["starting-up", "shutting-down", "silent"].includes(error.kind) || getProblemCode(error.facts) === outOfMemoryCode
  );
}
