// Says whose fault it is that a client's request got no answer.
import { RequestRefusedError } from "../../engines/api/clients";
import type { Message } from "../../../contract/i18n/message";
import { isHostCutOff } from "../../remote/probe/parse/connection-outcomes";
import { describeProbeError } from "../../remote/probe/run-probes";
import { classifyDialError } from "../../remote/probe/test-connections";
import { ServiceProtocolError, type WireProtocolErrorKind } from "../../remote/probe/wire-error";
import { OutcomeUnknownError } from "../../remote/probe/wire/service-login";
import { SshError } from "../../remote/ssh/ssh-error";
import { PasswordUnreadError } from "./canary/passwords";

export interface RequestFailure {
  /**
   * `refused`: the server, or its host, said no. `unanswered`: nothing came back. `unusable`: the login or the request
   * is wrong. `unknown`: the host that stands in for the client could not be used.
   */
  readonly kind: "refused" | "unanswered" | "unusable" | "unknown";
  readonly reason: Message;
}

const refusals: readonly WireProtocolErrorKind[] = [
  "too-many-clients",
  "starting-up",
  "shutting-down",
  "statement-failed",
  "connection-lost",
  "interrupted",
];

export function classifyFailure(thrown: unknown, tester: string): RequestFailure {
  if (thrown instanceof RequestRefusedError) return { kind: "refused", reason: thrown.sentence };
  if (thrown instanceof PasswordUnreadError) {
    const isMissing = thrown.cause instanceof ServiceProtocolError && thrown.cause.kind === "statement-failed";
    return { kind: isMissing ? "unusable" : "unknown", reason: describeProbeError(thrown.cause, tester) };
  }
  const error = thrown instanceof OutcomeUnknownError ? thrown.problem : thrown;
  return { kind: findKind(error), reason: describeProbeError(error, tester) };
}

function findKind(error: unknown): RequestFailure["kind"] {
  if (error instanceof ServiceProtocolError) {
    if (error.kind === "silent") return "unanswered";
    return refusals.includes(error.kind) ? "refused" : "unusable";
  }
  if (!(error instanceof SshError)) return "unusable";
  if (error.kind === "deadline") return "unanswered";
  const outcome = classifyDialError(error);
  if (outcome === "refused") return "refused";
  return isHostCutOff(outcome) ? "unanswered" : "unknown";
}
