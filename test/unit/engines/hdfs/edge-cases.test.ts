import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { Engine } from "../../../../main/engines/api/engine";
import { listRules } from "../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import type { Step } from "../../../../main/engines/api/recovery";
import { assessHdfsFailureImpact } from "../../../../main/engines/hdfs/model/failure-impact";
import { findings as hdfsFindings } from "../../../../main/engines/hdfs/health/findings";
import type { NameNodeStatus } from "../../../../main/engines/hdfs/reading/name-node";
import { createHdfsProbes, parseFsImagePresence, type HdfsProbes } from "../../../../main/engines/hdfs/reading/probes";
import { bootstrapStandby } from "../../../../main/engines/hdfs/recovery/bootstrap";
import { makeNameNodeActive } from "../../../../main/engines/hdfs/recovery/manual-failover";
import { hdfsEvaluators } from "../../../../main/engines/hdfs/recovery/conditions";
import { decommissionDataNode, recommissionDataNode } from "../../../../main/engines/hdfs/recovery/decommission";
import { failover } from "../../../../main/engines/hdfs/recovery/failover";
import { restartDaemon } from "../../../../main/engines/hdfs/recovery/restart";
import { startCluster } from "../../../../main/engines/hdfs/recovery/start-cluster";
import { hdfsSettings } from "../../../../main/engines/hdfs/settings";
import { listInSyncJournalNodes, buildHdfsSnapshot, type HdfsSnapshot } from "../../../../main/engines/hdfs/snapshot";
import { assessHdfsFaultTolerance } from "../../../../main/engines/hdfs/model/tolerance";
import { ValueUnavailableError } from "../../../../main/remote/probe/probe";
import { replayCase } from "../../../../tools/record/case";
import { assessAltered } from "../../../support/altered";

type Members = readonly MemberProbeResults<typeof hdfsSettings, HdfsProbes>[];

const parts = { id: "hdfs", settings: hdfsSettings, reading: { probes: createHdfsProbes } };
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof hdfsSettings, HdfsProbes, unknown>, name);
const without = (...names: readonly string[]): Members =>
  recorded("healthy").filter(({ memberConfig }) => !names.includes(memberConfig.member));

/** Returns the healthy recording with a change applied to what both NameNodes report. */
function withNameNodeStatus(change: (view: NameNodeStatus) => Partial<NameNodeStatus>): HdfsSnapshot {
  return buildHdfsSnapshot(
    recorded("healthy").map((one): Members[number] => {
      const { nameNode } = one.readings;
      if (nameNode?.kind !== "value") return one;
      const value = { ...nameNode.value, ...change(nameNode.value) };
      return { ...one, readings: { ...one.readings, nameNode: { ...nameNode, value } } };
    }),
  );
}

function found(snapshot: HdfsSnapshot): readonly string[] {
  return listRules(hdfsFindings).flatMap((rule) =>
    rule
      .find(snapshot)
      .map((one) => [rule.code, one.unconfirmedReason?.code].filter((code) => code !== undefined).join(" ")),
  );
}

describe("a DataNode that is unresponsive but not yet declared dead", () => {
  const silent = (silentMs: number): HdfsSnapshot =>
    withNameNodeStatus(({ dataNodes }) => ({
      dataNodes: dataNodes.map((one) => (one.name === "h3:9866" ? { ...one, silentMs } : one)),
    }));
  const offered = (snapshot: HdfsSnapshot): readonly string[] =>
    restartDaemon
      .targets(snapshot)
      .flatMap(({ target, blockers }) => (target.endsWith("datanode") && blockers.length === 0 ? [target] : []));

  it("blocks restarts of the other DataNodes, which may hold the last replicas", () => {
    expect(offered(silent(1_000))).toEqual(["h1:datanode", "h2:datanode", "h3:datanode"]);
    expect(offered(silent(15_000))).toEqual([]);
  });

  it("does not pass the heartbeat check", () => {
    const checkHeartbeat = hdfsEvaluators["hdfs/holds.heard"];
    expect(checkHeartbeat?.(silent(1_000), { member: "h3:datanode" })).toBeNull();
    expect(checkHeartbeat?.(silent(15_000), { member: "h3:datanode" })?.code).toBe("hdfs/not-heard");
  });
});

