import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { listRules } from "../../../../main/engines/api/findings";
import type { Condition } from "../../../../main/engines/api/recovery";
import type { Engine } from "../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import {
  parseDataDirectoryState,
  parseRenamePermission,
  parseFreeSpace,
  type DataDirectory,
  type DataDirectoryRenamePermission,
  type DataDirectorySpace,
} from "../../../../main/engines/etcd/reading/directory";
import { findings as etcdFindings } from "../../../../main/engines/etcd/health/findings";
import {
  createEtcdProbes,
  type EtcdProbes,
  type EtcdMemberListEntry,
} from "../../../../main/engines/etcd/reading/probes";
import { etcdConditionChecks } from "../../../../main/engines/etcd/recovery/conditions";
import { replaceMember } from "../../../../main/engines/etcd/recovery/replace";
import { etcdSettings, type EtcdMemberConfig } from "../../../../main/engines/etcd/settings";
import {
  findEtcdLeader,
  buildEtcdSnapshot,
  type EtcdMember,
  type EtcdSnapshot,
} from "../../../../main/engines/etcd/snapshot";
import type { Reading } from "../../../../main/remote/probe/probe";
import { createMessage } from "../../../../contract/i18n/message";
import { replayCase } from "../../../../tools/record/case";
import { assessAltered, listOfferedActions } from "../../../support/altered";

type Members = readonly MemberProbeResults<typeof etcdSettings, EtcdProbes>[];

const parts = { id: "etcd", settings: etcdSettings, reading: { probes: createEtcdProbes } };
/** Loads a recording of real members. The tests modify only the readings of their directories and disks. */
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof etcdSettings, EtcdProbes, unknown>, name);

const codes = (sentences: readonly { readonly code: string }[]): readonly string[] => sentences.map(({ code }) => code);

const roomy: DataDirectorySpace = { availableBytes: 2 ** 30, insideBytes: 2 ** 30, isMountPoint: false };

/** Builds a snapshot in which every member has this data directory state. */
function looking(
  name: string,
  directory: DataDirectory | null,
  freeSpace: DataDirectorySpace | null = roomy,
  { rights = { mayRename: true }, walDirectory = "" }: DirectoryOverrides = {},
): EtcdSnapshot {
  return buildEtcdSnapshot(
    recorded(name).map((one): Members[number] => {
      const read = <T>(value: T | null, { evidence }: Reading<T>): Reading<T> =>
        value === null
          ? { kind: "failed", reason: createMessage("probe/not-told"), evidence }
          : { kind: "value", value, evidence };
      const { readings } = one;
      return {
        ...one,
        memberConfig: { ...one.memberConfig, settings: { ...one.memberConfig.settings, walDirectory } },
        readings: {
          ...readings,
          directory: read(directory, readings.directory),
          room: read(freeSpace, readings.room),
          rights: read(rights, readings.rights),
        },
      };
    }),
  );
}

interface DirectoryOverrides {
  readonly rights?: DataDirectoryRenamePermission | null;
  readonly walDirectory?: string;
}

/**
 * Builds the same snapshot with a modified member list on all members, or with different settings for the dead member.
 */
function listing(
  name: string,
  change: (list: readonly EtcdMemberListEntry[]) => readonly EtcdMemberListEntry[],
  settings: Partial<Members[number]["memberConfig"]["settings"]> = {},
): EtcdSnapshot {
  const changed = recorded(name).map((one): Members[number] => {
    const { members } = one.readings;
    return {
      ...one,
      memberConfig: { ...one.memberConfig, settings: { ...one.memberConfig.settings, ...settings } },
      readings: {
        ...one.readings,
        members: members.kind === "value" ? { ...members, value: change(members.value) } : members,
      },
    };
  });
  return buildEtcdSnapshot(changed);
}

/** Returns the dead member as recorded. */
function memberOf(name: string): EtcdMember | undefined {
  return buildEtcdSnapshot(recorded(name)).members.find(({ memberState }) => memberState.kind === "stopped");
}

