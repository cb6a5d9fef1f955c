import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { zookeeper } from "../../../../main/engines/zookeeper";
import { listOfferedActions } from "../../../support/altered";
import { editCase } from "../../../support/field-cases";

const closed = "closed myid\nclosed currentEpoch\nclosed acceptedEpoch\nserver.3=10.77.0.53:2888:3888;2181\n";
const openStopped = (disk) => editCase(zookeeper, "leader-killed").answer(/z3/, "disk", disk);

function listBlockers(snapshot) {
  const action = zookeeper.open(({ recovery }) =>
    recovery.actions.find((one) => one.action === "zookeeper/resync-server"),
  );
  const { blockers } = action.targets(snapshot).find(({ target }) => target === "z3");
  return blockers.map(({ code }) => code).filter((code) => code.includes("data"));
}

describe("a resync of a server whose data only its own account can read", () => {
  it("is offered before sudo has been tried", () => {
    const snapshot = openStopped(closed).snapshot();
    const ownerDisk = { kind: "not-there", reason: createMessage("probe/asked-seldom") };
    expect(listBlockers({ ...snapshot, servers: snapshot.servers.map((one) => ({ ...one, ownerDisk })) })).toEqual([]);
  });

  it("uses what that account has read", () => {
    const cluster = openStopped(closed).answer(/z3/, "ownerDisk", "myid 3\ncurrentEpoch 7\nacceptedEpoch 7\n");
    expect(listBlockers(cluster.snapshot())).toEqual([]);
    expect(cluster.plan("zookeeper/resync-server", "z3").warnings[0].facts.kept).toContain("epoch-7");
  });

  it("is refused if sudo fails", () => {
    expect(listBlockers(openStopped(closed).snapshot())).toEqual(["zookeeper/data-closed"]);
  });
});

it("does not call an empty data directory unreadable", () => {
  expect(listBlockers(openStopped("myid 3\n").snapshot())).toEqual(["zookeeper/no-data-to-move"]);
});

it("does not depend on an answer from a server that keeps dropping its connections", () => {
  const cluster = editCase(zookeeper, "healthy");
  const target = cluster.snapshot().servers.find(({ memberState }) => memberState.kind === "follower").member;
  cluster.fail(new RegExp(target), ["srvr", "mntr", "monitor", "conf"], "wire/connection-lost");
  expect(listOfferedActions(cluster.assess())).toContain(`zookeeper/resync-server ${target}`);
  const { assumptions } = cluster.plan("zookeeper/resync-server", target);
  expect(assumptions.map(({ facts }) => facts.member)).not.toContain(target);
});