it("reports a long-running DataNode that is not registered with any NameNode", () => {
  const members = recorded("healthy").map((one): Members[number] => {
    const { dataNode } = one.readings;
    if (dataNode === undefined || one.memberConfig.member !== "h3:datanode") return one;
    const reason = { code: "hdfs/not-registered", facts: {} } as const;
    const waiting: typeof dataNode = { kind: "not-there", reason, evidence: dataNode.evidence };
    const { liveness } = one.readings;
    if (liveness.kind !== "value" || liveness.value.kind !== "running") throw new Error("it ran when it was recorded");
    const old = { ...liveness, value: { ...liveness.value, ageMs: 600_000 } };
    return { ...one, readings: { ...one.readings, dataNode: waiting, liveness: old } };
  });
  const snapshot = buildHdfsSnapshot(members);
  expect(found(snapshot)).toEqual(["hdfs/StillStarting"]);
  // The NameNode lists it for ten more minutes, but it serves no block.
  expect(hdfsEvaluators["hdfs/holds.unused"]?.(snapshot, { member: "h3:datanode" })).toBeNull();
  expect(hdfsEvaluators["hdfs/holds.unused"]?.(snapshot, { member: "h2:datanode" })?.code).toBe("hdfs/in-use");
});

it("blocks a failover if a co-located DataNode shows that the NameNode hosts may not reach each other", () => {
  const withLastContactAgo = (silentMs: number): HdfsSnapshot =>
    buildHdfsSnapshot(
      recorded("healthy").map((one): Members[number] => {
        const { dataNode } = one.readings;
        if (dataNode?.kind !== "value" || one.memberConfig.member !== "h2:datanode") return one;
        const nameNodes = dataNode.value.nameNodes.map((withNameNodeStatus) =>
          withNameNodeStatus.address === "h1:8020" ? { ...withNameNodeStatus, silentMs } : withNameNodeStatus,
        );
        const readings = { ...one.readings, dataNode: { ...dataNode, value: { ...dataNode.value, nameNodes } } };
        return { ...one, readings };
      }),
    );
  const objections = (snapshot: HdfsSnapshot): readonly (readonly string[])[] =>
    failover.targets(snapshot).map((one) => one.blockers.map(({ code }) => code));
  expect(objections(withLastContactAgo(1_000))).toEqual([[]]);
  expect(objections(withLastContactAgo(15_000))).toEqual([["hdfs/unheard"]]);
});

describe("daemons that are not in the inventory", () => {
  it("are reported, because they may have been down during discovery", () => {
    expect(found(buildHdfsSnapshot(recorded("healthy")))).toEqual([]);
    for (const name of ["h2:namenode", "h2:zkfc", "h2:journalnode"])
      expect(found(buildHdfsSnapshot(without(name))), name).toEqual(["hdfs/DaemonNotFound hdfs/not-found"]);
  });

  it("make the lack of an active NameNode unconfirmed if one of them is a NameNode", () => {
    expect(found(buildHdfsSnapshot(without("h1:namenode")))).toEqual([
      "hdfs/NoActiveNameNode hdfs/not-all-seen",
      "hdfs/DaemonNotFound hdfs/not-found",
    ]);
  });
});

describe("JournalNodes", () => {
  it("count as in sync right after a failover, when some still report the previous epoch", () => {
    expect(listInSyncJournalNodes(buildHdfsSnapshot(recorded("leader-killed")))).toHaveLength(3);
  });

  it("are reported when they are down, and when too few remain", () => {
    const gone = (...names: readonly string[]): readonly string[] =>
      found(
        buildHdfsSnapshot(
          recorded("healthy").map((one): Members[number] => {
            const { journal, liveness } = one.readings;
            if (!names.includes(one.memberConfig.member) || journal === undefined || liveness.kind !== "value")
              return one;
            const reason = { code: "ssh/dial-refused", facts: {} } as const;
            const readings = {
              ...one.readings,
              journal: { kind: "failed", reason, evidence: journal.evidence } as const,
              liveness: { ...liveness, value: { kind: "not-running" } as const },
            };
            return { ...one, readings };
          }),
        ),
      );
    expect(gone("h2:journalnode")).toEqual(["hdfs/JournalNodeStopped"]);
    expect(gone("h2:journalnode", "h3:journalnode")).toContain("hdfs/JournalQuorumLost");
  });

  it("are reported if they run but receive no writes", () => {
    expect(found(withNameNodeStatus(() => ({ writtenJournals: 2 })))).toEqual(["hdfs/JournalNodesSkipped"]);
    expect(found(withNameNodeStatus(() => ({ writtenJournals: 0 })))).toEqual([]);
  });
});

