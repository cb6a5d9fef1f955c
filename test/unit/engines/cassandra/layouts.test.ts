import { describe, expect, it } from "vitest";
import { parseSystemLocal } from "../../../../main/engines/cassandra/reading/parsers";
import { isRemovedFromRing } from "../../../../main/engines/cassandra/model/downtime";
import { createCassandraProbes, type CassandraProbes } from "../../../../main/engines/cassandra/reading/probes";
import { nodetoolCleanupAction } from "../../../../main/engines/cassandra/recovery/clean-up";
import { repairKeyspace } from "../../../../main/engines/cassandra/recovery/repair";
import { replaceNode } from "../../../../main/engines/cassandra/recovery/replace-node";
import { restartNode } from "../../../../main/engines/cassandra/recovery/restart";
import { rollingRestart, rollingRestartByRack } from "../../../../main/engines/cassandra/recovery/rolling-restart";
import { cassandraSettings } from "../../../../main/engines/cassandra/settings";
import {
  listKeyspacesUsedByClients,
  buildCassandraSnapshot,
  type CassandraSnapshot,
} from "../../../../main/engines/cassandra/snapshot";
import type { Engine } from "../../../../main/engines/api/engine";
import { ParseError } from "../../../../main/remote/probe/probe";
import { assessAltered, listOfferedActions } from "../../../support/altered";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";

const engine = {
  id: "cassandra",
  settings: cassandraSettings,
  reading: { probes: createCassandraProbes },
} as unknown as Engine<typeof cassandraSettings, CassandraProbes, unknown>;
const snapshotOf = (name: string, alter?: ResponseModifier): CassandraSnapshot =>
  buildCassandraSnapshot(replayCase(engine, name, alter));
const codes = (reported: readonly { readonly code: string }[]): readonly string[] => reported.map(({ code }) => code);

type Row = Readonly<Record<string, unknown>>;
const changeRows = (raw: string, change: (rows: readonly Row[]) => readonly Row[]): string =>
  JSON.stringify(change(JSON.parse(raw) as Row[]));

describe("actions on all nodes", () => {
  /** cs3 is stopped and still in the inventory, but has been removed from the ring. */
  const removed: ResponseModifier = (raw, probe) =>
    probe === "peers" ? changeRows(raw, (rows) => rows.filter(({ peer }) => !String(peer).endsWith(".133"))) : raw;

  it.each([
    [rollingRestart, "ONE"],
    [rollingRestartByRack, "ONE"],
    [nodetoolCleanupAction, "all"],
  ])("skip a node that was removed from the ring and warn about it: $action", (recovery, target) => {
    const { steps, warnings } = recovery.plan(snapshotOf("node-killed", removed), target);
    expect([...new Set(steps.map(({ node }) => node))]).toEqual(["cs1", "cs2"]);
    expect(warnings).toContainEqual(
      expect.objectContaining({ code: "cassandra/warning.left-out", facts: { members: "cs3" } }),
    );
  });

  it("allow a repair when an inventory node was removed from the ring", () => {
    expect(repairKeyspace.blockers(snapshotOf("node-killed", removed))).toEqual([]);
  });

  it("report ring nodes that are not among the monitored hosts", () => {
    const two = buildCassandraSnapshot(replayCase(engine, "healthy").slice(0, 2));
    expect(rollingRestart.plan(two, "ONE").warnings).toMatchObject([{ facts: { members: "198.18.0.133:7000" } }]);
  });

  // A joining node accepts no clients and is not listed as a peer until it has streamed all its data.
  const joining: ResponseModifier = (raw, probe) =>
    ["gossip", "outbound"].includes(probe)
      ? changeRows(raw, (rows) => [...rows, { ...rows[0], address: "198.18.0.134", status_with_port: "BOOT,7" }])
      : raw;

  it("are blocked while a node is joining, because they would interrupt its streaming", () => {
    expect(listOfferedActions(assessAltered("cassandra", "healthy", joining))).toEqual(
      ["cs1", "cs2", "cs3"].map((member) => `cassandra/restart-node ${member}`),
    );
    expect(codes(restartNode.plan(snapshotOf("healthy", joining), "cs1").warnings)).toEqual([
      "cassandra/warning.ring-changes",
    ]);
    expect(listOfferedActions(assessAltered("cassandra", "node-killed", joining))).toEqual([
      "cassandra/restart-node cs3",
    ]);
  });
});

it("warns that replacing a node loses rows with a single replica, and rates the plan as possible data loss", () => {
  const planWith = (copies: number) =>
    replaceNode.plan(
      snapshotOf("node-killed", (raw) => raw.replace('"dc1": "3"', `"dc1": "${copies}"`)),
      "cs3",
    );
  expect(planWith(3).effects).toEqual([]);
  expect(planWith(1).effects).toMatchObject([{ kind: "known-loss" }]);
  expect(codes(planWith(1).warnings)).toContain("cassandra/warning.rows-lost");
  expect(codes(planWith(3).warnings)).not.toContain("cassandra/warning.rows-lost");
});

