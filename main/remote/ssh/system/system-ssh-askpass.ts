import { constants } from "node:fs";
import { chmod, open, readdir, readFile, unlink, writeFile } from "node:fs/promises";
import { join } from "node:path";

/**
 * The askpass helper that ssh runs for every prompt. It writes the prompt to a file in the connection's private
 * directory and reads the response from a named pipe there, so the secret never appears in a file, an argument or the
 * environment. A response that does not start with `+` declines the prompt.
 */
const askpassScript = `#!/bin/sh
umask 077
at="$EVENKEEL_ASKPASS/$$"
mkfifo "$at.answer" || exit 1
printf '%s' "$1" >"$at.writing" && mv "$at.writing" "$at.question-\${SSH_ASKPASS_PROMPT:-secret}" || exit 1
IFS= read -r answer <"$at.answer" || exit 1
rm -f "$at.answer"
case $answer in
  +*) printf '%s\\n' "\${answer#+}" ;;
  *) exit 1 ;;
esac
`;

/** A prompt for which an askpass helper is awaiting a response. */
export interface AskpassPrompt {
  readonly prompt: string;
  /**
   * The kind of response that ssh expects. `none` means a notice that needs no response, such as a request to touch a
   * security key.
   */
  readonly wants: "secret" | "confirm" | "none";
  /** Sends the response to the helper. Null declines the prompt. */
  answer(line: string | null): Promise<void>;
}

export interface Askpass {
  /** The environment variables that ssh needs in order to use the helper. */
  readonly environment: Readonly<Record<string, string>>;
  /** Returns the prompts that have appeared since the last call. */
  listPrompts(): Promise<readonly AskpassPrompt[]>;
}

/** Installs the askpass helper in `directory`, which must be accessible only to the current user. */
export async function installAskpass(directory: string): Promise<Askpass> {
  const helper = join(directory, "askpass");
  await writeFile(helper, askpassScript, { mode: 0o700 });
  await chmod(helper, 0o700);
  return {
    environment: { EVENKEEL_ASKPASS: directory, SSH_ASKPASS: helper, SSH_ASKPASS_REQUIRE: "force" },
    listPrompts: async () => {
      const names = (await readdir(directory)).filter((name) => /^\d+\.question-/.test(name));
      return Promise.all(names.map((name) => readPromptFile(directory, name)));
    },
  };
}

// Reads and deletes a prompt file, which has a name such as `4711.question-secret`.
async function readPromptFile(directory: string, name: string): Promise<AskpassPrompt> {
  const [pid = "", kind = ""] = name.split(".question-");
  const prompt = await readFile(join(directory, name), "utf8");
  await unlink(join(directory, name));
  return {
    prompt,
    wants: kind === "confirm" || kind === "none" ? kind : "secret",
    answer: async (line) => {
      // Open the pipe read-write, because a write-only open fails if the helper has not opened its end yet.
      const handle = await open(join(directory, `${pid}.answer`), constants.O_RDWR | constants.O_NONBLOCK);
      await handle.write(line === null ? "-\n" : `+${line}\n`);
      // Keep the pipe open until the helper has had time to read it, because its data is lost when no process has it
      // open.
      setTimeout(() => void handle.close(), pipeHoldMs).unref();
    },
  };
}

const pipeHoldMs = 10_000;
