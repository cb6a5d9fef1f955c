import type { MessageCode } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { Reading } from "../../../remote/probe/probe";

/**
 * Warns that a plan was made without a check, because the check's reading failed. A reading that does not apply to the
 * server, or that has not been made, is no failure.
 */
export function warnOfFailedCheck(
  check: MessageCode,
  checked: string,
  reading: Reading<unknown> | null | undefined,
): readonly Warning[] {
  if (reading?.kind !== "failed") return [];
  const { code, facts } = reading.reason;
  return [
    createWarning("safety/check-failed", ["some-clients-refused unchecked"], {
      ...facts,
      check,
      checked,
      checkProblem: code,
    }),
  ];
}
