import { describe, expect, it } from "vitest";
import { patroni } from "../../main/engines/postgresql/patroni";
import { summarizeFindings, summarizeRun } from "../../tools/lab/console";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { console, lab, others, useCluster, waitForHealthyLeader } from "./patroni/cluster";
import { createCaseRecorder } from "./record-case";

const why = checkLabRequirements();
const record = createCaseRecorder(patroni, "Patroni 3.0.2, PostgreSQL 15", () => ({ lab, console }), "recovery");

/** Returns the blockers of a refused plan, or else its risk and warnings, each with its parameters. */
async function describePlan(action: string, target: string): Promise<string> {
  const answer = await console.plan(`patroni/${action}`, target);
  return answer.state === "planned"
    ? `${answer.plan.risk} ${JSON.stringify(answer.plan.warnings)}`
    : `refused ${JSON.stringify(answer.objections)}`;
}

const data = "/var/lib/postgresql/15/patroni";
const recover = async (action: string, target: string) =>
  summarizeRun(await console.recover(`patroni/${action}`, target));

describe.skipIf(why !== null)(`Patroni's safety rules on the lab ${why ?? ""}`, { timeout: 200_000 }, () => {
  useCluster();
  const connect = async () => {
    if (!console.hasCluster()) await console.findAndKeep("t1", "patroni");
    const leader = await waitForHealthyLeader();
    return [leader, ...others(leader)] as [string, string, string];
  };

  it("checks edited files before a restart or a switchover", { tags: ["core"] }, async () => {
    const [, replica] = await connect();
    expect(summarizeFindings(await console.read()).filter((one) => one.includes(" safety/"))).toEqual([]);
    await record("healthy-with-settings", "Nothing; the settings and the rules of pg_hba.conf were read too.");
    for (const [file, edit, action, expected] of [
      ["/etc/patroni/config.yml", "$a # A comment", "restart-patroni", /^R2/],
      ["/etc/patroni/config.yml", "s/^name:/ name:/", "restart-patroni", /^refused.*config.yml:3/],
      ["/etc/patroni/config.yml", "s/data_dir/datadir/", "restart-patroni", /^refused.*data_dir/],
      [`${data}/postgresql.auto.conf`, "$a shared_preload_libraries = absent", "restart-server", /^refused.*absent.so/],
      [`${data}/pg_hba.conf`, "$a host all", "restart-server", /^refused.*pg_hba.conf:/],
      [`${data}/pg_hba.conf`, "/^host all all .*scram/d", "switchover", /^R2.*refuses-clients/],
    ] as const) {
      await lab.run(replica, `cp ${file} /tmp/intact; sed '${edit}' /tmp/intact >${file}`);
      expect.soft(await describePlan(action, replica), edit).toMatch(expected);
      await lab.run(replica, `cat /tmp/intact >${file}`);
    }
  });

  it("starts the last leader first when every member is stopped", async () => {
    const [leader, replica, emptied] = await connect();
    for (const host of [emptied, replica, leader]) await lab.run(host, "systemctl stop patroni");
    await lab.run(emptied, `rm -r ${data}`);
    await record(
      "all-stopped",
      "Patroni was stopped everywhere, the leader last, and one replica's data directory was removed.",
    );
    expect.soft(await describePlan("restart-patroni", emptied)).toMatch(/^refused.*start-others-first/);
    expect.soft(await describePlan("restart-patroni", replica)).toMatch(/^R3.*leads-first/);
    expect.soft(await describePlan("restart-patroni", leader)).toMatch(/^R2/);
    expect(await recover("restart-patroni", leader)).toBe("done");
    await expect
      .poll(() => describePlan("restart-patroni", emptied), { timeout: 60_000, interval: 1_000 })
      .toMatch(/may-not-follow/);
    expect(await recover("restart-patroni", emptied)).toBe("done");
    await lab.run(replica, "systemctl start patroni");
  });
});