describe("a node that was down for longer than gc_grace_seconds, while another node is also down", () => {
  const hints =
    '[{"host_id": "x", "address": "198.18.0.133", "port": 7000, "files": 3, "oldest": "2026-01-01T00:00:00Z"}]';
  const afterOutage = snapshotOf("rows-refused", (raw, probe) => (probe === "hints" ? hints : raw));
  const objections = (snapshot: CassandraSnapshot): readonly string[] =>
    codes(restartNode.targets(snapshot).find(({ target }) => target === "cs3")?.blockers ?? []);

  it("can be started with operator confirmation if the whole ring may have been down, because it cannot be replaced", () => {
    expect(objections(afterOutage)).toEqual([]);
    expect(restartNode.plan(afterOutage, "cs3")).toMatchObject({
      effects: [{ kind: "possible-loss" }],
      warnings: [{ code: "cassandra/warning.away-too-long" }],
    });
  });

  it("is not started if another node was running for that entire time", () => {
    const nodes = afterOutage.nodes.map((node) => {
      const { liveness } = node;
      if (liveness.kind !== "value" || liveness.value.kind !== "running") return node;
      return { ...node, liveness: { ...liveness, value: { ...liveness.value, ageMs: 20 * 86_400_000 } } };
    });
    expect(objections({ ...afterOutage, nodes })).toEqual(["cassandra/away-too-long"]);
  });
});

describe("the keyspaces that are checked", () => {
  const served = (alter: ResponseModifier): readonly string[] =>
    listKeyspacesUsedByClients(snapshotOf("healthy", alter)).map(({ name }) => name);

  it("come from the schema that most nodes have", () => {
    const firstBehind: ResponseModifier = (raw, probe, member) => {
      if (member !== "cs1") return raw;
      if (probe === "local") return raw.replace(/("schema_version": ")\w/, "$10");
      return probe === "keyspaces" ? raw.replace('"shop"', '"old"') : raw;
    };
    expect(served(firstBehind)).toEqual(["shop"]);
  });

  it('include user keyspaces whose names start with "system"', () => {
    expect(served((raw) => raw.replaceAll('"shop"', '"system_events"'))).toEqual(["system_events"]);
  });
});

it("reports a repair as unknown, not overdue, if gc_grace_seconds is longer than the repair history", () => {
  const overdue = (graceDays: number): unknown =>
    assessAltered("cassandra", "repair-overdue", (raw, probe) =>
      probe === "tables"
        ? changeRows(raw, (rows) =>
            rows.map((row) =>
              row["keyspace_name"] === "shop" ? { ...row, id: "", gc_grace_seconds: graceDays * 86_400 } : row,
            ),
          )
        : raw,
    ).findings.find(({ code }) => code === "cassandra/RepairOverdue")?.level;
  expect([overdue(10), overdue(90)]).toEqual(["degraded", "unknown"]);
});

describe("data centres of different sizes", () => {
  /** cs1 and cs2 share one replica of the data; cs3 holds another replica alone. */
  const twoCentres: ResponseModifier = (raw) =>
    raw.replace('"dc1", "rack": "rack3"', '"dc2", "rack": "rack3"').replace('"dc1": "3"', '"dc1": "1", "dc2": "1"');
  const { balances, consistency } = assessAltered("cassandra", "healthy", twoCentres);

  it("are not compared with each other for balance", () => {
    // cs1 owns two thirds of its data centre instead of one half. cs3 owning all rows of its data centre is not skew.
    expect(balances[0]).toMatchObject({ verdict: "skewed", skew: { value: expect.closeTo(4 / 3, 2) as number } });
  });

  it("each get their own preview, in which a data centre's only node is replaced instead of removed", () => {
    const previews = consistency.maps[0]?.whatIf.map(({ change: { code, facts }, slotCount }) => [
      code.replace(/^.*\.|-with$/g, ""),
      facts["member"] ?? facts["keyspace"],
      facts["ranges"],
      Math.round(slotCount / 100),
    ]);
    expect(previews).toEqual(
      expect.arrayContaining([
        ["joins", "shop (dc1)", 11, 33],
        ["joins", "shop (dc2)", 16, 50],
        ["leaves", "cs2", 8, 33],
        ["replaced", "cs3", 24, 100],
      ]),
    );
  });
});

it("does not report a node as removed if it is known only by host name while its peers list addresses", () => {
  const members = replayCase(engine, "node-killed").map(({ memberConfig, ...rest }) => ({
    ...rest,
    memberConfig: { ...memberConfig, settings: { ...memberConfig.settings, address: `${memberConfig.member}:7000` } },
  }));
  const snapshot = buildCassandraSnapshot(members);
  expect(snapshot.nodes.filter((node) => isRemovedFromRing(snapshot, node))).toEqual([]);
});

it("reads the shared repair history from three nodes per data centre", () => {
  const [, , third] = replayCase(engine, "healthy");
  const { memberConfig, readings } = third!;
  const isAskedAfter = (count: number, dataCentre: string, connections: number): unknown => {
    const { peers, outbound } = readings;
    if (peers.kind !== "value" || outbound.kind !== "value") throw new Error("they are recorded");
    const addresses = Array.from({ length: count }, (_, at) => `198.18.0.10${at}:7000`);
    return createCassandraProbes(memberConfig).repairHistory.isNeeded?.({
      ...readings,
      peers: { ...peers, value: addresses.map((address) => ({ ...peers.value[0], address, dataCentre })) },
      outbound: { ...outbound, value: addresses.map((address) => ({ address, connections })) },
    });
  };
  expect([isAskedAfter(2, "dc1", 1), isAskedAfter(3, "dc1", 1)]).toEqual([true, false]);
  expect([isAskedAfter(3, "dc2", 1), isAskedAfter(3, "dc1", 0)]).toEqual([true, true]);
});

it("rejects a host ID that nodetool would read as a command, and a token outside every partitioner's range", () => {
  let local = "";
  replayCase(engine, "healthy", (raw, probe) => (probe === "local" ? (local = raw) : raw));
  expect(() => parseSystemLocal(local.replace(/("host_id": ")[^"]+/, "$1force"))).toThrow(ParseError);
  expect(() => parseSystemLocal(local.replace(/("tokens": \[")[^"]+/, `$1${"9".repeat(400)}`))).toThrow(ParseError);
});
