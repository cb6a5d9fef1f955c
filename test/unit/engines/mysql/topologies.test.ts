// Replication without GTIDs, pairs of masters, and the rules that other failover tools have too.
import { describe, expect, it } from "vitest";
import { interruptedReplayFile } from "../../../../main/engines/mysql/model/positions";
import { parseOnlyRoutes } from "../../../../main/engines/mysql/reading/maxscale";
import { checks } from "../../../../main/engines/mysql/recovery/conditions";
import type { UntypedValue } from "../../../support/field-cases";
import { connected, open, read, running, stopped, unreachable } from "./model-cluster";
import { rememberPrimary } from "../../../../main/engines/mysql/recovery/history";

const at = (offsetBytes: number, file = "bin.1") => ({ file, offsetBytes });
const byPosition = (id: number, position: object, { channel, gtids = "0-1-90", ...rest }: UntypedValue = {}) =>
  running(id, gtids, {
    source: 1,
    channel: { positioning: "file", retrieved: "", readPosition: position, appliedPosition: position, ...channel },
    ...rest,
  });
const replica = (id: number, options: object = {}) => running(id, "0-1-90", { source: 1, ...options });

describe("without GTIDs", () => {
  it.each([
    ["is level", true, byPosition(3, at(1_000))],
    ["is level and still applying", true, byPosition(3, at(1_000), { channel: { appliedPosition: at(4) } })],
    ["is behind", false, byPosition(3, at(900))],
    ["is delayed", false, byPosition(3, at(1_000), { channel: { appliedPosition: at(4), delaySeconds: 60 } })],
    ["has the same position on another source", false, byPosition(3, at(1_000), { source: 9 })],
  ])("a replica that %s is repointed without the old primary's log: %s", (_, isMoved, other) => {
    const plan = open([unreachable(1), byPosition(2, at(1_000)), other]).plan("failover-on-attestation", "db2");
    expect([plan.titles.includes("repoint db3"), plan.codes.includes("position-not-proven")]).toEqual([
      isMoved,
      !isMoved,
    ]);
  });

  it("the replica that has received most is promoted, although it has applied less", () => {
    const slow = byPosition(3, at(300, "bin.2"), { gtids: "0-1-70", channel: { appliedPosition: at(4) } });
    const cluster = open([stopped(1, "0-1-90"), byPosition(2, at(900), { gtids: "0-1-89" }), slow]);
    expect([cluster.targets("failover"), cluster.plan("failover", "db3").risk]).toEqual([
      ["db3", "db2 behind-by-position"],
      "R2",
    ]);
  });

  it.each([
    [at(977), "R2"],
    [at(800), "R3"],
    [at(4, interruptedReplayFile), "R3"],
  ])("a failover from %j that cannot salvage is %s", (position, risk) => {
    expect(open([stopped(1, "0-1-90"), byPosition(2, position)]).plan("failover", "db2").risk).toBe(risk);
  });

  it.each([0, 1])("a relay log that ends within a transaction is applied only if no worker is busy: %i", (count) => {
    const channel = {
      appliedPosition: at(900),
      applierState: "Slave has read all relay log; waiting for more updates",
    };
    const { snapshot } = open([byPosition(2, at(950), { channel, readings: { busyApplierCount: read(count) } })]);
    expect(checks.relayLogApplied(snapshot, { member: "db2" }) === null).toBe(count === 0);
  });

  it("a switchover does not leave a replica below a server that passes nothing on", () => {
    const primary = running(1, "0-1-90", { variables: { logsReplicaUpdates: false } });
    const paused = byPosition(3, at(4), { channel: { receiver: "stopped" } });
    expect(open([primary, byPosition(2, at(900), connected), paused]).targets("switchover")[0]).toBe(
      "db2 would-be-cut-off",
    );
  });

  it.each([
    ["0-1-80", "db3"],
    ["", "db3 needs-gtids.mariadb"],
  ])("a replica that was left behind with gtid_slave_pos = '%s' is offered as: %s", (gtids, expected) => {
    const cluster = open([stopped(1, "0-1-90"), running(2, "0-1-90,0-2-95"), byPosition(3, at(900), { gtids })]);
    expect(cluster.targets("point-at-primary")).toEqual([expected]);
  });
});

describe("a salvage", () => {
  /** Plans with this answer from the scan of bin.1, after which bin.2 is empty. */
  const planWith = (lines: string, target = replica(2)) =>
    open([stopped(1, "0-1-93"), target]).plan("failover", "db2", (node: string, probe: UntypedValue) => {
      try {
        return read(
          probe.parse(node === "db2" ? "found\n" : `file 1000 bin.1\n${lines}\nfile 300 bin.2\nnext 300\nend\n`),
        );
      } catch (error) {
        return { kind: "not-there", reason: (error as UntypedValue).sentence };
      }
    });

  it.each([
    ["is complete", "segment 400 1000 3 0-1-/91/93\nnext 1000", "R2"],
    ["ends within an event", "segment 400 800 2 0-1-/91/92\ntorn 0-1-93\nnext 900 150 1050", "R2"],
    ["is damaged", "segment 400 800 2 0-1-/91/92\ntorn 0-1-93\nnext 900 50 950", "R3"],
    ["begins too late", "segment 400 1000 2 0-1-/92/93\nnext 1000", "R3"],
    ["ends too early", "segment 400 1000 2 0-1-/91/92\nnext 1000", "R3"],
  ])("from a log that %s", (_, lines, risk) => {
    const plan = planWith(lines);
    expect([plan.risk, plan.titles.includes("replay db2")]).toEqual([risk, risk === "R2"]);
  });
});

