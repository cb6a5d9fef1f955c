import { createMessage } from "../../../contract/i18n/message";
import type { HostSshClient } from "../ssh/access";
import { ValueUnavailableError, type SecretQuery } from "./probe";
import type { ServiceClient } from "./wire/wire";

const limits = { deadlineMs: 10_000, maxBytes: 4 << 10 };

/** Returns the secret followed by a newline. `access` is that of the query's host. No error quotes the response. */
export async function fetchSecret(
  wire: ServiceClient,
  access: HostSshClient,
  { node, call }: SecretQuery,
): Promise<string> {
  const missing = new ValueUnavailableError(createMessage("probe/secret-missing", { node }));
  if (call.kind === "run") {
    const { ending, stdout } = await access.run(call.command, limits);
    if (ending.kind === "exited" && ending.code === 0 && /^.*\n$/.test(stdout)) return stdout;
    throw missing;
  }
  // The usual parsers throw a ParseError that quotes the response.
  const [row] = JSON.parse(await wire.call(access, call, limits.deadlineMs)) as readonly { secret?: string | null }[];
  if (typeof row?.secret !== "string") throw missing;
  return `${row.secret}\n`;
}
