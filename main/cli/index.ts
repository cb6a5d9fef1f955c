import { homedir } from "node:os";
import { join } from "node:path";
import { createShellDesk } from "../core/ask-shell";
import type { ToCore } from "../core/link";
import { allowsColour, openInput, trapSignals } from "./terminal";
import { version } from "../../package.json";

/** Node would exit with 1, which a monitoring system reads as WARNING. */
function crash(error: unknown): void {
  const message = error instanceof Error ? error.message : String(error);
  process.stdout.write(`EVENKEEL UNKNOWN - ${message.split("\n")[0] ?? ""}\n`);
  process.stderr.write(`${error instanceof Error ? (error.stack ?? message) : message}\n`);
  process.exit(3);
}
process.on("uncaughtException", crash);

let isOutputLost = false;
// A reader that has left (`| head`, a closed terminal) must not end a recovery. A full disk must not pass for success.
process.stdout.on("error", ({ code }: NodeJS.ErrnoException) => (isOutputLost ||= code !== "EPIPE" && code !== "EIO"));
process.stderr.on("error", () => undefined);

/** Set when the installed app runs the command, which can then print a PDF. */
const port = process.parentPort as typeof process.parentPort | undefined;
const shell = port && createShellDesk((message) => port.postMessage(message));
port?.on("message", ({ data }: { data: ToCore }) => {
  if (data.kind === "shell-answer") shell?.heard(data.id, data.answer);
});

async function main(): Promise<void> {
  // Loaded only now, so that a failure while loading is a crash like any other.
  const { runCommand } = await import("./command");
  const exitCode = await runCommand(process.argv.slice(2), {
    version,
    standardDirectory:
      process.env.EVENKEEL_USER_DATA ?? join(process.env.XDG_CONFIG_HOME ?? join(homedir(), ".config"), "Evenkeel"),
    out: (line) => void process.stdout.write(`${line}\n`),
    err: (line) => void process.stderr.write(`${line}\n`),
    write: (bytes) => void process.stdout.write(bytes),
    untilEnded: () =>
      new Promise((resolve) => {
        for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => resolve());
      }),
    printPdf: shell === undefined ? null : (html) => shell.ask("print-pdf", html),
    hasColour: allowsColour(process.env, process.stdout.isTTY),
    input: openInput(port === undefined),
    trapSignals,
  });
  // Writes to a pipe can be asynchronous, and process.exit() would drop them.
  await new Promise((resolve) => process.stdout.write("", () => setImmediate(resolve)));
  process.exit(isOutputLost ? 3 : exitCode);
}

main().catch(crash);
