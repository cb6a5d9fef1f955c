// Reads and writes a configuration file together with the files of its custom commands.
import { mkdirSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { createMessage } from "../../contract/i18n/message";
import type { ConfigContent } from "../../contract/ipc/requests/config";
import { formatConfigFile, parseConfigFile, type ConfigFile, type LineProblem } from "../config/yaml-file";
import { readFileBytes } from "../files/regular-file";
import { decodeText } from "../import/decode";
import { maxYamlBytes } from "../import/yaml-reader";
import { RequestError } from "../ipc/dispatch";
import { getErrorText } from "../ssh/ssh-error";
import { writeFileAtomically } from "../store/durable-file";

export { buildJsonSchema } from "../config/schema";
export { formatConfigFile };

const maxCommandBytes = 16_384;

function locateCommand(configPath: string, reference: string): string {
  return resolve(dirname(configPath), reference.slice("file:".length));
}

export async function readConfigFiles(path: string): Promise<(ConfigFile & ConfigContent) | LineProblem> {
  const bytes = await readFileBytes(path, maxYamlBytes).catch((error: unknown) => {
    throw new RequestError("not-found", createMessage("config/unreadable", { path, problem: getErrorText(error) }));
  });
  const file = parseConfigFile(bytes);
  if ("message" in file) return file;
  const commands: Record<string, string> = {};
  for (const { text, line } of file.references) {
    const commandPath = locateCommand(path, text);
    try {
      commands[text] = await readCommand(commandPath);
    } catch (error) {
      return { line, message: createMessage("config/unreadable", { path: commandPath, problem: getErrorText(error) }) };
    }
  }
  return { ...file, commands };
}

/** An empty file is more likely a failed template than the wish to have no command. */
async function readCommand(path: string): Promise<string> {
  const text = decodeText(await readFileBytes(path, maxCommandBytes))?.text ?? "";
  if (text.trim() === "") throw new Error("config/no-command");
  return text.replace(/[\r\n]+$/, "");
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
