import { getProblemCode, getProblemText } from "../../../../contract/i18n/facts";
import { ServiceProtocolError } from "../wire-error";

/** Returns the code and text with which a server has refused a call. Null for any other failure. */
export function readServerError(error: unknown): { readonly code: string; readonly problem: string } | null {
  if (!(error instanceof ServiceProtocolError) || error.kind !== "statement-failed") return null;
  return { code: String(getProblemCode(error.facts) ?? ""), problem: getProblemText(error.facts) };
}
