import { expect, it, vi } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openNight, patient } from "./night";

it.skipIf(checkLabRequirements("patroni") !== null)(
  "the host of Patroni's leader and an etcd member is taken out and returned",
  { timeout: 900_000 },
  async () => {
    const night = await openNight(["patroni"], []);
    const { lab, run, onAll } = night;
    const askLeader = "curl -s -o /dev/null -w '%{http_code}' localhost:8008/leader || :";
    const findLeader = async () => lab.hosts[(await onAll(askLeader)).indexOf("200")].name;
    const leader = await findLeader();

    expect((await run("patch", "take-out", leader, "--yes")).code).toBe(0);
    expect(await lab.run(leader, "cat /proc/[0-9]*/comm || :")).not.toMatch(/patroni|postgres|etcd/);
    expect(await findLeader()).not.toBe(leader);
    expect([(await run("patch", "return", leader)).code, await findLeader()]).toEqual([0, leader]);
    await night.waitUntilHealthy();
    expect(night.listEvents("firing")).toEqual([]);
  },
);

it.skipIf(checkLabRequirements("patroni") !== null)(
  "a delayed standby holds up neither its own restart nor a switchover",
  { timeout: 600_000 },
  async () => {
    const night = await openNight(["patroni"], []);
    const { lab, run, onAll } = night;
    const states = await onAll("curl -s -o /dev/null -w '%{http_code}' localhost:8008/leader || :");
    const leader = lab.hosts[states.indexOf("200")].name;
    const delayed = lab.hosts[states.lastIndexOf("503")].name;
    const sql = (host, statement) => lab.run(host, `su postgres -c "psql -XAt -c \\"${statement}\\""`);
    await lab.run(
      delayed,
      `sed -i '/^postgresql:/a\\  recovery_conf: {recovery_min_apply_delay: 1h}' /etc/patroni/config.yml
echo 'tags: {nofailover: true}' >>/etc/patroni/config.yml; systemctl reload patroni`,
    );
    await vi.waitFor(async () => expect(await sql(delayed, "SHOW recovery_min_apply_delay")).toBe("1h\n"), patient);
    await sql(leader, "CREATE TABLE recent ()");

    expect((await run("patch", delayed, leader, "--command", "true", "--yes")).code).toBe(0);
    expect(await sql(delayed, "SELECT count(*) FROM pg_class WHERE relname = 'recent'")).toBe("0\n");
    const { text } = await run("status", night.nameOf("patroni"));
    expect(text).toContain("until its apply delay has passed");
    expect(text).not.toContain("degraded");
    expect(night.listEvents("firing")).toEqual([]);
  },
);