it("counts non-HDFS data on the disks as used space", () => {
  const full = withNameNodeStatus(({ capacity }) => ({
    capacity: { ...capacity, remainingBytes: capacity.totalBytes * 0.05 },
  }));
  expect(found(full)).toEqual(["hdfs/SpaceShort"]);
});

describe("a decommissioning DataNode", () => {
  const emptied = (state: string): HdfsSnapshot =>
    withNameNodeStatus(({ dataNodes }) => ({
      dataNodes: dataNodes.map((one) => (one.name === "h3:9866" ? { ...one, state, blocksToCopy: 7 } : one)),
    }));

  it("is reported with the blocks left to copy until it is finished", () => {
    expect(found(emptied("Decommission In Progress"))).toEqual(["hdfs/DataNodeEmptying"]);
    expect(found(emptied("Decommissioned"))).toEqual([]);
  });

  it("can be recommissioned, however it is written in the exclude file", () => {
    const snapshot = emptied("Decommissioned");
    expect(recommissionDataNode.targets(snapshot)).toEqual([{ target: "h3:datanode", blockers: [] }]);
    expect(listAfter(recommissionDataNode, snapshot, "h30\nh3\nh3:9866\nother\n")).toBe("h30\nother\n");
    const handwritten = "# h3 was slow\nh3:9866 # bad disk\n\th3 \r\nh1 h3  h2 # h3\n\n";
    expect(listAfter(recommissionDataNode, snapshot, handwritten)).toBe("# h3 was slow\nh1  h2 # h3\n\n");
  });
});

it("adds a DataNode to the exclude file on its own line, even if the file has no final newline", () => {
  const snapshot = withNameNodeStatus(() => ({}));
  expect(listAfter(decommissionDataNode, snapshot, "")).toBe("h3:9866\n");
  expect(listAfter(decommissionDataNode, snapshot, "other")).toBe("other\nh3:9866\n");
  expect(listAfter(decommissionDataNode, snapshot, "other\n")).toBe("other\nh3:9866\n");
});

describe("the exclude file", () => {
  const listing = (lines: string): HdfsSnapshot =>
    buildHdfsSnapshot(
      recorded("healthy").map((one): Members[number] => {
        const { excluded } = createHdfsProbes(one.memberConfig);
        if (excluded === undefined) return one;
        const value = excluded.parse(lines);
        return {
          ...one,
          readings: { ...one.readings, excluded: { kind: "value", value, evidence: one.readings.liveness.evidence } },
        };
      }),
    );
  const evaluate = (condition: string, lines: string, others = ""): string | undefined =>
    hdfsEvaluators[`hdfs/holds.${condition}`]?.(listing(lines), { member: "h1:namenode", name: "h3:9866", others })
      ?.code;

  it("is parsed as Hadoop parses it, including comments and several names per line", () => {
    expect(evaluate("not-excluded", "line h1 h3:9866 # bad disk\n")).toBe("hdfs/in-list");
    expect(evaluate("excluded", "line h1 h3:9866 # bad disk\n")).toBeUndefined();
    expect(evaluate("not-excluded", "line # h3:9866 h3\nline h1 # h3\n")).toBeUndefined();
  });

  it("is not reloaded if another name was added or removed in the meantime", () => {
    expect(evaluate("others-kept", "line h1 h3 h2\n", "h1, h2")).toBeUndefined();
    expect(evaluate("others-kept", "", "h1, h2")).toBe("hdfs/others-changed");
    expect(evaluate("others-kept", "line h1\n")).toBe("hdfs/others-changed");
    const { steps } = recommissionDataNode.plan(listing("line h1 h3\n"), "h3:datanode");
    const othersKept = {
      code: "hdfs/holds.others-kept",
      facts: { member: "h1:namenode", name: "h3:9866", others: "h1" },
    };
    expect(steps.filter(({ effect }) => effect.kind === "hadoop")[0]?.preconditions).toContainEqual(othersKept);
  });

  it("is left unchanged if there is no space to write the new version", () => {
    const fullDiskPrefix = ["/bin/sh", "-c", 'ulimit -f 0; "$@" 2>/dev/null || true', "sh"];
    for (const action of [decommissionDataNode, recommissionDataNode])
      expect(listAfter(action, listing(""), "h1\nh3\n", fullDiskPrefix)).toBe("h1\nh3\n");
  });
});

