import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { buildDamageScript, listRemains, summarize, useCluster } from "./support";

const why = checkLabRequirements("etcd", "redis-replication");
const options = { timeout: 400_000 };

describe.skipIf(why !== null)(`Restore tests of etcd ${why ?? ""}`, options, () => {
  const site = useCluster("etcd", "etcd");

  it("starts a snapshot, and makes no copy to keep", async () => {
    await site.lab.run("e2", "export ETCDCTL_API=3; etcdctl put a 1; etcdctl snapshot save /srv/1.db");
    await site.addSource({ tool: "etcd-snapshot", node: "e2", location: "/srv/*.db", account: "root" });
    expect(summarize(await site.test({}))).toBe("passed");
    expect(await site.listRefusals({})).toEqual(["restore/only-tested"]);
    expect(await listRemains(site, "e2")).toBe("");
  });
});

describe.skipIf(why !== null)(`Restore tests of Redis ${why ?? ""}`, options, () => {
  const site = useCluster("redis-replication", "redis-replication", { watch: true });
  const waitForFinding = async (code) => {
    const find = ({ findings }) => findings.find((one) => one.code === code);
    return find(await site.console.until((now) => find(now) !== undefined, 150_000));
  };

  it("repeats an approved test, and reports one that fails or cannot run", async () => {
    // After a diskless sync, the master holds back writes until the replica's first acknowledgement.
    const write = "head -c 9000 /dev/urandom | redis-cli -x set a; printf 'set b 2\\nwait 2 10000\\n' | redis-cli";
    expect(await site.lab.run("g1", write)).toBe("OK\nOK\n2\n");
    await site.lab.run("g2", "mkdir /srv/copies; redis-cli --rdb /srv/1.rdb");
    await site.addSource({ tool: "redis-snapshot", node: "g2", location: "/srv/*.rdb*" });
    const recurrence = { everyMs: 60_000, anchorMs: Date.now() + 20_000 };
    const first = await site.follow(await site.start({ directory: "/srv/copies" }, { kind: "test", recurrence }));
    expect(first).toMatchObject({ state: "passed", checks: [{ text: { facts: { count: 2 } } }] });

    await site.lab.run("g2", `${buildDamageScript("/srv/1.rdb", 4_000)}; gzip /srv/1.rdb`);
    expect((await waitForFinding("backup/RestoreTestFailed")).facts.said).toMatch(/checksum/i);

    await site.lab.run("g2", "rmdir /srv/copies");
    expect((await waitForFinding("backup/RestoreTestOverdue")).facts.reason).toBe("restore/problem.directory");
  });
});
