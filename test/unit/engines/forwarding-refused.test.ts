import { expect, it } from "vitest";
import { createMessage } from "../../../contract/i18n/message";
import { engines } from "../../../tools/setup/all-engines";
import { replayCase } from "../../../tools/record/case";
import { assessMembers } from "../../../tools/record/evaluate-case";

/** Assesses a healthy cluster whose services cannot be reached from the first `hostCount` hosts. */
function assessWithout(engine, code: string, hostCount: number) {
  const members = replayCase(engine, "healthy");
  const hosts = [...new Set(members.map(({ memberConfig }) => memberConfig.node))].slice(0, hostCount);
  const cutOff = members.map((member) => {
    const { node } = member.memberConfig;
    if (!hosts.includes(node)) return member;
    const probes = engine.reading.probes(member.memberConfig);
    const reason = createMessage(code, { node, target: "127.0.0.1:1", problem: "open failed" });
    const readings = Object.entries(member.readings).map(([name, reading]) =>
      ["read", "run"].includes(probes[name].ask.kind) || reading.kind !== "value"
        ? [name, reading]
        : [name, { kind: "failed", reason, evidence: reading.evidence }],
    );
    return { ...member, readings: Object.fromEntries(readings) };
  });
  return assessMembers(engine, "healthy", cutOff);
}

for (const code of ["ssh/forwarding-refused", "ssh/relay-failed"])
  it.each(engines.map((engine) => [engine.id, engine] as const))(
    `%s: ${code} is unknown, never down`,
    (_id, engine) => {
      for (const hostCount of [1, Infinity]) {
        const { level, findings } = engine.open((opened) => assessWithout(opened, code, hostCount));
        const certain = findings.filter((one) => one.level !== "unknown").map((one) => `${one.level} ${one.code}`);
        expect.soft({ hostCount, level, certain }).toEqual({ hostCount, level: "unknown", certain: [] });
        expect.soft(JSON.stringify(findings)).toContain(code);
      }
    },
  );
