import { expect, it } from "vitest";
import { assessUnitGraph, parseUnitGraph } from "../../../../main/engines/shared/start/next-start/unit-graph";

/** Units are running unless their properties, separated by commas, say otherwise. Blockers are marked with `!`. */
function check(own: string, others: Readonly<Record<string, string>>, isOnlyFenced = false): string {
  const units = { "db.service": own, ...others };
  const defaults = ["LoadState=loaded", "ActiveState=active", "SubState=running"];
  const blocks = Object.values(units).map((text) =>
    [...defaults.filter((line) => !text.includes(line.split("=")[0]!)), ...text.split(",").filter(Boolean)].join("\n"),
  );
  const intent = { node: "a1", account: "db", pid: 0, stops: true, needsStart: true, isOnlyFenced };
  return assessUnitGraph(parseUnitGraph(Object.keys(units), blocks.join("\n\n")), "db.service", intent, [])
    .map(
      ({ code, facts, isWarning }) =>
        `${isWarning ? "" : "!"}${code.replace(/.*unit-/, "")} ${String(facts.dependents)}`,
    )
    .join();
}

const group = { "all.target": "ConsistsOf=db.service b.service", "b.service": "" };

it.each(["RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf", "PropagatesStopTo"])(
  "follows %s through a target",
  (link) => expect(check(`${link}=all.target`, group)).toBe("!required b.service"),
);

it("only warns a failover", () => expect(check("RequiredBy=all.target", group, true)).toBe("stops-others b.service"));

it.each<[string, Record<string, string>, string]>([
  ["WantedBy=all.target", group, ""],
  ["RequiredBy=postgresql.service", { "postgresql.service": "SubState=exited,TasksCurrent=18446744073709551615" }, ""],
  ["RequiredBy=b.service", { "b.service": "SubState=exited,TasksCurrent=4" }, "!required b.service"],
  ["BoundBy=redis_exporter.service", { "redis_exporter.service": "" }, "stops-others redis_exporter.service"],
  ["Wants=b.service", { "b.service": "StopWhenUnneeded=yes,WantedBy=db.service" }, "!required b.service"],
  ["Wants=b.service", { "b.service": "StopWhenUnneeded=yes,WantedBy=db.service c.service", "c.service": "" }, ""],
  [
    "Wants=b.service",
    { "b.service": "ActiveState=failed,ExecStart={ path=/usr/bin/redis-server ; }" },
    "!starts-others b.service",
  ],
  ["Wants=b.service", { "b.service": "ActiveState=inactive,ExecStart={ path=/usr/bin/tune ; }" }, ""],
  ["ConflictedBy=b.service", { "b.service": "" }, "!conflicts b.service"],
  ["UpheldBy=all.target", group, "!upheld all.target"],
  ["NeedDaemonReload=yes", {}, "edited db.service"],
])("%s with %j", (own, others, expected) => expect(check(own, others)).toBe(expected));
