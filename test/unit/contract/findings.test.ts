import { expect, it } from "vitest";
import {
  getAlarmLevel,
  listConsequentFindingsChronologically,
  listFindingsCausedBy,
  shouldRepollToConfirmFindings,
  listRootCauseFindings,
} from "../../../contract/logic/findings";
import type { Finding, FindingCode } from "../../../contract/model/health";
import { kafka } from "../../../main/engines/kafka";
import { postgresql } from "../../../main/engines/postgresql/replication";
import { assessCase } from "../../../tools/record/evaluate-case";

const finding = (code: FindingCode, by: FindingCode | null): Finding => ({
  code,
  level: "watch",
  subject: { kind: "cluster" },
  facts: {},
  evidence: [],
  firstSeenAt: 0,
  explainedBy: by,
});

it("shows the first of several findings that explain each other in a cycle, and nests the others under it", () => {
  const alone = finding("x/Alone", null);
  const circle = [finding("x/A", "x/C"), finding("x/B", "x/A"), finding("x/C", "x/B")];
  const findings = [...circle, alone];
  expect(listRootCauseFindings(findings)).toEqual([alone, circle[0]]);
  expect(listFindingsCausedBy(circle[0]!, findings)).toEqual(circle.slice(1));
  expect(listFindingsCausedBy(alone, findings)).toEqual([]);
});

it("nests an unreadable member under its own unreachable host only, even if their errors differ", () => {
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
  expect(findings.map((one) => listFindingsCausedBy(one, findings))).toEqual([[], [member], []]);
});

it("polls again immediately after a finding becomes critical or a member first stops responding", () => {
  const because = (code: FindingCode | "x/silent.once" | "assess/seen-once.reason"): readonly Finding[] => [
    { ...finding("x/NotRead", null), level: "unknown", reason: { code, facts: {} } },
  ];
  const silent = because("x/silent.once");
  expect(shouldRepollToConfirmFindings(because("assess/seen-once.reason"), [])).toBe(true);
  expect(shouldRepollToConfirmFindings(silent, [])).toBe(true);
  expect(shouldRepollToConfirmFindings(silent, silent)).toBe(false);
  expect(shouldRepollToConfirmFindings([finding("x/Stopped", null)], [])).toBe(false);
});

it("starts a cause chain with the stopped server, unless another finding was seen earlier", () => {
  const { findings } = kafka.open((opened) => assessCase(opened, "last-copy-killed"));
  const first = (all: readonly Finding[]): string | undefined =>
    listConsequentFindingsChronologically(listRootCauseFindings(all)[0]!, all)[0]?.code;
  expect(first(findings)).toBe("kafka/ServerStopped");
  const lacking = "kafka/PartitionsLackReplicas";
  expect(first(findings.map((one) => (one.code === lacking ? { ...one, firstSeenAt: -1 } : one)))).toBe(lacking);
});

it("lists a possible write outage first if standbys receive nothing from an unreachable primary host", () => {
  const { findings } = postgresql.open((engine) => assessCase(engine, "primary-host-gone"));
  expect(listRootCauseFindings(findings)[0]).toMatchObject({ code: "postgresql/NoPrimary", level: "unknown" });
});

it("raises the alarm level for an unreadable leader only if the rest of the cluster shows trouble too", () => {
  const suspected = { ...finding("mysql/NoPrimary", null), level: "unknown", mayBeCritical: true };
  const disconnected = { ...finding("mysql/ReceiverStopped", null), level: "degraded" };
  expect(getAlarmLevel({ level: "degraded", findings: [suspected, disconnected] })).toBe("critical");
  expect(getAlarmLevel({ level: "unknown", findings: [suspected] })).toBe("unknown");
  expect(getAlarmLevel({ level: "degraded", findings: [disconnected] })).toBe("degraded");
});
