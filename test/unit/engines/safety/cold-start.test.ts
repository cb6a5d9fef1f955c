import { describe, expect, it } from "vitest";
import { deriveRiskLevel } from "../../../../contract/logic/plan-risk";
import {
  describeGaleraPosition,
  parseRecoveredPosition,
} from "../../../../main/engines/mysql/recovery/clustered/galera";
import { compareGtidSets } from "../../../../main/engines/mysql/recovery/clustered/group";
import { chooseFounder, planBootstrap } from "../../../../main/engines/shared/start/cold-start/bootstrap";
import { judgeReturnedMember } from "../../../../main/engines/shared/start/cold-start/fence-lost";
import { orderStarts, type StartCandidate } from "../../../../main/engines/shared/start/cold-start/order";
import type { StageRule } from "../../../../main/engines/shared/start/cold-start/stage";
import type { MemberData, StartPeer } from "../../../../main/engines/api/safety";

const names = ["a", "b", "c", "d", "e"];

/** A word is a position, `empty`, `unmounted` or `away`. `+` marks a running member, and `x` another cluster's data. */
function parsePeer(word: string, at: number): StartPeer {
  const end = [Number.parseInt(word)];
  const absent: Record<string, MemberData> = {
    empty: { kind: "empty" },
    unmounted: { kind: "unmounted", path: "/data" },
    away: { kind: "unread", reason: { code: "ssh/deadline", facts: {} } },
  };
  return {
    member: names[at],
    state: word === "away" ? "unknown" : word.endsWith("+") ? "running" : "down",
    data: absent[word.replace("+", "")] ?? {
      kind: "present",
      clusterId: word.endsWith("x") ? "other" : "own",
      end,
      committed: end,
      lastWrite: end,
    },
  };
}

/** Returns the risk and the starts, with `|` for the gate, or the refusal. */
function summarizeOrder(disks: string, rule: StageRule<string>): string {
  const peers = disks.split(" ").map(parsePeer);
  const candidates = peers.map((own): StartCandidate<string> => ({
    ...own,
    server: own.member,
    plan: () => ({}),
    facts: {
      ...own,
      peers: peers.filter((peer) => peer !== own),
      role:
        rule.kind === "quorum"
          ? { kind: "voter", quorumSize: rule.quorumSize }
          : own.member === "a"
            ? { kind: "leader" }
            : { kind: "follower", isOverwritten: true },
    },
  }));
  const { founding, joining, verdict } = orderStarts(candidates, rule, false);
  const risk = deriveRiskLevel(
    "interruption",
    [verdict, ...founding.map(({ plan }) => plan)].flatMap(({ effects = [] }) => effects),
  );
  return (
    verdict.blockers?.[0]?.code ??
    `${risk} ${[founding, joining].map((starts) => starts.map(({ candidate }) => candidate.member).join("")).join("|")}`
  );
}

describe("the order of a cold start", () => {
  it.each([
    ["5 9 9", "R2 bca|"],
    ["5 5 9", "R2 ca|b"],
    ["empty 9 9", "R2 bc|a"],
    ["empty empty 9", "R2 ca|b"],
    ["empty+ empty 9", "R2 c|b"],
    ["empty empty empty 7 9", "R2 eda|bc"],
    ["unmounted 7 9", "R2 cb|"],
    ["99x 7 9", "R2 cb|"],
    ["away 7 9", "R2 cb|"],
    ["away empty 9", "R3 cb|"],
    ["empty empty empty", "R3 ab|c"],
    ["away away 9", "outage/no-majority"],
    ["unmounted unmounted 9", "outage/no-majority"],
    ["empty+ empty+ 9", "outage/no-leader"],
  ])("of voters at %s is %s", (disks, expected) => {
    expect(summarizeOrder(disks, { kind: "quorum", quorumSize: (disks.split(" ").length + 1) / 2 })).toBe(expected);
  });

  it.each([
    ["9 7 9", "failover", "R2 a|cb"],
    ["5 7 9", "failover", "R2 cb|"],
    ["empty 7 9", "failover-to-best", "R2 c|"],
    ["empty 7 9+", "failover-to-best", "R2 |"],
    ["empty 7 9", "election", "R2 cb|a"],
    ["unmounted 7 9", "election", "R3 cb|"],
    ["away 7 9", "election", "R3 cb|"],
    ["9 away 9", "failover", "R3 a|c"],
    ["unmounted empty empty", "election", "outage/no-leader"],
  ] as const)("of a leader and followers at %s, with %s, is %s", (disks, succession, expected) => {
    expect(summarizeOrder(disks, { kind: "leader", recorded: ["a"], succession })).toBe(expected);
  });

  it("does not choose between two leaders", () => {
    expect(summarizeOrder("7 9 9", { kind: "leader", recorded: ["a", "b"], succession: "failover" })).toBe(
      "outage/several-leaders",
    );
  });
});

describe("the member that bootstraps", () => {
  const [none, own, other] = ["0", "1", "2"].map((digit) =>
    "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx".replaceAll("x", digit),
  );
  const choose = (held: readonly MemberData[]): string => {
    const choice = chooseFounder(["a", "b"], held);
    return "problem" in choice ? choice.problem.code : choice.value;
  };

  it.each([
    [[`${own}:9`, `${own}:10`], "b"],
    [[`${none}:-1`, `${own}:0`], "b"],
    [[`${other}:99`, `${own}:10`], "outage/several-histories"],
    [[`${none}:-1`, `${none}:-1`], "outage/no-data"],
    [[`${own}:9`], "outage/position-needed"],
  ])("Galera at %j is %s", (positions, expected) =>
    expect(choose(positions.map(describeGaleraPosition))).toBe(expected),
  );

  it.each([
    [[`${own}:1-9`, `${own}:1-10`], "b"],
    [[`${own}:1-9,${other}:1-50`, `${own}:1-10`], "outage/several-histories"],
    [["", `${own}:1`], "b"],
  ])("a group at %j is %s", (sets, expected) => expect(choose(compareGtidSets(sets))).toBe(expected));

  it("is nobody if every member is empty", () => {
    const members = ["a", "b"].map((member) => ({ member, node: member, memberState: { kind: "stopped" } }));
    const { blockers } = planBootstrap({ members, readPosition: () => ({ kind: "empty" }) });
    expect(blockers.map(({ code }) => code)).toEqual(["outage/no-data"]);
  });

  it("is unknown if crash recovery finds no position on a former member", () => {
    expect(parseRecoveredPosition(`WSREP: Recovered position: ${own}:8,0-1-5`, true)).toBe(`${own}:8`);
    expect(parseRecoveredPosition(`WSREP: Recovered position: ${none}:-1`, true)).toBeNull();
  });
});

it.each([
  [{ a: "a" }, "outside"],
  [{ a: "a", b: "abc", c: "abc" }, "outside"],
  [{ b: "abc", c: "abc" }, "unknown"],
  [{}, "unknown"],
  [{ a: "ab", b: "ab" }, "rejoined"],
])("with the views %j, the lost member b is %s", (views, expected) => {
  expect(
    judgeReturnedMember(
      "b",
      Object.entries(views).map(([viewer, members]) => ({ viewer, members: members.split("") })),
    ),
  ).toBe(expected);
});
