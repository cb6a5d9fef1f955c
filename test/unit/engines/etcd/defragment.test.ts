import { describe, expect, it } from "vitest";
import { listRules } from "../../../../main/engines/api/findings";
import type { Condition } from "../../../../main/engines/api/recovery";
import type { Engine } from "../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { assessEtcdConsistency, findHashesAtSameRevision } from "../../../../main/engines/etcd/views/consistency";
import type { DataDirectorySpace } from "../../../../main/engines/etcd/reading/directory";
import { findings as etcdFindings } from "../../../../main/engines/etcd/health/findings";
import {
  createEtcdProbes,
  type EtcdProbes,
  type KeyValueStoreHash,
} from "../../../../main/engines/etcd/reading/probes";
import { clearNoSpaceAlarmRecovery } from "../../../../main/engines/etcd/recovery/clear-no-space";
import { defragmentMember } from "../../../../main/engines/etcd/recovery/defragment";
import { etcdConditionChecks } from "../../../../main/engines/etcd/recovery/conditions";
import { etcdSettings } from "../../../../main/engines/etcd/settings";
import { findEtcdLeader, buildEtcdSnapshot, type EtcdSnapshot } from "../../../../main/engines/etcd/snapshot";
import type { Reading } from "../../../../main/remote/probe/probe";
import { createMessage } from "../../../../contract/i18n/message";
import { replayCase } from "../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof etcdSettings, EtcdProbes>[];
type Part = "room" | "hash" | "members";

const parts = { id: "etcd", settings: etcdSettings, reading: { probes: createEtcdProbes } };
/** Loads a recording of real members. Each test describes its own modifications. */
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof etcdSettings, EtcdProbes, unknown>, name);

/** Replaces one reading of every member. A null value means that the reading failed. */
function changed<T>(members: Members, part: Part, valueOf: (member: string, now: unknown) => T | null): Members {
  return members.map((one) => {
    const reading: Reading<unknown> = one.readings[part];
    const value = valueOf(one.memberConfig.member, reading.kind === "value" ? reading.value : null);
    const read: Reading<unknown> =
      value === null
        ? { kind: "failed", reason: createMessage("probe/not-told"), evidence: reading.evidence }
        : { kind: "value", value, evidence: reading.evidence };
    return { ...one, readings: { ...one.readings, [part]: read } };
  });
}

const mebibyte = 1 << 20;
const having = (insideBytes: number): DataDirectorySpace => ({
  availableBytes: 2 ** 40,
  insideBytes,
  isMountPoint: true,
});
const withFreeSpace = (name: string, freeSpace: DataDirectorySpace | null): EtcdSnapshot =>
  buildEtcdSnapshot(changed(recorded(name), "room", () => freeSpace));

const codes = (sentences: readonly { readonly code: string }[]): readonly string[] => sentences.map(({ code }) => code);
const evaluate = (snapshot: EtcdSnapshot, claims: readonly Condition[]): readonly (string | null)[] =>
  claims.map((claim) => etcdConditionChecks[claim.code]?.(snapshot, claim.facts)?.code ?? null);

describe("the free space needed for defragmentation", () => {
  const objections = (snapshot: EtcdSnapshot): readonly string[] =>
    defragmentMember
      .targets(snapshot)
      .filter(({ target }) => target !== findEtcdLeader(snapshot)?.member)
      .flatMap(({ blockers: own }) => codes(own));
  const roomy = withFreeSpace("healthy-fragmented", having(2 ** 30));
  const full = withFreeSpace("healthy-fragmented", having(40 * mebibyte));
  const blind = withFreeSpace("healthy-fragmented", null);

  it("is checked on the data disk when planning, and again before the step", () => {
    expect(objections(roomy)).toEqual([]);
    expect(objections(full)).toContain("etcd/no-room-to-defragment");
    const [target] = defragmentMember.targets(roomy).filter(({ blockers: own }) => own.length === 0);
    const { steps, warnings } = defragmentMember.plan(roomy, target?.target ?? "");
    expect(evaluate(full, steps[0]?.preconditions ?? [])).toContain("etcd/no-room-to-defragment");
    expect(evaluate(blind, steps[0]?.preconditions ?? [])).toContain("etcd/defragment-room-unknown");
    expect(evaluate(roomy, steps[0]?.preconditions ?? [])).toEqual([null, null]);
    expect(codes(warnings)).toEqual(["etcd/warning.pauses"]);
  });

  it("causes a warning if it is unknown", () => {
    expect(objections(blind)).toEqual([]);
    const [target] = defragmentMember.targets(blind).filter(({ blockers: own }) => own.length === 0);
    const { warnings } = defragmentMember.plan(blind, target?.target ?? "");
    expect(codes(warnings)).toContain("etcd/warning.defragment-room-unknown");
  });

  it("is checked before each member's step if compaction runs first, because compaction reduces the size in use", () => {
    const short = withFreeSpace("no-space", having(40 * mebibyte));
    expect(codes(clearNoSpaceAlarmRecovery.blockers(short))).toEqual([]);
    const { steps, warnings } = clearNoSpaceAlarmRecovery.plan(short, "e1");
    expect(codes(warnings)).toContain("etcd/warning.stops-without-room");
    const defragments = steps.filter(({ title }) => title.code === "etcd/step.defragment");
    expect(defragments).toHaveLength(3);
    for (const { preconditions } of defragments)
      expect(evaluate(short, preconditions)).toContain("etcd/no-room-to-defragment");
  });
});