function removedIn(snapshot: EtcdSnapshot): readonly unknown[] {
  return listRules(etcdFindings)
    .filter(({ code }) => code === "etcd/MemberRemoved")
    .flatMap(({ find }) => find(snapshot).map(({ facts }) => facts.member));
}

const inPlace: DataDirectory = { exists: true, kept: [] };

function target(snapshot: EtcdSnapshot): string {
  return snapshot.members.find(({ memberState }) => memberState.kind === "stopped")?.member ?? "";
}

function evaluate(snapshot: EtcdSnapshot, claims: readonly Condition[]): readonly (string | null)[] {
  return claims.map((claim) => etcdConditionChecks[claim.code]?.(snapshot, claim.facts)?.code ?? null);
}

const objections = (snapshot: EtcdSnapshot): readonly string[] =>
  replaceMember.targets(snapshot).flatMap(({ blockers: own }) => codes(own));

describe.each([
  ["leader-killed", ["letLinksSettle", "remove", "keepAside", "add", "startAnew"]],
  ["member-removed", ["letLinksSettle", "keepAside", "add", "startAnew"]],
] as const)("replacing a dead member (%s)", (name, titles) => {
  const before = looking(name, inPlace);
  const plan = replaceMember.plan(before, target(before));
  const step = (title: string): (typeof plan.steps)[number] | undefined =>
    plan.steps.find((one) => one.title.code === `etcd/step.${title}`);
  const keepAside = step("keepAside");
  const kept = String(keepAside?.title.facts.kept);
  const keptName = kept.slice(kept.lastIndexOf("/") + 1);
  const after = looking(name, { exists: false, kept: [keptName] });

  it("treats the data as moved aside only if it exists under the new name and not at the original path", () => {
    expect(codes(plan.steps.map(({ title }) => title))).toEqual(titles.map((title) => `etcd/step.${title}`));
    const postconditions = keepAside?.postconditions ?? [];
    expect(evaluate(before, postconditions)).toEqual(["etcd/not-kept-aside"]);
    expect(evaluate(looking(name, { exists: true, kept: [keptName] }), postconditions)).toEqual([
      "etcd/not-kept-aside",
    ]);
    expect(evaluate(looking(name, { exists: false, kept: [] }), postconditions)).toEqual(["etcd/not-kept-aside"]);
    expect(evaluate(looking(name, null), postconditions)).toEqual(["etcd/directory-not-seen"]);
    expect(evaluate(after, postconditions)).toEqual([null]);
  });

  it("does not add or start the member while its old data is in place", () => {
    for (const title of ["add", "startAnew"]) {
      expect(evaluate(before, step(title)?.preconditions ?? [])).toContain("etcd/data-there");
      expect(evaluate(after, step(title)?.preconditions ?? [])).not.toContain("etcd/data-there");
    }
  });

  it("can restore the data, and verifies that it is back at the original path", () => {
    const undo = keepAside?.undo;
    if (undo?.kind !== "by") throw new Error("it cannot be undone");
    expect(evaluate(after, undo.preconditions)).toEqual([null, null]);
    expect(evaluate(after, undo.postconditions)).toEqual(["etcd/not-put-back"]);
    expect(evaluate(before, undo.postconditions)).toEqual([null]);
  });

  it("moves the data to a name that is not in use", () => {
    const again = looking(name, { exists: true, kept: [keptName, `${keptName}-2`] });
    const { steps, warnings } = replaceMember.plan(again, target(again));
    expect(steps.find(({ title }) => title.code === "etcd/step.keepAside")?.title.facts.kept).toBe(`${kept}-3`);
    expect(warnings[0]?.facts.kept).toBe(`${kept}-3`);
  });

  it("skips the move if there is no data, and continues only while that remains true", () => {
    const gone = looking(name, { exists: false, kept: [] });
    const { steps, warnings } = replaceMember.plan(gone, target(gone));
    expect(codes(steps.map(({ title }) => title))).not.toContain("etcd/step.keepAside");
    expect(codes(warnings)).toEqual(["etcd/warning.no-loss-allowed"]);
    const first = steps[1]?.preconditions ?? [];
    expect(evaluate(gone, first)).not.toContain("etcd/data-there");
    expect(evaluate(before, first)).toContain("etcd/data-there");
  });

  it("is refused before removing the member if the data cannot be moved aside or two copies do not fit", () => {
    expect(objections(before)).toEqual([]);
    expect(objections(looking(name, null))).toEqual(["etcd/directory-not-seen"]);
    expect(objections(looking(name, inPlace, { ...roomy, isMountPoint: true }))).toEqual([
      "etcd/directory-is-mount-point",
    ]);
    expect(objections(looking(name, inPlace, { ...roomy, availableBytes: 2 ** 27 }))).toEqual(["etcd/disk-too-full"]);
  });

  it("is refused if the WAL is outside the data directory", () => {
    const data =
      before.members.find(({ member }) => member === target(before))?.memberConfig.settings.dataDirectory ?? "";
    const withWal = (walDirectory: string): readonly string[] =>
      objections(looking(name, inPlace, roomy, { walDirectory }));
    expect(withWal("/srv/log/")).toEqual(["etcd/wal-directory-elsewhere"]);
    expect(withWal(`${data}-log`)).toEqual(["etcd/wal-directory-elsewhere"]);
    expect(withWal(`${data}/../log`)).toEqual(["etcd/wal-directory-elsewhere"]);
    expect(withWal(`${data}/member/wal/`)).toEqual([]);
  });

  it("is refused if the account cannot rename the data directory, and rechecks that before removing the member", () => {
    const held = looking(name, inPlace, roomy, { rights: { mayRename: false } });
    expect(objections(held)).toEqual(["etcd/may-not-rename"]);
    expect(objections(looking(name, { exists: false, kept: [] }, roomy, { rights: { mayRename: false } }))).toEqual([]);
    expect(evaluate(before, plan.assumptions)).not.toContain("etcd/may-not-rename");
    expect(evaluate(held, plan.assumptions)).toContain("etcd/may-not-rename");
    const firstChange = plan.steps.find(({ changes }) => changes);
    expect(evaluate(held, firstChange?.preconditions ?? [])).toContain("etcd/may-not-rename");
    expect(evaluate(looking(name, inPlace, roomy, { rights: null }), plan.assumptions)).toContain(
      "etcd/rights-not-seen",
    );
  });

  it("warns if it is unknown whether the data directory can be renamed", () => {
    const blind = looking(name, inPlace, roomy, { rights: null });
    expect(objections(blind)).toEqual([]);
    const blindPlan = replaceMember.plan(blind, target(blind));
    expect(codes(blindPlan.warnings)).toContain("etcd/warning.rights-unknown");
    expect(evaluate(blind, blindPlan.assumptions)).not.toContain("etcd/rights-not-seen");
    expect(codes(plan.warnings)).not.toContain("etcd/warning.rights-unknown");
  });

  it("warns if the free space is unknown", () => {
    const blind = looking(name, inPlace, null);
    expect(objections(blind)).toEqual([]);
    expect(codes(replaceMember.plan(blind, target(blind)).warnings)).toContain("etcd/warning.disk-unknown");
    expect(codes(plan.warnings)).not.toContain("etcd/warning.disk-unknown");
  });
});

