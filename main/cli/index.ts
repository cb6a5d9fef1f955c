import { homedir } from "node:os";
import { join } from "node:path";
import { createShellDesk } from "../core/ask-shell";
import type { ToCore } from "../core/link";
import { runCommand } from "./command";
import { version } from "../../package.json";

/** There where the app's own program carries out the command, which can draw. */
const port = process.parentPort as typeof process.parentPort | undefined;
const shell = port && createShellDesk((message) => port.postMessage(message));
port?.on("message", ({ data }: { data: ToCore }) => {
  if (data.kind === "shell-answer") shell?.heard(data.id, data.answer);
});

runCommand(process.argv.slice(2), {
  version,
  standardDirectory:
    process.env.EVENKEEL_USER_DATA ?? join(process.env.XDG_CONFIG_HOME ?? join(homedir(), ".config"), "Evenkeel"),
  out: (line) => void process.stdout.write(`${line}\n`),
  err: (line) => void process.stderr.write(`${line}\n`),
  untilEnded: () =>
    new Promise((resolve) => {
      for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => resolve());
    }),
  printPdf: shell === undefined ? null : (html) => shell.ask("print-pdf", html),
}).then(
  (code) => process.exit(code),
  (error: unknown) => {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    process.exit(3);
  },
);
