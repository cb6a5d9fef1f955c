import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { runCommand } from "../../../main/app/cli/command";
import { addCluster } from "./postgresql-checks";
import { installLikeRpm, killServer } from "./postgresql-site";
import { openSite, siteSkipReason, type SiteHost } from "./site";

const patient = { timeout: 120_000, interval: 250 };

/** Replaces pg_ctl with a script that never finishes a promotion, so that a failover waits at that step. */
const holdPromotionScript = `cd /usr/pgsql-17/bin; mv pg_ctl pg_ctl.real
install -m 755 /dev/stdin pg_ctl <<'END'
#!/bin/sh
case " $* " in *" promote "*) touch /tmp/reached; exec sleep 600 ;; esac
exec /usr/pgsql-17/bin/pg_ctl.real "$@"
END`;

/** Starts the CLI in a separate process, which is killed when the test ends. */
function startCli(args: readonly string[]) {
  const entry = resolve(import.meta.dirname, "../../../main/app/cli/index.ts");
  const child = spawn(process.execPath, ["--import", "tsx", entry, ...args]);
  const closed = once(child, "close");
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
  const stop = async (signal: NodeJS.Signals) => void (child.kill(signal), await closed);
  onTestFinished(() => stop("SIGKILL"));
  return { stop, waitFor: (pattern: RegExp) => expect.poll(() => output, patient).toMatch(pattern) };
}

describe.skipIf(siteSkipReason !== null)("PostgreSQL alarms", { timeout: 300_000 }, () => {
  it("watch is killed after it has locked the old primary, and the next watch reports the run and the lock", async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    const cluster = await installLikeRpm(site, 17);
    const data = mkdtempSync(join(tmpdir(), "evenkeel-killed-"));
    onTestFinished(() => rmSync(data, { recursive: true, force: true }));
    const paths = ["--data", data, "--ssh-config", site.writeSshConfig()];
    const evenkeel = async (...args: string[]) => {
      const lines: string[] = [];
      const print = (line: string) => void lines.push(line);
      const code = await runCommand([...args, ...paths], {
        version: "0.0.0",
        defaultDirectory: data,
        out: print,
        err: print,
      });
      return { code, output: lines.join("\n") };
    };
    expect(await evenkeel("add", first.name, "--name", "orders")).toMatchObject({ code: 0 });
    expect(await evenkeel("automatic", "orders", "fail-over=on", "start-check=skip", "notice=3")).toMatchObject({
      code: 0,
    });
    await site.run(second, holdPromotionScript);
    await site.run(third, holdPromotionScript);

    const killed = startCli(["watch", ...paths]);
    await killed.waitFor(/^\[(ok|watch)\] orders: \S/m);
    await killServer(cluster, first);
    await killed.waitFor(/^\[critical\] orders/m);
    const isHeld = async ({ name }: SiteHost) => (await site.lab.attempt(name, "test -e /tmp/reached")).code === 0;
    await expect.poll(async () => (await isHeld(second)) || isHeld(third), patient).toBe(true);
    await killed.stop("SIGKILL");

    const { runs } = JSON.parse((await evenkeel("runs", "orders", "--json")).output);
    expect(runs).toMatchObject([{ state: "in-doubt" }]);
    const id = runs[0].runId.slice(0, 8);
    expect((await evenkeel("check", "orders")).output).toContain(`evenkeel runs show ${id}`);
    const next = startCli(["watch", ...paths]);
    await next.waitFor(new RegExp(`^\\[urgent\\] orders: Run ${id} .* is in doubt`, "m"));
    await next.waitFor(new RegExp(`Lock ${first.name} to prevent it from starting: done`));
    await next.waitFor(/Promote \S+: sent/);
    await next.waitFor(new RegExp(`evenkeel runs resolve ${id}`));
    // The promotion may have run, so the new process must neither fail over again nor unlock the old primary.
    await next.waitFor(/^\[waits\] orders/m);
    await next.stop("SIGTERM");
    expect(JSON.parse((await evenkeel("runs", "orders", "--json")).output).runs).toHaveLength(1);
    await site.run(first, `test -e ${cluster.dataDirectory}/recovery.conf`);
  });

  it("two primaries are notified although they directly follow another critical finding", async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    const cluster = await installLikeRpm(site, 17);
    const app = site.openConsole({ watch: true });
    await addCluster(app, first);
    const listCritical = () => app.alarms.filter(({ kind }) => kind === "critical").map(({ body }) => body);
    await killServer(cluster, first);
    await vi.waitFor(() => expect(listCritical().join()).toContain("No server accepts writes"), patient);
    await Promise.all([second, third].map((host) => site.run(host, cluster.buildSql("SELECT pg_promote()"))));
    await vi.waitFor(() => expect(listCritical().at(-1)).toContain(`${second.name}, ${third.name}`), patient);
  });
});