describe("decommissioning a DataNode requires refreshing every NameNode", () => {
  const objections = (members: Members): readonly string[] =>
    decommissionDataNode.blockers(buildHdfsSnapshot(members)).map(({ code }) => code);

  it("is blocked if a NameNode is not in the inventory", () => {
    expect(objections(without("h2:namenode"))).toEqual(["hdfs/DaemonNotFound"]);
  });

  it("refreshes an observer like a standby", () => {
    const observed = recorded("healthy").map((one): Members[number] => {
      const { nameNode } = one.readings;
      if (nameNode?.kind !== "value" || nameNode.value.state !== "standby") return one;
      const value = { ...nameNode.value, state: "observer" };
      return { ...one, readings: { ...one.readings, nameNode: { ...nameNode, value } } };
    });
    expect(objections(observed)).toEqual([]);
  });
});

it("warns that losing a DataNode may lose blocks if the replication factor is 1", () => {
  const ends = (replication: number): readonly string[] => {
    const members = recorded("healthy").map((one) => ({
      ...one,
      memberConfig: { ...one.memberConfig, settings: { ...one.memberConfig.settings, replication } },
    }));
    return assessHdfsFailureImpact(buildHdfsSnapshot(members), new Set()).flatMap(({ member, level }) =>
      member === "h3:datanode" ? [level] : [],
    );
  };
  expect([ends(1), ends(2)]).toEqual([["critical"], ["ok"]]);
});

it.each([
  ["the standby's host", ["h2"], "critical hdfs/gone.journals-behind"],
  ["the active NameNode's host", ["h1"], "unknown hdfs/gone.successor-journals"],
  ["both", ["h1", "h2"], "critical hdfs/gone.journals"],
  ["the active NameNode's host and its own", ["h1", "h3"], "critical hdfs/gone.journals"],
])("does not rely on a JournalNode that lags when it predicts the loss of %s", (_, hosts, expected) => {
  const snapshot = buildHdfsSnapshot(recorded("healthy"));
  const journalNodes = snapshot.journalNodes.map((one) =>
    one.member === "h3:journalnode" && one.answer.kind === "value"
      ? { ...one, answer: { ...one.answer, value: { ...one.answer.value, lag: 5 } } }
      : one,
  );
  const failed = new Set(hosts.flatMap((host) => [`${host}:namenode`, `${host}:journalnode`]));
  const impact = assessHdfsFailureImpact({ ...snapshot, journalNodes }, failed).find(
    ({ member }) => member === `${hosts[0]}:journalnode`,
  );
  expect(`${impact?.level} ${impact?.outcome.code}`).toBe(expected);
});