describe("the member list used to replace a dead member", () => {
  const dead = memberOf("leader-killed");
  const others = ({ id }: EtcdMemberListEntry): boolean => id !== dead?.id;
  const learner: EtcdMemberListEntry = {
    id: "1f",
    name: "extra",
    peerUrls: ["http://198.18.1.64:2380"],
    clientUrls: ["http://198.18.1.64:2379"],
    isLearner: true,
  };

  it("gives the new member all other members, including learners, because etcd does not start with an incomplete list", () => {
    const snapshot = listing("leader-killed", (list) => [...list, learner]);
    expect(objections(snapshot)).toEqual([]);
    const { steps } = replaceMember.plan(snapshot, target(snapshot));
    const reported = JSON.stringify(steps.find(({ title }) => title.code === "etcd/step.startAnew")?.effect);
    for (const { name, peerUrls } of snapshot.listed ?? []) expect(reported).toContain(`${name}=${peerUrls.join("")}`);
  });

  it("blocks the replacement if another added member has never started", () => {
    const unnamed = { ...learner, name: "", clientUrls: [], isLearner: false };
    expect(objections(listing("leader-killed", (list) => [...list, unnamed]))).toContain("etcd/another-never-started");
  });

  it("does not allow removing a member of the same name that has another address or still responds", () => {
    const elsewhere = listing("leader-killed", (list) =>
      list.map((one) => (others(one) ? one : { ...one, id: "2f", peerUrls: ["http://198.18.1.99:2380"] })),
    );
    expect(elsewhere.members.find(({ member }) => member === dead?.member)?.id).toBeNull();
    expect(objections(elsewhere)).toContain("etcd/listed-elsewhere");
    const answers = listing("leader-killed", (list) =>
      list.flatMap((one, at) =>
        others(one) ? [at === 0 ? { ...one, name: dead?.memberConfig.settings.name ?? "" } : one] : [],
      ),
    );
    expect(answers.members.find(({ member }) => member === dead?.member)?.id).toBeNull();
    expect(objections(answers)).toContain("etcd/listed-elsewhere");
    expect(removedIn(answers)).toEqual([dead?.member]);
    expect(removedIn(elsewhere)).toEqual([]);
  });

  it("is never matched to a member by name alone", () => {
    expect(objections(listing("leader-killed", (list) => list, { peerUrl: "" }))).toContain("etcd/peer-unknown");
  });

  it("does not allow removing a member that is connected to the leader", () => {
    const snapshot = looking("leader-killed", inPlace);
    const leader = findEtcdLeader(snapshot);
    if (leader?.metrics.kind !== "value") throw new Error("the leader reports no peer connections");
    const links = new Map([...leader.metrics.value.links, [dead?.id ?? "", { isUp: true, breaks: 1 }]]);
    const metrics = { ...leader.metrics, value: { ...leader.metrics.value, links } };
    const linked: EtcdSnapshot = {
      ...snapshot,
      members: snapshot.members.map((one) => (one.member === leader.member ? { ...one, metrics } : one)),
    };
    expect(objections(linked)).toEqual(["etcd/link-up"]);
    const { steps } = replaceMember.plan(snapshot, target(snapshot));
    const remove = steps.find(({ title }) => title.code === "etcd/step.remove");
    expect(evaluate(linked, remove?.preconditions ?? [])).toContain("etcd/link-up");
    expect(evaluate(snapshot, remove?.preconditions ?? [])).not.toContain("etcd/link-up");
  });
});

