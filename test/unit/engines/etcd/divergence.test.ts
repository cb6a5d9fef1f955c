import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { assessAltered, listOfferedActions } from "../../../support/altered";
import type { ResponseModifier } from "../../../../tools/record/case";

const withHash =
  (hashes: Readonly<Record<string, number>>): ResponseModifier =>
  (raw, probe, member) =>
    probe === "hash" && member in hashes ? raw.replace(/"hash":\d+/, `"hash":${hashes[member] ?? 0}`) : raw;

/** Returns the members that are reported as diverged when key hashes differ. */
const findDivergence = ({ findings }: Assessment): readonly unknown[] =>
  findings.filter(({ code }) => code === "etcd/KeysDiffer").map(({ facts }) => [facts["who"], facts["odd"]]);

const listCandidates = (reported: Assessment): readonly string[] =>
  listOfferedActions(reported).filter((one) => one.startsWith("etcd/move-leader"));

describe("members whose keys differ", () => {
  it("have the diverged member identified if a majority agrees, and that member is not made the leader", () => {
    const healthy = listCandidates(assessAltered("etcd", "healthy", (raw) => raw));
    expect(healthy).toHaveLength(2);
    expect(healthy).toContain("etcd/move-leader e1");
    const one = assessAltered("etcd", "healthy", withHash({ e1: 77 }));
    expect(findDivergence(one)).toEqual([["etcd/keys.odd", "e1"]]);
    expect(listCandidates(one)).toEqual(healthy.filter((successor) => successor !== "etcd/move-leader e1"));
  });

  it("have no member identified as diverged if no majority agrees", () => {
    const all = assessAltered("etcd", "healthy", withHash({ e1: 77, e2: 78, e3: 79 }));
    expect(findDivergence(all)).toEqual([["etcd/keys.no-majority", ""]]);
  });
});

it("a member with a CORRUPT alarm is not made the leader", () => {
  const alarmed = assessAltered("etcd", "corrupt-alarm", (raw) => raw);
  expect(listCandidates(alarmed)).toEqual(["etcd/move-leader e2", "etcd/move-leader e3"]);
  const ofAnother = assessAltered("etcd", "corrupt-alarm", (raw, probe) =>
    probe === "status" ? raw.replace("memberID:11894938512786373696", "memberID:12446895665881371052") : raw,
  );
  expect(listCandidates(ofAnother)).toHaveLength(1);
});

describe("a member with the same applied index as the others", () => {
  const at = (revisions: Readonly<Record<string, number>>): Assessment =>
    assessAltered("etcd", "healthy", (raw, probe, member) =>
      probe === "status" ? raw.replace(/"revision":"\d+"/, `"revision":"${revisions[member] ?? 900_000}"`) : raw,
    );
  const found = ({ findings }: Assessment): readonly unknown[] =>
    findings.filter(({ code }) => code === "etcd/RevisionsDiffer").map(({ level, facts }) => [level, facts["odd"]]);

  it("is reported as corrupt and is not made the leader if its revision differs", () => {
    const damaged = at({ e1: 200_000 });
    expect(found(damaged)).toEqual([["critical", "e1"]]);
    expect(listCandidates(damaged)).not.toContain("etcd/move-leader e1");
    expect(found(at({ e1: 200_000, e2: 500_000 }))).toEqual([["critical", ""]]);
  });

  it("is not reported as corrupt if it was only read a few writes earlier", () => {
    expect(found(at({ e1: 899_980 }))).toEqual([]);
  });
});
