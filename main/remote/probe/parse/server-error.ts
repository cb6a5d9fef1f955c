import { ServiceProtocolError } from "../wire-error";

/** Returns the code and text with which a server has refused a call. Null for any other failure. */
export function readServerError(error: unknown): { readonly code: string; readonly problem: string } | null {
  if (!(error instanceof ServiceProtocolError) || error.kind !== "statement-failed") return null;
  return { code: String(error.facts["code"] ?? ""), problem: String(error.facts["problem"]) };
}
