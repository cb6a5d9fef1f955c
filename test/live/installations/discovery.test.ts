import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { runCommand } from "../../../main/app/cli/command";
import { openLabConsole, summarizeRun, summarizeFindings } from "../../../tools/lab/console";
import { installOnSecondAddresses, writeAliases } from "./discovery-setups";
import { openSite, siteSkipReason } from "./site";

function openCommandLine(sshConfig: string) {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-discovery-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return async (...argv: string[]) => {
    const [out, err]: [string[], string[]] = [[], []];
    const parts = { version: "0.0.0", defaultDirectory: directory, out: out.push.bind(out), err: err.push.bind(err) };
    const code = await runCommand([...argv, "--ssh-config", sshConfig], parts);
    return { code, out: out.join("\n"), err: err.join("\n") };
  };
}

describe.skipIf(siteSkipReason !== null)("discovery", { timeout: 400_000 }, () => {
  it("installation 20: matches replication addresses against known hosts, and fails over", async () => {
    const site = await openSite();
    await installOnSecondAddresses(site);
    const app = openLabConsole(writeAliases(site, ["prod-1", "prod-2", "prod-3"]));
    onTestFinished(() => app.close());
    for (const host of ["prod-3", "prod-1"])
      expect(await app.discover(host)).toMatchObject({
        problems: [],
        unresolved: [],
        clusters: [{ members: [{ member: "prod-1" }, { member: "prod-2" }, { member: "prod-3" }] }],
      });
    const { clusterId } = await app.findAndKeep("prod-1", "postgresql");
    await app.until(({ level }) => level === "ok");
    const { recoveries, problems } = await app.ask("preflight:run", { clusterId });
    expect(problems).toEqual([]);
    expect(recoveries.find(({ action }) => action === "postgresql/failover")).toMatchObject({ status: "would-work" });

    await site.run(site.hosts[0], "systemctl kill --signal KILL postgresql@15-main");
    await app.until((now) => summarizeFindings(now).includes("critical postgresql/NoPrimary"));
    expect(summarizeRun(await app.recover("postgresql/failover", "prod-2"))).toBe("done");
    expect(summarizeRun(await app.recover("postgresql/rejoin-as-standby", "prod-1"))).toBe("done");
    await app.until(({ level }) => level === "ok");
  });

  it("asks which host has an address, and completes a saved cluster", async () => {
    const site = await openSite();
    const [, second, third] = site.hosts;
    await installOnSecondAddresses(site);
    const evenkeel = openCommandLine(writeAliases(site, ["prod-1", "prod-2", null]));

    const added = await evenkeel("add", "prod-1", "--name", "db", "--no-start-check");
    expect(added.code).toBe(1);
    expect(added.err).toContain(`Connecting to ${third.spareAddress}, which prod-1 reports`);
    expect(added.err).toContain(`--host-for ${third.spareAddress}=HOST`);
    expect(added.out).toContain("then run: evenkeel discover db");
    expect(await evenkeel("check", "db")).toMatchObject({ code: 1, out: expect.stringContaining("does not monitor") });
    expect(await evenkeel("readiness", "recoveries", "db")).toMatchObject({
      code: 1,
      out: expect.stringContaining("does not monitor"),
    });

    await evenkeel("settings", "db", "prod-1", "logFile=/var/log/corrected.log");
    await site.run(second, "systemctl stop postgresql@15-main");
    const hostFor = `${third.spareAddress}=${third.address}`;
    const again = await evenkeel("discover", "db", "--host-for", hostFor);
    expect(again.out.split("\n")).toEqual([
      "prod-1: unchanged",
      expect.stringContaining("prod-2: not found"),
      `${third.address}: new`,
      "Saved db.",
    ]);
    expect((await evenkeel("settings", "db", "prod-1")).out).toContain("/var/log/corrected.log");
    expect((await evenkeel("discover", "db", "--remove", "prod-1")).code).toBe(3);

    await site.run(second, "systemctl start postgresql@15-main");
    await expect.poll(() => evenkeel("check", "db"), { timeout: 60_000, interval: 2_000 }).toMatchObject({ code: 0 });
    expect((await evenkeel("discover", "db")).code).toBe(0);
    const doctor = await evenkeel("readiness", "recoveries", "db", "--verbose");
    expect(doctor.out).toContain("Would work\tpostgresql/failover\n");
    expect(doctor.out).toContain("Would work\tpostgresql/rejoin-as-standby\n");
  });
});
