import { describe, expect, it } from "vitest";
import { assessAltered, listFindingCodes, listOfferedActions } from "../../../../support/altered";
import type { ResponseModifier } from "../../../../../tools/record/case";

/**
 * s3 replicates from s2, which replicates from the master. Sentinels discover replicas only from the master's INFO, so
 * they do not know s3.
 */
const chained =
  (priority: string, isKnown = false): ResponseModifier =>
  (raw, probe, member) => {
    if (probe === "info" && member === "s3:6379")
      return raw.replace("master_host:198.18.2.21", "master_host:198.18.2.22");
    if (probe === "info" && member === "s2:6379")
      return raw.replace("slave_priority:100", `slave_priority:${priority}`);
    if (probe !== "replicas") return raw;
    const known = (JSON.parse(raw) as string[][]).filter(([, name]) => isKnown || name !== "198.18.2.23:6379");
    return JSON.stringify(known).replaceAll('"slave-priority","100"', `"slave-priority","${priority}"`);
  };

describe("a replica of a replica", () => {
  const repoint = "redis-sentinel/repoint-replica s3:6379";

  it("is not repointed while no sentinel knows it", () => {
    const reported = assessAltered("redis-sentinel", "healthy", chained("100"));
    expect(reported.level).toBe("ok");
    expect(listOfferedActions(reported)).not.toContain(repoint);
  });

  it("is reported as following the wrong server if the sentinels know it", () => {
    const reported = assessAltered("redis-sentinel", "healthy", chained("100", true));
    expect(listFindingCodes(reported)).toEqual(["redis-sentinel/ReplicaAstray"]);
    expect(listOfferedActions(reported)).toContain(repoint);
  });

  it.each([
    ["up", "watch"],
    ["down", "degraded"],
  ])("whose source's link is %s has the level %s", (link, level) => {
    const { findings } = assessAltered("redis-sentinel", "healthy", (raw, probe, member) =>
      chained("100", true)(
        member === "s2:6379" ? raw.replace("link_status:up", `link_status:${link}`) : raw,
        probe,
        member,
      ),
    );
    expect(findings.find(({ code }) => code === "redis-sentinel/ReplicaAstray")?.level).toBe(level);
  });

  it("does not count as a replica that a sentinel could promote", () => {
    expect(listFindingCodes(assessAltered("redis-sentinel", "healthy", chained("0")))).toContain(
      "redis-sentinel/NoGoodReplica",
    );
  });
});
