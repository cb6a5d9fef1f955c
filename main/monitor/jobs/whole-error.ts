// Reads the error of one run again, for an administrator who needs the values that its stored pattern lacks.
import { createMessage } from "../../../contract/i18n/message";
import type { JobRun } from "../../../contract/model/jobs";
import type { JobSource } from "../../engines/api/jobs";
import { ValueUnavailableError } from "../../remote/probe/probe";
import type { RunReader } from "./examine";
import { quoteWholeError } from "./failure";

export async function readWholeError(
  { ask, archives }: Pick<RunReader, "ask" | "archives">,
  source: JobSource,
  { id, submittedAt }: JobRun,
): Promise<string> {
  const listed = await source({ ask, sinceMs: submittedAt, earlier: [] });
  if (listed.kind !== "value") throw new ValueUnavailableError(listed.reason);
  const run = listed.value.find((one) => one.id === id);
  const logs: string[] = [];
  for await (const log of run?.readLogs?.(ask) ?? []) logs.push(log);
  const archived = await Promise.all((run?.isArchived ? archives : []).map((archive) => archive(ask, id)));

  const diagnostics = [run?.diagnostics ?? "", ...archived.flatMap((one) => one?.error ?? [])].join("\n");
  const error = quoteWholeError(diagnostics, logs);
  if (error === "") throw new ValueUnavailableError(createMessage("jobs/error-gone", { id }));
  return error;
}
