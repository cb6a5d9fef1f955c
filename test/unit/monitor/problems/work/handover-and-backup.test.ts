// The work that nobody declares to Evenkeel: a cluster's own change of leader, and a backup.
import { describe, expect, it } from "vitest";
import { aged, ago, explain, findingOn, outage } from "./scene";

describe("a change of leader", () => {
  const handover = (changes = {}) => outage({ traits: ["handover"], ...changes });
  const failed = { away: { a: "stopped" } };

  it.each([
    ["is expected while every server runs", handover(aged(25)), {}, "handover"],
    ["has 30 seconds", handover(aged(35)), {}, "alerts"],
    ["is no handover if a server has failed", handover(), failed, "alerts"],
    ["nor if one returned only after it began", handover(), { memory: { soundSinceMs: ago(2) } }, "alerts"],
    ["is expected while the old leader rejoins", handover({ traits: ["handover", "rejoining"] }), failed, "handover"],
    ["explains no other outage", outage(), {}, "alerts"],
  ])("%s", (_, finding, known, result) => expect(explain(finding, known)).toBe(result));
});

describe("a backup", () => {
  const lag = (seconds, changes = {}) => findingOn("b", { traits: ["backup-effect"], ...aged(seconds), ...changes });
  const pause = (seconds) => lag(seconds, { consequences: ["replication-stops now"] });
  const ran = (from, until, member = "b") => ({
    backups: new Map([[member, { name: "dump", firstSeenAtMs: ago(from), lastSeenAtMs: ago(until) }]]),
  });

  it.each([
    ["the pause of its replica", pause(21_000), ran(21_000, 0)],
    ["a pause between two tables", pause(600), ran(600, 25)],
    ["a lag for as long again as it took", lag(1_200), ran(1_200, 600)],
    ["a lag that shows only when the replica resumes", lag(570), ran(1_200, 600)],
  ])("explains %s", (_, finding, known) => expect(explain(finding, known)).toBe("backup"));

  it.each([
    ["a pause of more than six hours", pause(22_000), ran(22_000, 0)],
    ["a pause that outlasts it", pause(600), ran(600, 35)],
    ["a lag that lasts longer", lag(1_240), ran(1_240, 640)],
    ["a new lag after the replica has caught up", lag(60), ran(18_000, 3_600)],
    ["another replica's lag", lag(60), ran(60, 0, "c")],
    ["a critical lag", lag(60, { level: "critical" }), ran(60, 0)],
    ["an error of the server", lag(60, { traits: ["backup-effect", "server-error"] }), ran(60, 0)],
    ["another fault of its replica", findingOn("b"), ran(60, 0)],
  ])("does not explain %s", (_, finding, known) => expect(explain(finding, known)).toBe("alerts"));
});
