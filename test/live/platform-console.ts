import { onTestFinished, vi } from "vitest";
import { listRootCauseFindings } from "../../contract/logic/findings";
import type { PlatformDirection } from "../../contract/model/platform";
import { defaultPreferences } from "../../contract/model/preferences";
import { openLabConsole } from "../../tools/lab/console";
import { startLab } from "../../tools/lab/start-lab";
import { runCli } from "./backup-console";

/** Starts a lab and saves each of its clusters under its engine's name, in a console that polls as the app does. */
export async function startPlatform(recipe: string, seedHost?: string) {
  const lab = await startLab(recipe);
  const console = openLabConsole(lab.sshConfigPath, undefined, true);
  onTestFinished(async () => {
    await console.close();
    await lab.stop();
  });
  await console.ask("preferences:write", { ...defaultPreferences, cycleSeconds: 60 });
  const hosts = lab.hosts.map(({ name }) => name);
  const ids = new Map<string, string>();
  for (const host of seedHost === undefined ? hosts : [seedHost])
    if (ids.size < 2)
      for (const found of (await console.discover(host)).clusters)
        if (!ids.has(found.engine)) ids.set(found.engine, (await console.keep(found, found.engine)).clusterId);
  const getId = (engine: string): string => ids.get(engine) ?? engine;
  const readFindings = async (engine: string) => {
    const clusterId = getId(engine);
    await console.ask("cluster:refresh", { clusterId });
    return (await console.ask("cluster:read", { clusterId }))?.findings ?? [];
  };
  return {
    lab,
    console,
    getId,
    readFindings,
    /** Approves the plan on the command line, and returns how each stage ended. */
    run: async (direction: PlatformDirection): Promise<readonly string[]> => {
      const { code, text } = await runCli(
        lab,
        console,
        "platform",
        direction,
        console.name(),
        "--confirm",
        `${direction} platform`,
      );
      const run = await console.ask("platform:read", { clusterId: getId(console.name()) });
      if (code !== 0 && code !== 2) throw new Error(text.slice(-4_000));
      return (
        run?.stages.map(
          ({ name, state, notes }) =>
            `${name} ${state}${state === "failed" || state === "skipped" ? JSON.stringify(notes) : ""}`,
        ) ?? []
      );
    },
    /** No server starts at the boot that follows. */
    cutPower: async (): Promise<void> => {
      const disable =
        "cd /etc/systemd/system/multi-user.target.wants && rm -f zookeeper* hadoop* hbase* hive* mariadb* flink* kafka* etcd* patroni*";
      await Promise.all(hosts.map((host) => lab.run(host, disable)));
      await Promise.all(hosts.map((host) => lab.faults.switchOff(host)));
      await Promise.all(hosts.map((host) => lab.faults.switchOn(host)));
      // The first poll of each cluster may still use a connection from before the boot.
      const isRead = async (clusterId: string): Promise<boolean> => {
        await console.ask("cluster:refresh", { clusterId });
        const seen = await console.ask("cluster:read", { clusterId });
        return seen?.members.every(({ role }) => role.state === "known") === true;
      };
      for (const clusterId of ids.values())
        await vi.waitUntil(() => isRead(clusterId), { timeout: 120_000, interval: 500 });
    },
    /** Returns each cluster's root causes that are worse than `watch`. */
    listCauses: async (): Promise<Readonly<Record<string, string>>> => {
      const entries = [...ids.keys()].map(async (engine) => {
        const roots = listRootCauseFindings(await readFindings(engine)).filter(({ level }) => level !== "watch");
        return [engine, roots.map(({ code }) => code).join(" ")];
      });
      return Object.fromEntries(await Promise.all(entries));
    },
  };
}