describe("a pair of masters", () => {
  const master = (id: number, gtids: string, channel: object = {}, isReadOnly = false) =>
    running(id, gtids, {
      source: 3 - id,
      channel: { receiver: "running", ...channel },
      variables: { isReadOnly },
      readings: { sessions: read({ commitWaitCount: 0, acknowledgementWaitCount: 0, globalLockWaitCount: 0 }) },
    });

  it("switches over only to the idle side", () => {
    const members = [1, 2].map((id) => ({ ...master(id, "0-1-95"), previous: master(id, "0-1-90").readings }));
    expect(open(members).targets("switchover")).toEqual(["db2", "db1 already-active"]);
  });

  it.each([false, true])(
    "fences a replaced master that returns with its source, unless it is read-only: %s",
    (isReadOnly) => {
      const paired = rememberPrimary(open([master(1, "0-1-90"), master(2, "0-1-90", {}, true)]).snapshot);
      const promoted = running(2, "0-1-90,0-2-95");
      const replaced = rememberPrimary(open([unreachable(1), promoted], paired.value).snapshot);
      const { find, snapshot } = open([master(1, "0-1-91", {}, isReadOnly), promoted], replaced.value);
      expect(find("fence-primary").planDeferredFence?.(snapshot, "db1").steps).toHaveLength(isReadOnly ? 0 : 2);
    },
  );

  it("releases the old side's applier before stopping it, in a switchover to a third server", () => {
    const { sql, codes } = open([master(1, "0-1-90"), master(2, "0-1-90", {}, true), replica(3, connected)]).plan(
      "switchover",
      "db3",
    );
    expect(sql).toContain("rpl_semi_sync_master_enabled = OFF; STOP ALL SLAVES");
    expect(codes).toContain("warning.leaves-pair");
  });

  it("is held to the safety rules while both sides are writable", () => {
    const cluster = open([master(1, "0-1-90"), master(2, "0-1-90", { filters: ["Replicate_Do_DB=a"] })]);
    expect(cluster.plan("switchover", "db2").risk).toBe("R3");
  });

  it.each([
    ["0-1-90", "R1"],
    ["0-1-90,0-2-91", "R3"],
  ])("repairs the way back from a standby at %s as %s", (gtids, risk) => {
    const cluster = open([master(1, "0-1-90", { receiver: "stopped" }), master(2, gtids, {}, true)]);
    expect([cluster.targets("start-replication"), cluster.plan("start-replication", "db1").risk]).toEqual([
      ["db1"],
      risk,
    ]);
  });
});

it("never promotes a server with neverPromote", () => {
  const excluded = replica(2);
  Object.assign(excluded.memberConfig.settings, { neverPromote: true });
  expect(open([stopped(1, "0-1-90"), excluded, replica(3)]).targets("failover")).toEqual([
    "db3",
    "db2 candidate.never-promoted",
  ]);
});

it("prefers the candidate whose log format the others can follow", () => {
  const replicas = ["ROW", "STATEMENT"].map((binlogFormat, index) =>
    replica(index + 2, { variables: { binlogFormat } }),
  );
  const cluster = open([stopped(1, "0-1-90"), ...replicas]);
  expect(cluster.targets("failover")).toEqual(["db3", "db2"]);
  expect(cluster.plan("failover", "db2").codes).toContain("warning.logs-statements");
});

it("points the replica of a dead intermediate source at the primary", () => {
  const cluster = open([
    running(1, "0-1-95"),
    stopped(2, "0-1-90", { hasSourceFile: true }),
    replica(3, { source: 2 }),
  ]);
  expect(cluster.targets("point-at-primary")).toEqual(["db3"]);
});

it("does not rejoin a former primary that would skip its own lost transactions", () => {
  const cluster = open([running(1, "0-1-88", { variables: { isReadOnly: true } }), running(2, "0-1-90,0-2-95")]);
  expect(cluster.targets("rejoin-as-replica")).toEqual(["db1 lost-own-transactions"]);
});

describe("MaxScale", () => {
  it.each([
    ["", true],
    ["auto_failover = false\nwrite_test_fail_action=log", true],
    ["auto_failover=safe", false],
    ["auto_rejoin=$REJOIN", false],
    ["auto_failover=true\n[Monitor]\nmodule=mariadbmon", true],
    ["auto_failover=true\n[Other]\nmodule=mariadbmon", false],
  ])("with %j only routes: %s", (lines, expected) => {
    expect(parseOnlyRoutes(`process\n[Monitor]\nmodule=mariadbmon\n${lines}\nend\n`)).toBe(expected);
  });

  it.each([
    ["R2", { maxscaleOnlyRoutes: read(true) }],
    ["R3", { maxscaleOnlyRoutes: read(true), maxscaleOnlyRoutesAsRoot: read(false) }],
    ["R3", {}],
  ])("leaves a failover at %s (%#)", (risk, readings) => {
    const target = replica(2, { readings: { managers: read(["maxscale"]), ...readings } });
    expect(open([stopped(1, "0-1-90"), target]).plan("failover", "db2").risk).toBe(risk);
  });
});
