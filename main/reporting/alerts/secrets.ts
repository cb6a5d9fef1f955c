import { join } from "node:path";
import { alertChannelSecretFields, type AlertChannel, type SecretField } from "../../../contract/model/alerts";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { readFileBytes } from "../../base/files/regular-file";
import { checkSecretValue, parseSecretSource, type SecretSource } from "./channel-check";
import { readErrorCode } from "./services/http";

export interface SecretReaders {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /**
   * Reads a channel's secret from the system's key storage. Returns null if the secret is missing or this process
   * cannot open the storage.
   */
  readStored(channel: string, field: SecretField): Promise<string | null>;
}

type SecretResolution = { readonly secrets: Readonly<Record<SecretField, string>> } | { readonly problem: Message };

/**
 * Reads a channel's URL, key and proxy from their configured sources. They are read for every delivery attempt, so a
 * corrected file takes effect without a restart.
 */
export async function resolveSecrets(channel: AlertChannel, readers: SecretReaders): Promise<SecretResolution> {
  const secrets = { url: "", key: "", proxy: "" };
  for (const field of alertChannelSecretFields.filter((one) => channel[one] !== "")) {
    const source = channel[field];
    try {
      secrets[field] = (await readSource(parseSecretSource(source), channel.name, field, readers))?.trim() ?? "";
    } catch (error) {
      return { problem: createMessage("alerts/secret-unreadable", { field, source, code: readErrorCode(error) }) };
    }
    if (secrets[field] === "") return { problem: createMessage("alerts/secret-missing", { field, source }) };
    const problem = checkSecretValue(channel, field, secrets[field]);
    if (problem !== null) return { problem };
  }
  return { secrets };
}

async function readSource(
  source: SecretSource,
  channel: string,
  field: SecretField,
  readers: SecretReaders,
): Promise<string | null> {
  const readFile = async (path: string): Promise<string> => (await readFileBytes(path, 64 << 10)).toString("utf8");
  switch (source.from) {
    case "literal":
      return source.value;
    case "env":
      return readers.environment[source.name] ?? null;
    case "file":
      return readFile(source.name);
    case "credential": {
      const directory = readers.environment["CREDENTIALS_DIRECTORY"];
      return directory === undefined ? null : readFile(join(directory, source.name));
    }
    case "key-storage":
      return readers.readStored(channel, field);
  }
}
