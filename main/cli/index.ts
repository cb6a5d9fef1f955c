import { createElectronClient } from "../core/ipc/electron-client";
import type { MessageToCore } from "../core/ipc/process-protocol";
import { findDataDirectory } from "../store/data-directory";
import { allowsColour, openErrorOutput, openInput, trapSignals } from "./terminal";
import { version } from "../../package.json";

const errorOutput = openErrorOutput();

/**
 * Reports an uncaught error and exits with code 3 (UNKNOWN). Node's default code, 1, would mean WARNING to a monitoring
 * system.
 */
function exitOnCrash(error: unknown): void {
  const message = error instanceof Error ? error.message : String(error);
  process.stdout.write(`EVENKEEL UNKNOWN - ${message.split("\n")[0] ?? ""}\n`);
  errorOutput.write(`${error instanceof Error ? (error.stack ?? message) : message}\n`);
  process.exit(3);
}
process.on("uncaughtException", exitOnCrash);

let isOutputLost = false;
// Ignore a closed pipe or terminal (such as `| head`), which must not abort a recovery. Any other write error, such as
// a full disk, makes the command fail.
process.stdout.on("error", ({ code }: NodeJS.ErrnoException) => (isOutputLost ||= code !== "EPIPE" && code !== "EIO"));
errorOutput.on("error", () => undefined);

/** The port to Electron's main process, which renders PDFs. Defined only if the installed app runs the command. */
const port = process.parentPort as typeof process.parentPort | undefined;
const shell = port && createElectronClient((message) => port.postMessage(message));
port?.on("message", ({ data }: { data: MessageToCore }) => {
  if (data.kind === "shell-answer") shell?.heard(data.id, data.answer);
});

// Electron reports only an exit code, so exit with 3 on a signal to distinguish it from success.
for (const signal of port === undefined ? [] : ["SIGINT", "SIGTERM", "SIGHUP"])
  process.on(signal, () => {
    if (process.listenerCount(signal) === 1) process.exit(3);
  });

async function main(): Promise<void> {
  // Import dynamically, so that an error during module loading also reaches the crash handler.
  const { runCommand } = await import("./command");
  const exitCode = await runCommand(process.argv.slice(2), {
    version,
    standardDirectory: process.env.EVENKEEL_USER_DATA ?? findDataDirectory(),
    out: (line) => void process.stdout.write(`${line}\n`),
    err: (line) => void errorOutput.write(`${line}\n`),
    write: (bytes) => void process.stdout.write(bytes),
    untilEnded: () =>
      new Promise((resolve) => {
        process.on("SIGTERM", () => resolve()).once("SIGINT", () => resolve());
      }),
    printPdf: shell === undefined ? null : (html) => shell.ask("print-pdf", html),
    hasColour: allowsColour(process.env, process.stdout.isTTY),
    input: openInput(port === undefined, errorOutput),
    trapSignals,
  });
  // Flush standard output first, because writes to a pipe can be asynchronous and process.exit() would drop them.
  await new Promise((resolve) => process.stdout.write("", () => setImmediate(resolve)));
  process.exit(isOutputLost ? 3 : exitCode);
}

main().catch(exitOnCrash);
