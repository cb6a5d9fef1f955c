import { describe, expect, it } from "vitest";
import { listSuggestedActions } from "../../../contract/logic/suggested-actions";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openOutageSite, type OutageTarget } from "./site";

const target: OutageTarget = {
  engine: "etcd",
  recipe: "etcd",
  units: ["etcd"],
  write: (lab, host, id) => lab.run(host, `etcdctl --command-timeout 2s put w${id} x`),
  read: (lab, host) => lab.run(host, "etcdctl get --prefix --keys-only w"),
  emptyScript: "rm -r /var/lib/etcd/default",
};

describe.skipIf(checkLabRequirements("etcd") !== null)("outages of etcd", { timeout: 600_000 }, () => {
  it("live: etcd / start-cluster: loses no write after a power cut", { tags: ["core"] }, async () => {
    const site = await openOutageSite(target);
    await site.cutPower("e3", ["e1"]);
    expect.soft(await site.recover("start-cluster")).toMatch(/^R2 .*first.latest\(e[23]\)/);
    await site.expectNothingLost("e1");

    await site.cutPower("e3", ["e1"]);
    await site.empty("e2");
    // The member that is behind has started at boot, and waits for a quorum.
    await site.lab.run("e1", "systemctl start --no-block etcd; until pidof etcd; do sleep 0.1; done");
    expect.soft(await site.recover("start-cluster")).toMatch(/^R2 .*first.latest\(e3\).*left-stopped\(e2\)/);
    await site.expectNothingLost("e1");

    await site.switchOff(["e1", "e3"]);
    await site.switchOn(["e1", "e3"]);
    expect.soft(await site.judge("continue-without-lost")).toMatch(/^refused outage.majority-survives/);
    await site.empty("e1");
    expect.soft(await site.judge("start-cluster")).toMatch(/^refused outage.no-majority/);
    await site.recover("continue-without-lost");
    await site.expectNothingLost("e3");
  });

  it("live: etcd / continue-without-lost: one member goes on, and the others are fenced and replaced", async () => {
    const site = await openOutageSite(target, true);
    await site.loseHosts("e3", ["e1", "e2"]);
    await site.console.until(({ findings, recoveries }) =>
      findings.some((one) =>
        listSuggestedActions(one, findings, recoveries).some(({ action }) => action === "etcd/continue-without-lost"),
      ),
    );
    expect
      .soft(await site.recover("continue-without-lost"))
      .toMatch(/^R3 outage.attestation\(e1, e2\).*forced-keeps-members/);
    await site.expectNothingLost("e3");
    expect.soft(await site.lab.run("e3", "cat /proc/$(pidof etcd)/environ; systemctl cat etcd")).not.toContain("FORCE");
    expect.soft(await site.lab.run("e3", "ls /var/lib/etcd/default.copy-*/member/wal")).toContain(".wal");

    await site.expectFencedOnReturn(["e1", "e2"]);
    expect.soft(await site.judge("start-cluster")).toMatch(/^refused .*removed-needs-replacement/);
    await expect(site.lab.run("e2", "timeout 20 systemctl start etcd")).rejects.toThrow(/failed/);
    await site.lab.run("e2", "systemctl stop etcd");
    await site.recover("replace-member", "e1");
    await site.expectNothingLost("e1");
  });
});
