import type { RecoveryStepCommand } from "../../../engines/api/recovery";
import { formatServiceCall, formatServiceCallAddress } from "../../../remote/probe/format-query";
import type { SshForwardedCall } from "../../../remote/probe/probe";

/** A step names the address of its first call. Each later call to another address is shown with its own. */
export function formatCalls(calls: readonly SshForwardedCall[]): string {
  const addresses = calls.map(formatServiceCallAddress);
  const lines = calls.map((call, at) => {
    const isElsewhere = at > 0 && addresses[at] !== addresses[at - 1];
    return isElsewhere ? `-- on ${addresses[at]}\n${formatServiceCall(call)}` : formatServiceCall(call);
  });
  return lines.join(";\n");
}

/** The journal of version 0.1.0 has this form, and its runs must still be resumed or undone. */
export function isShownWithoutAddresses(effect: RecoveryStepCommand, shown: string): boolean {
  return effect.kind === "calls" && effect.calls.map(formatServiceCall).join(";\n") === shown;
}