describe("parsing the state of a data directory", () => {
  it("reports that the SSH user has no access", () => {
    expect(() => parseDataDirectoryState("closed\n")).toThrow("etcd/directory-closed");
  });

  it("throws on an empty or incomplete response", () => {
    expect(() => parseDataDirectoryState("")).toThrow("the data directory");
    expect(() => parseFreeSpace("", "/var/lib/etcd")).toThrow("the free space");
    expect(() => parseRenamePermission("account 107 107\n")).toThrow("the data directory's permissions");
  });
});

describe("permission to rename a data directory, checked on real directories", () => {
  const folder = mkdtempSync(join(tmpdir(), "evenkeel-folder-"));
  const data = join(folder, "default");
  mkdirSync(data);
  afterAll(() => rmSync(folder, { recursive: true }));

  function asked(mode: number, account: string): DataDirectoryRenamePermission {
    chmodSync(folder, mode);
    const settings = {
      ...Object.fromEntries(Object.entries(etcdSettings).map(([key, field]) => [key, field.default])),
    };
    const memberConfig = {
      member: "e1",
      node: "e1",
      settings: { ...settings, dataDirectory: data, account },
    } as EtcdMemberConfig;
    const { ask, parse } = createEtcdProbes(memberConfig).rights;
    if (ask.kind !== "run") throw new Error("it is not asked by a command");
    const [program, ...words] = ask.command.argv;
    return parse(execFileSync(program, words, { encoding: "utf8" }));
  }

  it("requires write access to the parent directory, and ownership if the parent is sticky", () => {
    expect(asked(0o755, "nobody")).toEqual({ mayRename: false });
    expect(asked(0o777, "nobody")).toEqual({ mayRename: true });
    expect(asked(0o776, "nobody")).toEqual({ mayRename: false });
    expect(asked(0o1777, "nobody")).toEqual({ mayRename: false });
    expect(asked(0o1755, userInfo().username)).toEqual({ mayRename: true });
  });

  it("is always granted to root", () => {
    expect(asked(0o555, "root")).toEqual({ mayRename: true });
  });

  it("cannot be determined for an account that does not exist on the host", () => {
    expect(() => asked(0o777, "evenkeel-nobody")).toThrow("the data directory's permissions");
  });
});

