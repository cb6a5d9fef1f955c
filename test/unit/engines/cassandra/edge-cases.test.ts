import { describe, expect, it } from "vitest";
import { listSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { createMessage, type MessageCode, type Message } from "../../../../contract/i18n/message";
import { listRules } from "../../../../main/engines/api/findings";
import { findings as cassandraFindings } from "../../../../main/engines/cassandra/health/findings";
import { createCassandraProbes, type CassandraProbes } from "../../../../main/engines/cassandra/reading/probes";
import { parseKeyspaces } from "../../../../main/engines/cassandra/reading/parsers";
import { removeNode } from "../../../../main/engines/cassandra/recovery/remove-node";
import { restartNode } from "../../../../main/engines/cassandra/recovery/restart";
import { cassandraSettings } from "../../../../main/engines/cassandra/settings";
import { buildCassandraSnapshot, type CassandraSnapshot } from "../../../../main/engines/cassandra/snapshot";
import type { Engine } from "../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import type { ProcessRunningState } from "../../../../main/engines/shared/process/process-liveness";
import { ParseError } from "../../../../main/remote/probe/probe";
import { assessAltered, listFindingCodes, listOfferedActions as offeredBy } from "../../../support/altered";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof cassandraSettings, CassandraProbes>[];

const parts = { id: "cassandra", settings: cassandraSettings, reading: { probes: createCassandraProbes } };

const engine = parts as unknown as Engine<typeof cassandraSettings, CassandraProbes, unknown>;

const recorded = (name: string): Members => replayCase(engine, name);

/** Lists the nodes that may be restarted in a recorded ring if the keyspace has two replicas instead of three. */
function offered(name: string): readonly string[] {
  const members = recorded(name).map((one): Members[number] => {
    const { keyspaces } = one.readings;
    if (keyspaces.kind !== "value") return one;
    const value = keyspaces.value.map((keyspace) =>
      keyspace.name === "shop" ? { ...keyspace, replication: { kind: "simple", copies: 2 } as const } : keyspace,
    );
    return { ...one, readings: { ...one.readings, keyspaces: { ...keyspaces, value } } };
  });
  return restartNode
    .targets(buildCassandraSnapshot(members))
    .flatMap(({ target, blockers }) => (blockers.length === 0 ? [target] : []));
}

it("restarts a node of a keyspace with two replicas unless the other replica is already down", () => {
  expect(offered("healthy")).toEqual(["cs1", "cs2", "cs3"]);
  expect(offered("node-killed")).toEqual(["cs3"]);
});

it("rejects a keyspace name that nodetool would read as an option", () => {
  const buildKeyspaceRow = (name: string): string =>
    `[{"keyspace_name": "${name}", "replication": {"class": "org.apache.cassandra.locator.SimpleStrategy", "replication_factor": "3"}}]`;
  expect(parseKeyspaces(buildKeyspaceRow("shop"))).toHaveLength(1);
  expect(() => parseKeyspaces(buildKeyspaceRow("--in-local-dc"))).toThrow(ParseError);
});

it("reports a total outage if every node is down, but not if one is only unreachable", () => {
  const nobodyServes = (members: Members): readonly unknown[] =>
    listRules(cassandraFindings)
      .filter(({ code }) => code === "cassandra/NobodyServes")
      .flatMap(({ find }) => find(buildCassandraSnapshot(members)))
      .map(({ unconfirmedReason }) => unconfirmedReason?.code);
  const gone = recorded("healthy").map((one): Members[number] => {
    const { local, liveness } = one.readings;
    if (liveness.kind !== "value") return one;
    const reason = { code: "ssh/dial-refused", facts: {} } as const;
    const readings = {
      ...one.readings,
      local: { kind: "failed", reason, evidence: local.evidence } as const,
      liveness: { ...liveness, value: { kind: "not-running" } as const },
    };
    return { ...one, readings };
  });
  expect(nobodyServes(recorded("healthy"))).toEqual([]);
  expect(nobodyServes(gone)).toEqual([undefined]);
  const [first, ...others] = gone;
  const unreachable = {
    ...first!,
    readings: { ...first!.readings, liveness: first!.readings.local },
  } as Members[number];
  expect(nobodyServes([unreachable, ...others])).toEqual(["cassandra/not-all-seen"]);
});

it("does not confirm rows as unavailable if nodes across a network partition may serve them", () => {
  const refused = (isSeen: boolean): readonly unknown[] => {
    const members = recorded("rows-refused").map((one): Members[number] => {
      if (isSeen || one.memberConfig.member === "cs1") return one;
      const reason = createMessage("ssh/unreachable");
      const failed = { kind: "failed", reason, evidence: one.readings.local.evidence } as const;
      return { ...one, readings: { ...one.readings, local: failed, liveness: failed } };
    });
    return listRules(cassandraFindings)
      .filter(({ code }) => code === "cassandra/RowsRefused")
      .flatMap(({ find }) => find(buildCassandraSnapshot(members)))
      .map(({ unconfirmedReason }) => unconfirmedReason?.code);
  };
  expect(refused(true)).toEqual([undefined]);
  expect(refused(false)).toEqual(["cassandra/not-all-seen"]);
});

describe("a stopped node that would resurrect deleted rows", () => {
  const restart = "cassandra/restart-node cs3";
  const hintsSince =
    (oldest: string): ResponseModifier =>
    (raw, probe, member) =>
      probe === "hints" && member !== "cs3"
        ? `[{"host_id": "728c221c-885b-48f3-997c-cd2c76c8daf5", "address": "198.18.0.133", "port": 7000, "files": 3, "oldest": "${oldest}"}]`
        : raw;

  it("is not started if other nodes hold hints for it that are older than gc_grace_seconds", () => {
    expect(offeredBy(assessAltered("cassandra", "node-killed", hintsSince("2026-12-05T00:00:00Z")))).not.toContain(
      restart,
    );
    expect(offeredBy(assessAltered("cassandra", "node-killed", hintsSince("2026-12-16T00:00:00Z")))).toContain(restart);
  });

  it("is neither started nor reported as stopped if it was removed from the ring", () => {
    const removed = assessAltered("cassandra", "node-killed", (raw, probe, member) =>
      member !== "cs3" && ["peers", "gossip", "outbound", "inbound"].includes(probe)
        ? JSON.stringify(
            (JSON.parse(raw) as Record<string, unknown>[]).filter(
              (one) => !String(one["peer"] ?? one["address"]).endsWith(".133"),
            ),
          )
        : raw,
    );
    expect(offeredBy(removed)).not.toContain(restart);
    expect(listFindingCodes(removed)).toContain("cassandra/NodeRemoved");
    expect(listFindingCodes(removed)).not.toContain("cassandra/NodeStopped");
  });

  it("is started with a warning if its downtime is unknown", () => {
    const warnings = restartNode.plan(buildCassandraSnapshot(recorded("node-killed")), "cs3").warnings;
    expect(warnings.map(({ code }) => code)).toEqual(["cassandra/warning.time-away"]);
  });
});

describe("removing a node from the ring", () => {
  /** Returns the blockers for removing cs3, given the state of its host and port. The other nodes see cs3 as down. */
  function objections(code: MessageCode, liveness: ProcessRunningState | null): readonly string[] | undefined {
    const members = recorded("node-killed").map((one): Members[number] => {
      if (one.memberConfig.member !== "cs3") return one;
      const { local, liveness: seen } = one.readings;
      const failed = { kind: "failed", reason: createMessage(code), evidence: local.evidence } as const;
      const buildKeyspaceRow =
        liveness === null ? failed : ({ kind: "value", value: liveness, evidence: seen.evidence } as const);
      return { ...one, readings: { ...one.readings, local: failed, liveness: buildKeyspaceRow } };
    });
    const target = removeNode.targets(buildCassandraSnapshot(members)).find((one) => one.target === "cs3");
    return target?.blockers.map((one) => one.code);
  }
  const running = { kind: "running", pid: 7, isStopped: false, ageMs: 900_000 } as const;

  it("is allowed if its host shows no process or is unreachable", () => {
    expect(objections("ssh/dial-refused", { kind: "not-running" })).toEqual([]);
    expect(objections("ssh/dial-refused", null)).toEqual([]);
  });

  it("is blocked while it runs, even if it is partitioned, hung or rejecting the login", () => {
    const why = ["cassandra/not-proven-down"];
    expect(objections("ssh/deadline", running)).toEqual(why);
    expect(objections("ssh/deadline", { ...running, isStopped: true })).toEqual(why);
    expect(objections("wire/login-refused", running)).toEqual(why);
    expect(objections("wire/login-refused", null)).toEqual(why);
  });
});

describe("a node that is connected to its peers but receives no requests from them", () => {
  /** cs3 has stopped gossip and cannot be read from this computer. */
  const unread = (status: string): CassandraSnapshot =>
    buildCassandraSnapshot(
      replayCase(engine, "gossip-stopped", (raw) => raw.replaceAll("shutdown,true", status)).filter(
        ({ memberConfig }) => memberConfig.member !== "cs3",
      ),
    );

  it.each(["shutdown,true", "hibernate,true"])("does not count as a live replica and is not removed: %s", (status) => {
    const codes = ({ blockers }: { readonly blockers: readonly Message[] }) => blockers.map(({ code }) => code);
    expect(restartNode.targets(unread(status)).flatMap(codes)).toEqual(Array(2).fill("cassandra/rows-at-risk"));
    expect(removeNode.targets(unread(status)).flatMap(codes)).toEqual(["cassandra/not-proven-down"]);
  });
});

it("resolves a schema disagreement by restarting the only node with a different schema", () => {
  const seen = assessAltered("cassandra", "schemas-differ", (raw) => raw);
  const [finding] = seen.findings.filter(({ code }) => code === "cassandra/SchemasDiffer");
  const versions = String(finding?.facts["members"])
    .split(", ")
    .map((one) => one.split(": "));
  const alone = versions.filter(([, version]) => versions.filter(([, other]) => other === version).length === 1);
  expect(alone).toHaveLength(1);
  expect(finding && listSuggestedActions(finding, seen.findings, seen.recoveries)[0]).toMatchObject({
    target: alone[0]?.[0],
  });
});

it("runs a rolling restart only at a consistency level that every range meets with any one node down", () => {
  const levelsWith = (copies: string, alter: ResponseModifier = (raw) => raw): readonly string[] =>
    offeredBy(
      assessAltered("cassandra", "healthy", (raw, ...of) => alter(raw.replace('"dc1": "3"', copies), ...of)),
    ).flatMap((one) => /^cassandra\/rolling-restart (.*)/.exec(one)?.[1] ?? []);
  expect(levelsWith('"dc1": "3"')).toEqual(["QUORUM", "ONE"]);
  expect(levelsWith('"dc1": "2"')).toEqual(["ONE"]);
  // Two of three replicas remain overall, but the data centre of the stopped node has no quorum.
  const twoCentres: ResponseModifier = (raw) => raw.replace('"dc1", "rack": "rack3"', '"dc2", "rack": "rack3"');
  expect(levelsWith('"dc1": "2", "dc2": "1"', twoCentres)).toEqual(["QUORUM", "ONE"]);
  expect(levelsWith('"dc1": "3"', (raw, probe) => (probe === "keyspaces" ? "?" : raw))).toEqual([]);
});

it("shows the reason instead of heap usage if JMX requires a login", () => {
  const { members } = assessAltered("cassandra", "repair-interrupted", (raw, probe) =>
    probe === "jvm" ? '{"error":"java.lang.SecurityException: Authentication failed! Credentials required"}' : raw,
  );
  expect(members[0]?.figures.find(({ name }) => name === "cassandra/figure.heap")?.figure).toMatchObject({
    state: "missing",
    reason: { code: "cassandra/jmx-refused" },
  });
});
