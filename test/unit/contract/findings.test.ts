import { expect, it } from "vitest";
import { listConsequenceChain, listConsequences, shouldPollAgain, listRootFindings } from "../../../contract/logic/findings";
import type { Finding, FindingCode } from "../../../contract/model/health";
import { kafka } from "../../../main/engine/kafka";
import { postgresql } from "../../../main/engine/postgresql";
import { assessCase } from "../../../tools/record/judged";

const finding = (code: FindingCode, by: FindingCode | null): Finding => ({
  code,
  level: "watch",
  subject: { kind: "cluster" },
  facts: {},
  evidence: [],
  firstSeenAt: 0,
  explainedBy: by,
});

it("tells the first of findings that explain one another in a circle, and the others under it", () => {
  const alone = finding("x/Alone", null);
  const circle = [finding("x/A", "x/C"), finding("x/B", "x/A"), finding("x/C", "x/B")];
  const findings = [...circle, alone];
  expect(listRootFindings(findings)).toEqual([alone, circle[0]]);
  expect(listConsequences(circle[0]!, findings)).toEqual(circle.slice(1));
  expect(listConsequences(alone, findings)).toEqual([]);
});

it("tells a member that is not read under its own host, whatever cut the asking, and not under another's", () => {
  const host = (node: string): Finding => ({
    ...finding("linux/NodeUnreachable", null),
    subject: { kind: "node", node },
    reason: { code: "ssh/silent", facts: { node, stage: "ssh/stage.login" } },
  });
  const member: Finding = {
    ...finding("zookeeper/ServerNotRead", "linux/NodeUnreachable"),
    reason: { code: "ssh/deadline", facts: { node: "z2", deadlineMs: 3_000 } },
  };
  const findings = [host("z1"), host("z2"), member];
  expect(findings.map((one) => listConsequences(one, findings))).toEqual([[], [member], []]);
});

it("looks again at once at what turned critical, and at a silence that is new", () => {
  const because = (code: FindingCode | "x/silent.once" | "assess/seen-once.reason"): readonly Finding[] => [
    { ...finding("x/NotRead", null), level: "unknown", reason: { code, facts: {} } },
  ];
  const silent = because("x/silent.once");
  expect(shouldPollAgain(because("assess/seen-once.reason"), [])).toBe(true);
  expect(shouldPollAgain(silent, [])).toBe(true);
  expect(shouldPollAgain(silent, silent)).toBe(false);
  expect(shouldPollAgain([finding("x/Stopped", null)], [])).toBe(false);
});

it("begins a chain with the server that is gone, unless something else was seen before", () => {
  const { findings } = kafka.open((opened) => assessCase(opened, "last-copy-killed"));
  const first = (all: readonly Finding[]): string | undefined => listConsequenceChain(listRootFindings(all)[0]!, all)[0]?.code;
  expect(first(findings)).toBe("kafka/ServerStopped");
  const lacking = "kafka/PartitionsLackReplicas";
  expect(first(findings.map((one) => (one.code === lacking ? { ...one, firstSeenAt: -1 } : one)))).toBe(lacking);
});

it("tells first that writes may have stopped, where standbys receive nothing from a host that is lost", () => {
  const { findings } = postgresql.open((engine) => assessCase(engine, "primary-host-gone"));
  expect(listRootFindings(findings)[0]).toMatchObject({ code: "postgresql/NoPrimary", level: "unknown" });
});