/** Runs the first step of the plan and returns the resulting exclude file. */
function listAfter(
  action: typeof decommissionDataNode,
  snapshot: HdfsSnapshot,
  before: string,
  within: readonly string[] = [],
): string {
  const { excludeFile } = snapshot.nameNodes[0]!.memberConfig.settings;
  const { effect } = action.plan(snapshot, "h3:datanode").steps[0]!;
  if (effect.kind !== "run") throw new Error(`it does not write a file, but ${effect.kind}`);
  const folder = mkdtempSync(join(tmpdir(), "hdfs-"));
  try {
    const file = join(folder, "exclude");
    writeFileSync(file, before, { mode: 0o640 });
    const [program, ...words] = [...within, ...effect.command.argv].map((word) => (word === excludeFile ? file : word));
    execFileSync(program ?? "", words);
    // The NameNode must be able to read the file, sometimes through its group.
    expect(statSync(file).mode & 0o777).toBe(0o640);
    return readFileSync(file, "utf8");
  } finally {
    rmSync(folder, { recursive: true });
  }
}

it("raises no alarm for a DataNode that is switched off during its maintenance", () => {
  const away = (state: string): readonly string[] =>
    found(
      withNameNodeStatus(({ dataNodes }) => ({
        dataNodes: dataNodes.map((one, at) => (at === 0 ? { ...one, state, isDead: true, silentMs: 4_000_000 } : one)),
      })),
    );
  expect(away("In Service")).toEqual(["hdfs/DataNodeDead"]);
  expect(away("In Maintenance")).toEqual(["hdfs/DataNodeInMaintenance"]);
});

describe("failover controllers", () => {
  /** Returns the healthy recording in which the hosts of these members have no ZooKeeper connection. */
  const cutOff = (gone: readonly string[], nameNodeAgeMs = 3_600_000): HdfsSnapshot =>
    buildHdfsSnapshot(
      recorded("healthy").map((one): Members[number] => {
        const { controller, liveness, nameNode } = one.readings;
        if (nameNode !== undefined && liveness.kind === "value" && liveness.value.kind === "running") {
          const aged = { ...liveness, value: { ...liveness.value, ageMs: nameNodeAgeMs } };
          return { ...one, readings: { ...one.readings, liveness: aged } };
        }
        if (controller === undefined) return one;
        const value = gone.includes(one.memberConfig.member) ? [] : ["198.18.1.71"];
        const readings = {
          ...one.readings,
          zooKeepers: { kind: "value", value, evidence: controller.evidence } as const,
        };
        return { ...one, readings, previous: readings };
      }),
    );

  it("that lost ZooKeeper are reported in one finding, and no automatic failover is expected", () => {
    expect(found(cutOff([]))).toEqual([]);
    const both = cutOff(["h1:zkfc", "h2:zkfc"]);
    expect(found(both)).toEqual(["hdfs/NoZooKeeper"]);
    expect(assessHdfsFaultTolerance(both)[0]).toMatchObject({ has: 1, tolerates: 0 });
    expect(failover.blockers(both).map(({ code }) => code)).toEqual(["hdfs/no-session"]);
  });

  it("get a 30-second grace period after their NameNode starts, because they need it to join the election", () => {
    expect(found(cutOff(["h1:zkfc", "h2:zkfc"], 10_000))).toEqual([]);
  });
});

