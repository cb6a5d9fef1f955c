import type { BackupSourceSettings } from "../../contract/model/backups";
import { runCommand } from "../../main/app/cli/command";
import type { LabConsole } from "../../tools/lab/console";
import type { Lab } from "../../tools/lab/start-lab";

/** Runs the CLI on the console's data directory. */
export async function runCli(lab: Lab, { directory }: LabConsole, ...argv: readonly string[]) {
  const lines: string[] = [];
  const print = (line: string): void => void lines.push(line);
  const deps = { version: "0.0.0", defaultDirectory: directory, out: print, err: print };
  const code = await runCommand([...argv, "--ssh-config", lab.sshConfigPath], deps);
  return { code, text: lines.join("\n") };
}

export async function openBackups(console: LabConsole) {
  const { clusterId } = await console.read();
  return {
    discover: async () =>
      (await console.ask("backups:discover", { clusterId, otherNodes: [] })).candidates.map(({ source }) => source),
    save: (source: Pick<BackupSourceSettings, "tool" | "node" | "location"> & Partial<BackupSourceSettings>) =>
      console.ask("backups:save", { clusterId, source: { account: "", everyMs: 86_400_000, ...source } }),
    /** Reads every source, and returns the states of its backups, newest first, followed by its findings. */
    summarize: async (): Promise<Readonly<Record<string, string>>> => {
      await console.ask("backups:refresh", { clusterId });
      const { backups, findings } = await console.read();
      const entries = (backups?.sources ?? []).map(({ source: { name }, reading, problem }) => [
        name,
        [
          ...(problem === null ? (reading?.backups.map(({ state }) => state) ?? []) : [JSON.stringify(problem)]),
          ...findings.filter(({ facts }) => facts["name"] === name).map(({ code }) => code.replace("backup/", "")),
        ].join(" "),
      ]);
      return Object.fromEntries(entries);
    },
  };
}
