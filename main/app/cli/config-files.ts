// Reads and writes a configuration file together with the files of its custom commands.
import { mkdirSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { ConfigContent } from "../../../contract/ipc/requests/config";
import { formatConfigFile, parseConfigFile, type ConfigFile, type LineProblem } from "../config/yaml-file";
import { decodeText, EncodingError } from "../../base/files/decode-text";
import { readRegularFile } from "../../base/files/regular-file";
import { maxYamlBytes } from "../../fleet/import/yaml-reader";
import { RequestError } from "../../base/ipc/request-error";
import { getErrorText } from "../../remote/ssh/ssh-error";
import { writeFileAtomically } from "../../base/store/write-file";

export { buildJsonSchema } from "../config/schema";
export { formatConfigFile };

const maxCommandBytes = 16_384;

function locateCommand(configPath: string, reference: string): string {
  return resolve(dirname(configPath), reference.slice("file:".length));
}

export async function readConfigFiles(
  path: string,
  encoding: string,
): Promise<(ConfigFile & ConfigContent) | LineProblem> {
  const content = await readText(path, maxYamlBytes, encoding);
  if (typeof content !== "string") throw new RequestError("not-found", content);
  const file = parseConfigFile(content);
  if ("message" in file) return file;
  const commands: Record<string, string> = {};
  for (const { text, line } of file.references) {
    const command = await readCommand(locateCommand(path, text), encoding);
    if (typeof command !== "string") return { line, message: command };
    commands[text] = command;
  }
  return { ...file, commands };
}

/** An empty file is more likely a failed template than the wish to have no command. */
async function readCommand(path: string, encoding: string): Promise<string | Message> {
  const text = await readText(path, maxCommandBytes, encoding);
  if (typeof text !== "string") return text;
  if (text.trim() === "") return createMessage("config/unreadable", { path, problem: "config/no-command" });
  return text.replace(/[\r\n]+$/, "");
}

/** Returns the text of a file, or why it has none. */
async function readText(path: string, mostBytes: number, encoding: string): Promise<string | Message> {
  try {
    const file = await readRegularFile(path, mostBytes);
    if (file.kind === "read") return decodeText(file.bytes, path, encoding).text;
    if (file.kind === "too-large") return createMessage("config/too-large", { path, mostBytes });
    return createMessage("config/unreadable", { path, problem: `files/${file.kind}` });
  } catch (error) {
    if (error instanceof EncodingError) return createMessage("config/not-text", { path, encoding: error.encoding });
    return createMessage("config/unreadable", { path, problem: getErrorText(error) });
  }
}

export function writeConfigFiles(path: string, { document, commands }: ConfigContent): void {
  writeFileAtomically(path, formatConfigFile(document));
  for (const [reference, command] of Object.entries(commands)) {
    // The references come from a server, which must not choose where this computer writes.
    if (!/^file:commands\/[^/\\]+$/.test(reference)) throw new Error(`unexpected reference ${reference}`);
    const commandPath = locateCommand(path, reference);
    mkdirSync(dirname(commandPath), { recursive: true, mode: 0o700 });
    writeFileAtomically(commandPath, `${command}\n`);
  }
}
