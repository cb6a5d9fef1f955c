import { describe, expect, it } from "vitest";
import { zookeeper } from "../../../../main/engines/zookeeper";
import type { ResponseModifier } from "../../../../tools/record/case";
import { assessCase } from "../../../../tools/record/evaluate-case";

const notFound = "HTTP/1.1 404 Not Found\r\n\r\n";

/** Simulates the default whitelist and an AdminServer that lacks these commands. */
function withDefaultWhitelist(...missing: string[]): ResponseModifier {
  return (raw, probe) => {
    if (["mntr", "conf", "ruok"].includes(probe))
      return `${probe} is not executed because it is not in the whitelist.\n`;
    return missing.includes(probe) ? notFound : raw;
  };
}

describe.each([
  { setup: "3.6 or newer", alter: withDefaultWhitelist() },
  { setup: "3.5", alter: withDefaultWhitelist("leader", "votingView") },
  { setup: "no AdminServer", alter: withDefaultWhitelist("leader", "votingView", "monitor", "lastSnapshot") },
])("ZooKeeper's default whitelist with $setup", ({ alter }) => {
  const assess = (name: string) => zookeeper.open((engine) => assessCase(engine, name, alter));

  it("is green, and allows a rolling restart", () => {
    const { findings, recoveries } = assess("healthy");
    expect(findings).toEqual([]);
    expect(recoveries.find(({ action }) => action === "zookeeper/rolling-restart")?.objections).toEqual([]);
  });

  it("does not stop a second server while one is down", () => {
    const { level, recoveries } = assess("leader-killed");
    const targets = recoveries.find(({ action }) => action === "zookeeper/restart-server")?.targets ?? [];
    expect(level).toBe("degraded");
    expect(targets.filter(({ objections }) => objections.length === 0)).toHaveLength(1);
  });

  it("still reports a lost quorum", () => {
    expect(assess("quorum-lost").level).toBe("critical");
  });
});
