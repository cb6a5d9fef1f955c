import { openSync } from "node:fs";
import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { ReadStream } from "node:tty";
import type { Input } from "./context";

/** https://no-color.org and https://force-color.org */
export function allowsColour(environment: NodeJS.ProcessEnv, isTerminal: boolean): boolean {
  const { NO_COLOR = "", FORCE_COLOR = "", TERM } = environment;
  if (NO_COLOR !== "" || FORCE_COLOR === "0") return false;
  return FORCE_COLOR !== "" || (isTerminal && TERM !== "dumb");
}

export function trapSignals(interrupted: () => void): () => void {
  // A dropped SSH session must not end a recovery between two steps.
  const ignore = (): void => undefined;
  const handlers = Object.entries({ SIGINT: interrupted, SIGTERM: interrupted, SIGHUP: ignore });
  for (const [signal, handler] of handlers) process.on(signal, handler);
  return () => handlers.forEach(([signal, handler]) => process.off(signal, handler));
}

/** Prompts go to standard error. Electron gives its utility process no standard input, so that one reads the terminal directly. */
export function openInput(hasStandardInput: boolean): Input {
  let opened: NodeJS.ReadStream | null | undefined;
  const open = (): NodeJS.ReadStream | null => (opened ??= hasStandardInput ? process.stdin : openTerminal());
  return {
    get isTerminal() {
      return open()?.isTTY === true;
    },
    read: (prompt, { isSecret, signal }) => {
      const input = open();
      if (input === null || input.readableEnded || signal.aborted) return Promise.resolve(null);
      // Raw mode only for a secret: readline then echoes into an output that discards it.
      const discard = new Writable({ write: (_chunk, _encoding, done) => done() });
      const lines = createInterface({ input, output: discard, terminal: isSecret, signal });
      process.stderr.write(prompt);
      return new Promise((resolve) => {
        let answer: string | null = null;
        lines.once("line", (line) => {
          answer = line;
          lines.close();
        });
        lines.once("error", () => lines.close());
        lines.once("SIGINT", () => {
          lines.close();
          process.kill(process.pid, "SIGINT");
        });
        lines.once("close", () => {
          if (isSecret || answer === null || !input.isTTY) process.stderr.write("\n");
          resolve(answer);
        });
      });
    },
  };
}

function openTerminal(): ReadStream | null {
  try {
    return new ReadStream(openSync(process.platform === "win32" ? "\\\\.\\CONIN$" : "/dev/tty", "r"));
  } catch (error) {
    // There is no controlling terminal, as under cron.
    if (error instanceof Error && "syscall" in error) return null;
    throw error;
  }
}
