import { homedir } from "node:os";
import { join } from "node:path";
import { createShellDesk } from "../core/ipc/ask-shell";
import type { ToCore } from "../core/ipc/link";
import { allowsColour, openErrorOutput, openInput, trapSignals } from "./terminal";
import { version } from "../../package.json";

const errors = openErrorOutput();

/** Node would exit with 1, which a monitoring system reads as WARNING. */
function crash(error: unknown): void {
  const message = error instanceof Error ? error.message : String(error);
  process.stdout.write(`EVENKEEL UNKNOWN - ${message.split("\n")[0] ?? ""}\n`);
  errors.write(`${error instanceof Error ? (error.stack ?? message) : message}\n`);
  process.exit(3);
}
process.on("uncaughtException", crash);

let isOutputLost = false;
// A reader that has left (`| head`, a closed terminal) must not end a recovery. A full disk must not pass for success.
process.stdout.on("error", ({ code }: NodeJS.ErrnoException) => (isOutputLost ||= code !== "EPIPE" && code !== "EIO"));
errors.on("error", () => undefined);

/** Set when the installed app runs the command, which can then print a PDF. */
const port = process.parentPort as typeof process.parentPort | undefined;
const shell = port && createShellDesk((message) => port.postMessage(message));
port?.on("message", ({ data }: { data: ToCore }) => {
  if (data.kind === "shell-answer") shell?.heard(data.id, data.answer);
});

// Electron passes on only an exit code, so a command that a signal ends must not look like one that succeeded.
for (const signal of port === undefined ? [] : ["SIGINT", "SIGTERM", "SIGHUP"])
  process.on(signal, () => {
    if (process.listenerCount(signal) === 1) process.exit(3);
  });

async function main(): Promise<void> {
  // Loaded only now, so that a failure while loading is a crash like any other.
  const { runCommand } = await import("./command");
  const exitCode = await runCommand(process.argv.slice(2), {
    version,
    standardDirectory:
      process.env.EVENKEEL_USER_DATA ?? join(process.env.XDG_CONFIG_HOME ?? join(homedir(), ".config"), "Evenkeel"),
    out: (line) => void process.stdout.write(`${line}\n`),
    err: (line) => void errors.write(`${line}\n`),
    write: (bytes) => void process.stdout.write(bytes),
    untilEnded: () =>
      new Promise((resolve) => {
        process.on("SIGTERM", () => resolve()).once("SIGINT", () => resolve());
      }),
    printPdf: shell === undefined ? null : (html) => shell.ask("print-pdf", html),
    hasColour: allowsColour(process.env, process.stdout.isTTY),
    input: openInput(port === undefined, errors),
    trapSignals,
  });
  // Writes to a pipe can be asynchronous, and process.exit() would drop them.
  await new Promise((resolve) => process.stdout.write("", () => setImmediate(resolve)));
  process.exit(isOutputLost ? 3 : exitCode);
}

main().catch(crash);
