import { expect } from "vitest";
import { followAccess } from "../../../../main/recovery/client-check/access";
import { followPorts } from "../../../../main/recovery/client-check/connect/follow";

/** Opens the check of ports and logins, as a new process would. `stored` outlasts it, and `dial` stands for the network. */
export function openAccess({ nodes, dial, nowMs, isWatching = true, stored = { records: {} }, readLog }) {
  const ports = followPorts({
    connect: (from, target, port = 22) => Promise.resolve(dial(from, port, target.node)),
    isWatching,
    nodes,
    isReady: () => true,
    nowMs,
    load: () => stored.records,
    save: (records) => (stored.records = records),
    failed: (error) => expect.unreachable(String(error)),
  });
  const follow = followAccess({ ports, isWatching, readLog });
  async function poll(given) {
    const usual = { links: [], servers: [], leaders: [], startTimesMs: new Map(), hasNewFinding: false };
    const findings = await follow({ ...usual, isReplicationBroken: false, nowMs: nowMs(), ...given });
    await new Promise((resolve) => setImmediate(resolve));
    return findings;
  }
  return { poll, ports };
}

export function rateServer(member, atMs, rate, { access, accounts } = {}) {
  const counters = { kind: "value", evidence: { id: member, takenAt: atMs } };
  const sessions = accounts && { kind: "value", value: { accounts } };
  return { server: { member, access, counters, sessions }, requestsPerSecond: rate };
}
