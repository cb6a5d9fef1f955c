import { expect, it } from "vitest";
import { createMessage } from "../../../contract/i18n/message";
import { engines } from "../../../main/engine/registry";
import type { Reading } from "../../../main/probe/probe";
import { replayCase } from "../../../tools/record/case";

/** Returns the targets offered for an action when one probe of a member fails, or all its probes if none is named. */
function offeredWithout(engineId: string, name: string, action: string, member = "", probe = ""): readonly string[] {
  const engine = engines.find(({ id }) => id === engineId);
  if (engine === undefined) throw new Error(`there is no engine ${engineId}`);
  return engine.open((opened) => {
    const members = replayCase(opened, name).map((one) => {
      if (one.memberConfig.member !== member) return one;
      const reason = createMessage("ssh/deadline", { node: one.memberConfig.node, deadlineMs: 5_000 });
      const readings = Object.entries<Reading<unknown>>(one.readings).map(([name, reading]) => [
        name,
        probe === "" || name === probe ? { kind: "failed", reason, evidence: reading.evidence } : reading,
      ]);
      const reachability = probe === "" ? { state: "unreachable", reason, since: 0 } : one.reachability;
      return { ...one, reachability, readings: Object.fromEntries(readings) as typeof one.readings } as typeof one;
    });
    const snapshot = opened.snapshot(members);
    const recovery = opened.recoveries.find((one) => one.action === `${engineId}/${action}`);
    if (recovery === undefined || recovery.objections(snapshot).length > 0) return [];
    return recovery.targets(snapshot).flatMap(({ target, objections }) => (objections.length > 0 ? [] : [target]));
  });
}

it.each([
  // The unread node may hold the last replica of the slots that would be abandoned.
  ["redis-cluster", "master-killed", "r5", "nodes", "give-up-lost-slots", "r1"],
  ["redis-cluster", "master-killed", "r5", "", "give-up-lost-slots", "r1"],
  // The unread node may be a master with slots, which must hand over its shard first.
  ["redis-cluster", "master-back", "r2", "nodes", "restart-node", "r2"],
  // The unread server may be the primary with the authoritative data, and the rewind would discard rows.
  ["postgresql", "two-primaries", "pg-1", "state", "rewind-to-primary", "pg-3"],
  ["postgresql", "two-primaries", "pg-2", "state", "rebuild-from-primary", "pg-3"],
  // The unread member's server may be accepting writes in addition to the leader, and would lose them.
  ["patroni", "split-view", "t2", "postmaster", "restart-patroni", "t2"],
] as const)(
  "%s, %s: a failed reading of %s (%j) does not cause %s to be offered for %s",
  (engine, name, member, probe, action, target) => {
    expect(offeredWithout(engine, name, action)).not.toContain(target);
    expect(offeredWithout(engine, name, action, member, probe)).not.toContain(target);
  },
);
