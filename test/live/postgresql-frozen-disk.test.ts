import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startFreezableLab } from "./frozen-disk";
import { openCli } from "./installations/built-cli";

describe.skipIf(checkLabRequirements("postgresql") !== null)("PostgreSQL on a frozen disk", () => {
  it("live: postgresql / frozen-disk: one-shot commands see that no write completes", async () => {
    const { lab, app, freeze } = await startFreezableLab("postgresql", "p1", "postgresql");
    const cli = openCli(lab.sshConfigPath);
    const printedBy = (...args: readonly string[]) => cli(...args).catch(String);
    const psql = "cd / && runuser -u postgres -- timeout 6 psql -c";
    // The first insert into an empty table hangs with no wait event.
    await lab.run("p1", `${psql} 'create table t (n int)'`);
    await cli("add", "p1", "--name", "c");
    expect(await printedBy("check", "c")).toMatch(/EVENKEEL (OK|WARNING)/);
    await freeze("p1");
    expect((await lab.attempt("p1", `${psql} 'insert into t values (1)'`)).code).toBe(124);
    // A single poll cannot tell this from a slow disk.
    await app.restart();
    expect((await app.read()).level).not.toBe("critical");
    expect(await printedBy("check", "c")).toContain("EVENKEEL CRITICAL");
    for (const command of [
      ["status", "c"],
      ["may-stop", "p2"],
      ["readiness", "recoveries", "c"],
    ])
      expect(await printedBy(...command, "--json")).toContain("postgresql/WritesStalled");
  });
});
