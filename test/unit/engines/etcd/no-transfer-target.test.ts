import { expect, it } from "vitest";
import { etcd } from "../../../../main/engines/etcd";
import { restartMember } from "../../../../main/engines/etcd/recovery/restart";
import { rollingRestart } from "../../../../main/engines/etcd/recovery/rolling-restart";
import { findEtcdLeader } from "../../../../main/engines/etcd/snapshot";
import { replayCase } from "../../../../tools/record/case";

const engine = etcd.open((opened) => opened);

const healthy = engine.reading.snapshot(replayCase(engine, "healthy"));
const leader = findEtcdLeader(healthy).member;
/** No follower's peer connections are known, so none is known to be able to win an election. */
const withoutTarget = engine.reading.snapshot(
  replayCase(engine, "healthy", (raw, probe, member) =>
    probe === "metrics" && member !== leader ? raw.replace(/^etcd_network_active_peers.*\n/gm, "") : raw,
  ),
);
const listCodes = (messages) => messages.map(({ code }) => code);

it("warns if the leader is restarted without a transfer of leadership", () => {
  expect(listCodes(restartMember.plan(healthy, leader).warnings)).toEqual(["etcd/warning.clients-move"]);
  expect(listCodes(restartMember.plan(withoutTarget, leader).warnings)).toContain("etcd/warning.leader-not-moved");
});

it("gives the reason why a rolling restart cannot be planned", () => {
  expect(rollingRestart.blockers(healthy)).toEqual([]);
  expect(listCodes(rollingRestart.blockers(withoutTarget))).toEqual(["etcd/no-transfer-target"]);
});
