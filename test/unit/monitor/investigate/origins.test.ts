import { expect, it } from "vitest";
import { getDiagnosis } from "../../../../contract/logic/diagnoses";
import { listRootCauseFindings } from "../../../../contract/logic/findings";
import { applyOrigins } from "../../../../main/monitor/problems/origins";
import { listConfirmedAlerts } from "../../../../main/reporting/alerts/confirm";
import { createAlertTranslator } from "../../../../main/reporting/alerts/text";
import { catalogues } from "../../../../main/catalogue";
import { listFindingsForScripts } from "../../../../main/app/cli/subcommands/status-commands";
import { redisReplicationEngine } from "../../../../main/engines/redis/replication";
import { createCause } from "../../../../main/engines/shared/investigate/causes";
import { checkLinks } from "../../../../main/engines/shared/investigate/check-link";
import { rebuildProblems } from "../../../../tools/record/evaluate-case";
import { editCase } from "../../../support/field-cases";
import { createInquiry, createServer } from "../../../support/inquiry";

function createFinding(member, level, cause) {
  const causes = [createCause("investigate/disk-full", { member: cause.origin }, cause)];
  const diagnosis = { takenAt: 0, causes, ruledOut: [], unread: [], lastErrors: [], changes: [] };
  const subject = { kind: "member", member };
  return { code: "x/Lagging", level, subject, facts: {}, evidence: [], firstSeenAt: 0, explainedBy: null, diagnosis };
}

const members = ["a", "b", "c"].map((member) => ({ member, level: "ok", role: { state: "known" } }));
const apply = (...findings) => applyOrigins({ level: findings[0].level, members, findings });
const listRoots = ({ findings }) =>
  listRootCauseFindings(findings).map(({ level, code, subject }) => `${level} ${code} ${subject.member}`);

it("a proved fault raises a warning, unless planned work explains it", () => {
  expect(apply(createFinding("a", "watch", { origin: "a" })).level).toBe("degraded");
  expect(apply(createFinding("a", "watch", { origin: "a", certainty: "likely" })).level).toBe("watch");
  expect(apply({ ...createFinding("a", "watch", { origin: "a" }), expected: { during: "run" } }).level).toBe("watch");
});

it("the server at fault stands once above the servers that suffer", () => {
  const assessment = apply(...["b", "c"].map((member) => createFinding(member, "degraded", { origin: "a" })));
  expect(listRoots(assessment)).toEqual(["degraded investigate/ServerAtFault a"]);
  expect(assessment.members[0].level).toBe("degraded");
  expect(applyOrigins(assessment)).toEqual(assessment);
  const repaired = assessment.findings.map((one) => ({ ...one, diagnosis: undefined }));
  expect(listRoots(apply(...repaired))).toEqual(["degraded x/Lagging b", "degraded x/Lagging c"]);
});

it("scripts and alert routes still find the codes of the symptoms", () => {
  const findings = ["g2", "g3"].map((member) => createFinding(member, "degraded", { origin: "g1" }));
  const plain = { ...editCase(redisReplicationEngine, "healthy").assess(), takenAt: 60_000, findings };
  const blamed = applyOrigins(plain);
  const codes = listFindingsForScripts(blamed.findings).map(({ code }) => code);
  expect(codes).toEqual(["x/Lagging", "x/Lagging", "investigate/ServerAtFault"]);

  const basis = { cluster: { clusterId: "c" }, flapping: [], translator: createAlertTranslator(catalogues.en, "en") };
  const undiagnosed = findings.map((one) => ({ ...one, diagnosis: undefined }));
  const [{ key }] = listConfirmedAlerts({ ...basis, assessment: rebuildProblems({ ...plain, findings: undiagnosed }) });
  expect(listConfirmedAlerts({ ...basis, assessment: rebuildProblems(plain) })).toMatchObject([
    { key, code: "x/Lagging", subject: "g2", title: "A fault on g1 affects g2, g3." },
  ]);
});

it("two servers at fault keep their own causes", () => {
  const { findings } = apply(
    createFinding("b", "watch", { origin: "a" }),
    createFinding("c", "watch", { origin: "d" }),
  );
  const causes = listRootCauseFindings(findings).map((one) => getDiagnosis(one, findings).causes);
  expect(causes).toMatchObject([[{ origin: "a" }], [{ origin: "d" }]]);
});

it("an outage stays at the top, and gives its level to the server at fault", () => {
  const assessment = apply(createFinding("b", "critical", { origin: "a" }));
  expect(listRoots(assessment)).toEqual(["critical x/Lagging b"]);
  expect(assessment.members[0].level).toBe("critical");
});

it.each([
  ["unknown", "a", "investigate/route-missing"],
  ["unanswered", "b", "investigate/route-missing"],
  ["unanswered", undefined, "investigate/link.unanswered"],
])("a connection that ends as %s, with a route missing on %s", async (outcome, origin, code) => {
  const respond = ({ kind }, node) => {
    if (kind === "connect") return `10.0.0.2:6379 ${outcome}\n`;
    return node === origin ? "RTNETLINK answers: No route to host\n" : "10.0.0.2 dev eth0 src 10.0.0.1 uid 0\n";
  };
  const inquiry = createInquiry(
    redisReplicationEngine,
    {},
    { servers: [createServer("a"), createServer("b")], respond },
  );
  const { causes } = await checkLinks(() => [{ from: "a", to: "b", host: "10.0.0.2", port: 6379 }])(inquiry);
  expect(causes.map((one) => [one.message.code, one.origin])).toEqual([[code, origin]]);
});

it.each([
  ["unanswered", "10.0.0.2", { code: "investigate/link.allow-port", facts: { node: "a", peer: "b", port: 6379 } }],
  ["no-route", "10.0.0.2", { code: "investigate/link.allow-port" }],
  ["unanswered", "10.0.0.9", { code: "investigate/link.unanswered.remedy" }],
])(
  "a connection that ends as %s, to a peer at %s, doubts only an address that is not the peer's",
  async (outcome, own, repair) => {
    const respond = ({ kind }, node) => {
      if (kind === "connect") return `db:6379 ${outcome}\n`;
      return node === "b" ? "10.0.0.2 via 10.0.0.254 dev eth0 src 10.0.0.1 uid 0\n" : `10.0.0.1 dev eth0 src ${own}\n`;
    };
    const servers = [createServer("a"), createServer("b")];
    const inquiry = createInquiry(redisReplicationEngine, {}, { servers, respond });
    const { causes } = await checkLinks(() => [{ from: "b", to: "a", host: "db", port: 6379 }])(inquiry);
    expect(causes).toMatchObject([{ repair }]);
  },
);

it.each([
  ["refused", undefined, ["investigate/link.to-loopback"]],
  ["connected", true, ["investigate/link.to-loopback"]],
  ["connected", undefined, []],
])("a loopback address that ends as %s (advertised: %s) has the causes %j", async (outcome, isAdvertised, codes) => {
  const servers = [createServer("a"), createServer("b")];
  const inquiry = createInquiry(redisReplicationEngine, {}, { servers, respond: () => `127.0.0.1:7000 ${outcome}\n` });
  const link = { from: "a", to: "b", host: "127.0.0.1", port: 7000, isAdvertised };
  const { causes = [] } = await checkLinks(() => [link])(inquiry);
  expect(causes.map(({ message }) => message.code)).toEqual(codes);
});
