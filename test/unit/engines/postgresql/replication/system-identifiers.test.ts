import { expect, it } from "vitest";
import type { Assessment } from "../../../../../contract/model/assessment";
import { postgresql } from "../../../../../main/engines/postgresql/replication";
import { replayCase } from "../../../../../tools/record/case";
import { assessCase } from "../../../../../tools/record/evaluate-case";
import type { UntypedValue } from "../../../../support/field-cases";

/** Assesses a recording in which one server has the data of another database cluster. */
function withStranger(recording: string, member: string): Assessment {
  return postgresql.open((engine) =>
    assessCase(engine, recording, (raw, probe, who) =>
      probe === "state" && who === member
        ? raw.replace(/"system_identifier":"\d+"/, '"system_identifier":"1"').replace(/"streaming"/, "null")
        : raw,
    ),
  );
}

const offered = ({ recoveries }: Assessment): readonly string[] =>
  recoveries.flatMap(({ action, objections, targets }) =>
    objections.length > 0
      ? []
      : targets.filter((one) => one.objections.length === 0).map(({ target }) => `${action} ${target}`),
  );
const summarize = ({ findings }: Assessment): unknown =>
  findings.find(({ code }) => code === "postgresql/SystemIdentifierDiffers")?.facts.odd;

it("reports a server with data from another database cluster, and offers only a rebuild for it", () => {
  const seen = withStranger("healthy", "pg-3");
  expect(summarize(seen)).toBe("pg-3");
  expect(offered(seen).filter((one) => one.endsWith("pg-3"))).toEqual([
    "postgresql/rebuild-from-primary pg-3",
    "postgresql/restart-server pg-3",
  ]);
});

it("never rebuilds standbys from a newly created primary, because they hold the only copy of the old data", () => {
  const seen = withStranger("healthy", "pg-1");
  expect(summarize(seen)).toBe("pg-1");
  expect(offered(seen).filter((one) => /rebuild|rewind|point|rejoin/.test(one))).toEqual([]);
});

it("does not promote a server from another database cluster", () => {
  const promoted = (seen: Assessment): readonly string[] =>
    offered(seen).filter((one) => one.startsWith("postgresql/failover"));
  const [first = ""] = promoted(postgresql.open((engine) => assessCase(engine, "primary-killed")));
  const member = first.split(" ")[1] ?? "";
  expect(member).not.toBe("");
  expect(promoted(withStranger("primary-killed", member)).filter((one) => one.endsWith(member))).toEqual([]);
});

it("takes two members for one server only if they started in the same microsecond", () => {
  const listAliases = (startMicroseconds: number) =>
    postgresql.open((engine: UntypedValue) => {
      const [primary, standby]: UntypedValue[] = [...replayCase(engine, "healthy")];
      const startAt = (member: string, startMicroseconds: number) => {
        const { state } = standby.readings;
        const readings = { ...standby.readings, state: { ...state, value: { ...state.value, startMicroseconds } } };
        return { ...standby, readings, memberConfig: { ...standby.memberConfig, member, node: member } };
      };
      return engine.reading.snapshot([primary, startAt("pg-2", 6_031_002), startAt("pg-3", startMicroseconds)]).aliases;
    });
  expect([listAliases(6_031_002), listAliases(6_031_003)]).toEqual([
    [{ member: "pg-3", node: "pg-3", of: "pg-2" }],
    [],
  ]);
});
