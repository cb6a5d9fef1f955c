import { describe, expect, it } from "vitest";
import { etcd } from "../../../../../main/engines/etcd";
import { patroni } from "../../../../../main/engines/postgresql/patroni";
import { editCase, listFindingLevels } from "../../../../support/field-cases";

describe("Patroni in quorum mode, with one of two standbys required", () => {
  const inQuorum = (name: string) =>
    editCase(patroni, name, (raw, probe) => {
      if (probe === "cluster") return raw.replace(/"role": "(sync_standby|replica)"/g, '"role": "quorum_standby"');
      return probe === "settings" ? raw.replace(/\}\s*$/, ', "synchronous_mode": "quorum"}') : raw;
    });

  it("tolerates one loss without losing a commit", () => {
    const { tolerances } = inQuorum("healthy-synchronous").assess();
    expect(tolerances.find(({ object }) => object.code === "patroni/tolerance.data")?.tolerates).toBe(1);
  });

  it("warns of lost commits only if a standby could not be compared", () => {
    const warns = (cluster: ReturnType<typeof inQuorum>) =>
      JSON.stringify(cluster.plan("patroni/failover", "t1").warnings).includes("commits-lost");
    expect([warns(inQuorum("no-leader")), warns(inQuorum("no-leader").kill(/t2/))]).toEqual([false, true]);
  });
});

it("reads a Patroni replica whose timeline is null", () => {
  const { members } = editCase(patroni, "healthy-synchronous", (raw, probe, member) =>
    probe === "status" && member === "t3" ? raw.replace(/"timeline": \d+/, '"timeline": null') : raw,
  ).assess();
  expect(members.find(({ member }) => member === "t3")?.role.state).toBe("known");
});

describe("etcd's alarms", () => {
  it.each(["corrupt-alarm", "no-space"])("are parsed when separated by two spaces in %s", (name) => {
    const spaced = editCase(etcd, name, (raw) => raw.replace(/ alarm:(\w+) /g, "  alarm:$1"));
    expect(listFindingLevels(spaced.assess())).toEqual(listFindingLevels(editCase(etcd, name).assess()));
  });

  it("make the member unreadable if they cannot be parsed", () => {
    expect(editCase(etcd, "corrupt-alarm", (raw) => raw.replace(" alarm:", " warning=")).assess().level).toBe(
      "unknown",
    );
  });
});

describe("etcd's hashes", () => {
  const answer = (hash: number) =>
    `HTTP/1.1 200 OK\n\n{"header":{"revision":"7"},"hash":${hash},"compact_revision":"-1"}`;

  it("of the keys are critical as soon as they differ", () => {
    const cluster = editCase(etcd, "healthy").answer(/./, "keyHash", answer(1)).answer(/e2/, "keyHash", answer(2));
    expect(listFindingLevels(cluster.assess())).toEqual(["critical etcd/KeysDiffer"]);
  });

  it("of the backend are not critical when they differ once", () => {
    const cluster = editCase(etcd, "healthy", (raw, probe, member) =>
      probe === "hash" && member === "e2" ? raw.replace(/"hash":\d+/, '"hash":1') : raw,
    );
    expect(listFindingLevels(cluster.assess())).toEqual(["watch etcd/KeysDiffer"]);
  });
});