describe("NameNodes without failover controllers", () => {
  const byHand = (states: Readonly<Record<string, string>>): HdfsSnapshot =>
    buildHdfsSnapshot(
      recorded("healthy").map((one): Members[number] => {
        const { nameNode, fencing, readiness } = one.readings;
        if (nameNode?.kind !== "value" || fencing?.kind !== "value" || readiness?.kind !== "value") return one;
        const state = states[one.memberConfig.node] ?? "standby";
        const readings = {
          ...one.readings,
          nameNode: { ...nameNode, value: { ...nameNode.value, state } },
          fencing: { ...fencing, value: { ...fencing.value, isAutomatic: false } },
          readiness: { ...readiness, value: { state, notReady: null } },
        };
        return { ...one, readings };
      }),
    );
  const methods = (steps: readonly Step[]): readonly string[] =>
    steps.map(({ effect, node }) => `${node} ${effect.kind === "hadoop" ? effect.method : effect.kind}`);

  it("can be made active if all are standby, but not if one is already active", () => {
    const idle = byHand({});
    expect(makeNameNodeActive.blockers(idle)).toEqual([]);
    expect(methods(makeNameNodeActive.plan(idle, "h2:namenode").steps)).toEqual(["h2 transitionToActive"]);
    expect(makeNameNodeActive.blockers(byHand({ h1: "active" })).map(({ code }) => code)).toContain(
      "hdfs/one-is-active",
    );
  });

  it("are not offered the start of a controller, which would exit at once", () => {
    const idle = byHand({});
    const stop = (one) => (one.kind === "zkfc" ? { ...one, memberState: { kind: "stopped" } } : one);
    const snapshot = { ...idle, daemons: idle.daemons.map(stop), controllers: idle.controllers.map(stop) };
    const { blockers } = restartDaemon.targets(snapshot).find(({ target }) => target === "h1:zkfc")!;
    expect(blockers.map(({ code }) => code)).toContain("hdfs/controller-unused");
    expect(startCluster.plan(snapshot, "all", {}, () => null).steps.map(({ starts }) => starts)).not.toContain(
      "h1:zkfc",
    );
  });

  it("are not assumed if no NameNode is monitored", () => {
    const targets = restartDaemon.targets(buildHdfsSnapshot(without("h1:namenode", "h2:namenode")));
    const { blockers } = targets.find(({ target }) => target === "h1:zkfc")!;
    expect(blockers.map(({ code }) => code)).not.toContain("hdfs/controller-unused");
  });

  it("fail over by demoting one and then promoting the other", () => {
    const led = byHand({ h1: "active" });
    expect(failover.blockers(led)).toEqual([]);
    expect(methods(failover.plan(led, "h2:namenode").steps)).toEqual([
      "h1 transitionToStandby",
      "h2 transitionToActive",
    ]);
  });
});

describe("a stopped NameNode without a file system image", () => {
  const lost = (hasImage: boolean): HdfsSnapshot =>
    buildHdfsSnapshot(
      recorded("leader-killed").map((one): Members[number] => {
        const { nameNode, liveness } = one.readings;
        if (nameNode === undefined || nameNode.kind === "value") return one;
        const settings = {
          ...one.memberConfig.settings,
          tool: "/usr/bin/hdfs",
          nameDirectories: "/data/1/name,/data/2/name",
        };
        const image = { kind: "value", value: hasImage, evidence: liveness.evidence } as const;
        return { ...one, memberConfig: { ...one.memberConfig, settings }, readings: { ...one.readings, image } };
      }),
    );

  it("is distinguished from one that only needs to be started", () => {
    expect(found(lost(true))).toEqual(["hdfs/NameNodeStopped"]);
    expect(found(lost(false))).toEqual(["hdfs/NoImage"]);
  });

  it("is bootstrapped from the active NameNode, with a warning if an existing image would be set aside", () => {
    const [target] = bootstrapStandby.targets(lost(false));
    expect(target?.blockers).toEqual([]);
    const plans = [false, true].map((hasImage) => bootstrapStandby.plan(lost(hasImage), target?.target ?? ""));
    expect(plans.map(({ warnings }) => warnings.map(({ code }) => code))).toEqual([[], ["hdfs/warning.has-image"]]);
    const effect = plans[0]?.steps.at(-1)?.effect;
    expect(effect?.kind === "run" ? effect.command.argv.slice(4) : []).toEqual([
      ...["hdfs", "/etc/hadoop/conf", "/usr/bin/hdfs", "/data/1/name", "/data/2/name", "--"],
      ...["systemctl", "start", "hadoop-hdfs-namenode.service"],
    ]);
  });

  it("is detected from its directories, and an inaccessible directory is not treated as empty", () => {
    expect(parseFsImagePresence("empty\nimage\n")).toBe(true);
    expect(parseFsImagePresence("empty\nempty\n")).toBe(false);
    expect(() => parseFsImagePresence("empty\nclosed\n")).toThrow(ValueUnavailableError);
  });
});

it.each(["healthy", "healthy-hadoop-2"])(
  "reports missing blocks that the cached metrics do not count yet: %s",
  (name) => {
    const { findings } = assessAltered("hdfs", name, (raw) => raw.replace(/("NumberOfMissingBlocks" *: *)0/, "$13"));
    expect(findings).toMatchObject([{ code: "hdfs/BlocksMissing", facts: { count: 3 } }]);
  },
);
