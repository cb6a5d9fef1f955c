// Records what a released command line answers, for released-script.test.ts.
import { listTypedKeys } from "./json-keys";

type RunCommand = (...argv: string[]) => { readonly status: number | null; readonly stdout: string };

/** These print only stored data, so a later version must print the same values. */
const storedLines = ["list", "login orders", "automatic orders", "maintenance", "preferences", "alerts"];

const dropWording = (key: string, value: unknown) => (key === "text" ? undefined : value);

/** Changes the data directory, and ends by removing the cluster. */
export function recordScript(run: RunCommand, doneRunId: string, openRunId: string, hasPlatforms: boolean) {
  return [
    ...storedLines,
    ...(hasPlatforms
      ? ["verify orders --last", "incidents", "incidents show last", "platform orders", "backups orders"]
      : []),
    ...["status", "check", "readiness recoveries", "actions", "runs", "settings", "certificates"].map(
      (name) => `${name} orders`,
    ),
    "check no-such-cluster",
    "may-stop keel-1",
    "discover orders --add keel-4 --dry-run",
    "switchover orders keel-3 --yes --reason upgrade",
    "failover orders --dry-run",
    "recover orders restart-server keel-3 --dry-run",
    `runs show ${doneRunId}`,
    `runs resolve ${openRunId}`,
    `runs acknowledge ${openRunId} --note seen`,
    "automatic orders start=on notice=90",
    "alerts change pager --level degraded",
    "alerts test pager",
    "alerts remove pager",
    "preferences automatic=off",
    "rename orders sales",
    "remove sales",
  ].map((line) => {
    const { status, stdout } = run(...line.split(" "), "--json");
    const value = JSON.parse(stdout);
    const keys = listTypedKeys(value).filter(
      (key, _, all) => !all.some((other) => /^[ .[]/.test(other.slice(key.length)) && other.startsWith(key)),
    );
    return { line, code: status, keys, ...(storedLines.includes(line) && { stored: JSON.parse(stdout, dropWording) }) };
  });
}

/** Returns the flags in the help of every command and subcommand. */
export function recordFlags(run: RunCommand, ...command: string[]): Record<string, string> {
  const { stdout } = run(...command, "--help", "--all");
  const flags = [...stdout.matchAll(/^ {2}(--[a-z][a-z-]+)/gm)].map(([, flag]) => flag).join(" ");
  const children = /^Commands:\n(?: .*\n)+/m.exec(stdout)?.[0].match(/(?<=^ {2})[a-z-]+/gm) ?? [];
  return Object.assign({ [command.join(" ")]: flags }, ...children.map((name) => recordFlags(run, ...command, name)));
}
