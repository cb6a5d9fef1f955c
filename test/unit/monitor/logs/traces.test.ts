import { Duplex } from "node:stream";
import { expect, it, onTestFinished, vi } from "vitest";
import { groupLogEntries } from "../../../../contract/logic/log-patterns";
import { findEngineById } from "../../../../main/engines/registry";
import { checkLogs } from "../../../../main/engines/shared/investigate/check-logs";
import { listNeededLinks } from "../../../../main/monitor/investigate/examine/links";
import { createServiceClient } from "../../../../main/remote/probe/wire/wire";
import { createInquiry, createServer, parseLog } from "../../../support/inquiry";
import "../../../../tools/setup/all-engines";

const zookeeper = findEngineById("zookeeper");
const closeQuorumPort = (learner) =>
  [
    "2026-11-24 11:59:55,945 - ERROR [LearnerHandler-/10.0.0.2:46670:LearnerHandler@719] - Unexpected exception in LearnerHandler:",
    "java.io.EOFException",
    "\tat org.apache.zookeeper.server.quorum.LearnerHandler.run(LearnerHandler.java:472)",
    `2026-11-24 11:59:55,953 - INFO  [LearnerHandler-/10.0.0.2:46670:LearnerHandler@1159] - Synchronously closing socket to learner ${learner}.`,
  ].join("\n");

it("tells a test of the quorum port from a follower that has gone", () => {
  const classify = (learner) => groupLogEntries(parseLog(zookeeper, "z1", closeQuorumPort(learner)))[0].kind;
  expect([classify(0), classify(2)]).toEqual(["monitoring", "error"]);
});

it("never quotes a test as the last error", async () => {
  const world = { servers: [createServer("z1")], logs: { z1: closeQuorumPort(0) } };
  const result = await checkLogs()(createInquiry(zookeeper, { subject: { kind: "member", member: "z1" } }, world));
  expect(result).toMatchObject({ lastErrors: [], ruledOut: [{ code: "investigate/log-has-no-error" }] });
});

it("examines no link that is known to work", () => {
  const target = { kind: "tcp", host: "a", port: 2888 };
  const engine = {
    model: {
      peerLinks: () => [
        { from: "b", to: "a", target, isWorking: true },
        { from: "c", to: "a", target },
      ],
    },
  };
  const members = ["a", "b", "c"].map((member) => ({ member, node: member }));
  expect(listNeededLinks(engine, { members }, null)).toMatchObject([{ from: "c" }]);
});

it("sends no TLS handshake to a ZooKeeper that is only slow", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => vi.useRealTimers());
  const requests = [];
  const connect = () =>
    new Duplex({
      read: () => undefined,
      write(request, _encoding, done) {
        requests.push(String(request));
        setTimeout(() => (this.push("Mode: leader\n"), this.push(null)), 1_500);
        done();
      },
    });
  const call = { kind: "words", service: "ZooKeeper", target: { kind: "tcp", host: "a", port: 2181 }, word: "mntr" };
  const response = createServiceClient({}, {}).call({ node: "a", dial: () => Promise.resolve(connect()) }, call, 5_000);
  await vi.advanceTimersByTimeAsync(4_000);
  expect([await response, requests]).toEqual(["Mode: leader\n", ["mntr", "srvr\n"]]);
});