describe("clearing the NOSPACE alarm of a single-member cluster", () => {
  const alone = (name: string): EtcdSnapshot => {
    const snapshot = buildEtcdSnapshot(recorded(name));
    const leader = findEtcdLeader(snapshot);
    const one = recorded(name).filter(({ memberConfig }) => memberConfig.member === leader?.member);
    return buildEtcdSnapshot(
      changed(one, "members", () => (snapshot.listed ?? []).filter(({ id }) => id === leader?.id)),
    );
  };

  it("defragments the member in place, and warns of the pause", () => {
    const snapshot = alone("no-space");
    expect(clearNoSpaceAlarmRecovery.blockers(snapshot)).toEqual([]);
    const { steps, warnings } = clearNoSpaceAlarmRecovery.plan(snapshot, "e1");
    expect(steps.map(({ title }) => title.code)).toEqual([
      "etcd/step.compact",
      "etcd/step.defragment",
      "etcd/step.disarm",
    ]);
    expect(JSON.stringify(steps)).not.toMatch(/majority/i);
    expect(JSON.stringify(warnings)).toContain("etcd/warning.each-pauses");
  });
});

describe("key space hashes", () => {
  const hashes = (values: Readonly<Record<string, KeyValueStoreHash>>): EtcdSnapshot =>
    buildEtcdSnapshot(changed(recorded("healthy"), "hash", (member) => values[member] ?? null));
  const at = (revision: number, hash: number): KeyValueStoreHash => ({ revision, compactRevision: 0, hash });
  const keysDiffer = (snapshot: EtcdSnapshot): number =>
    listRules(etcdFindings)
      .filter(({ code }) => code === "etcd/KeysDiffer")
      .flatMap(({ find }) => find(snapshot)).length;
  const verdict = (snapshot: EtcdSnapshot): string | undefined =>
    assessEtcdConsistency(snapshot).witnesses.find(({ claim }) => claim === "etcd/claim.keys")?.verdict;

  it("are reported if two differ at the same revision, even if a third is from another revision", () => {
    const differing = hashes({ e1: at(10, 1), e2: at(10, 2), e3: at(11, 3) });
    expect(keysDiffer(differing)).toBe(1);
    expect(verdict(differing)).toBe("broken");
    const equal = hashes({ e1: at(10, 1), e2: at(10, 1), e3: at(11, 3) });
    expect(keysDiffer(equal)).toBe(0);
    expect(verdict(equal)).not.toBe("broken");
    expect(findHashesAtSameRevision(hashes({ e1: at(10, 1), e2: at(11, 2), e3: at(12, 3) }))).toBeNull();
  });

  it("leave consistency known if writes have given them different revisions", () => {
    expect(verdict(hashes({ e1: at(10, 1), e2: at(10, 1), e3: at(11, 3) }))).toBe("holds");
    expect(verdict(hashes({ e1: at(10, 1), e2: at(11, 2), e3: at(12, 3) }))).toBeUndefined();
    expect(verdict(hashes({ e1: at(10, 1), e2: at(11, 2) }))).toBe("unknown");
  });
});