describe("two dead members that are listed under different addresses than the saved ones", () => {
  const https = (list: readonly EtcdMemberListEntry[]): readonly EtcdMemberListEntry[] =>
    list.map((one) => ({ ...one, peerUrls: one.peerUrls.map((url) => url.replace("http://", "https://")) }));
  const seen = (snapshot: EtcdSnapshot): readonly unknown[] =>
    listRules(etcdFindings).flatMap(({ code, find }) =>
      ["etcd/QuorumLost", "etcd/NoLeader", "etcd/MemberUnknownHere"].includes(code)
        ? find(snapshot).map(({ facts, unconfirmedReason }) => [
            code,
            facts.gone ?? facts.name,
            unconfirmedReason?.code ?? null,
          ])
        : [],
    );

  it("are matched by name, and quorum is reported as lost", () => {
    expect(seen(listing("quorum-lost", https))).toEqual([["etcd/QuorumLost", "e1, e2", null]]);
  });

  it("are not matched if their names are ambiguous", () => {
    const twice = listing("quorum-lost", (list) =>
      https(list).map((one) => (one.name === "e2" ? { ...one, name: "e1" } : one)),
    );
    expect(seen(twice)).toEqual([
      ["etcd/NoLeader", undefined, "etcd/not-all-seen"],
      ["etcd/MemberUnknownHere", "e1", null],
      ["etcd/MemberUnknownHere", "e1", null],
    ]);
  });

  it("are not removed based on their names alone", () => {
    const dead = listing("leader-killed", https);
    expect(objections(dead)).toContain("etcd/listed-elsewhere");
  });
});

describe("a name chosen by another member", () => {
  it("cannot inject variables into the environment of the member being started", () => {
    const naming = (change: (own: string) => string): readonly string[] =>
      objections(listing("leader-killed", (list) => list.map((one) => ({ ...one, name: change(one.name) }))));
    expect(naming((own) => own)).not.toContain("etcd/name-unsafe");
    for (const hostile of ["\nLD_PRELOAD=/tmp/x.so", ",e9=http://10.0.0.9:2380", " x", '"', "\\"])
      expect(naming((own) => `${own}${hostile}`)).toContain("etcd/name-unsafe");
  });
});

it("offers to replace a removed member, and not to start it", () => {
  const assessment = assessAltered("etcd", "member-removed", (raw) => raw);
  const { member } = assessment.findings.find(({ code }) => code === "etcd/MemberRemoved").subject;
  const offered = listOfferedActions(assessment).filter((one) => one.endsWith(` ${member}`));
  expect(offered).toEqual([`etcd/replace-member ${member}`]);
});
