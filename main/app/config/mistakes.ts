// Ties each refusal to the place in the file that caused it.
import type { Message } from "../../../contract/i18n/message";
import type { ConfigRemark } from "../../../contract/ipc/requests/config";
import { RequestError } from "../../base/ipc/request-error";
import { getUserFacingMessage } from "../../base/ipc/user-facing-error";

export type ConfigPath = ConfigRemark["path"];

export class MistakeError extends Error {
  constructor(readonly problems: readonly ConfigRemark[]) {
    super(problems.map(({ message }) => message.code).join(", "));
  }
}

export function refuse(message: Message): never {
  throw new RequestError("refused", message);
}

export function stopAtMistakes(problems: readonly ConfigRemark[]): void {
  if (problems.length > 0) throw new MistakeError(problems);
}

/** An error without a message for the user is a bug, and is thrown again. */
export function locateError(path: ConfigPath, error: unknown): readonly ConfigRemark[] {
  if (error instanceof MistakeError) return error.problems;
  const message = getUserFacingMessage(error);
  if (message === null) throw error;
  return [{ path, message }];
}

/** Works on all parts, so that one run reports the mistakes of each. */
export async function mapParts<P extends { readonly path: ConfigPath }, R>(
  parts: readonly P[],
  work: (part: P) => R | Promise<R>,
): Promise<R[]> {
  const results = await Promise.allSettled(parts.map((part) => Promise.resolve(part).then(work)));
  stopAtMistakes(
    results.flatMap((one, at) => (one.status === "rejected" ? locateError(parts[at]?.path ?? [], one.reason) : [])),
  );
  return results.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
}
