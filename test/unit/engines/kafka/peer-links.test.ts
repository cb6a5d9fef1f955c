import { expect, it } from "vitest";
import { replayCase } from "../../../../tools/record/case";
import { openEngine } from "../redis/support";

it("the remaining Kafka server tests the hosts of the lost controllers, once no quorum is seen", () => {
  const engine = openEngine("kafka");
  const healthy = engine.reading.snapshot(replayCase(engine, "healthy-combined"));
  const servers = healthy.servers.map((one) =>
    one.node === "m3" ? one : { ...one, reachability: { state: "unreachable" } },
  );
  expect(engine.model.peerLinks({ ...healthy, servers })).toEqual([]);
  expect(engine.model.peerLinks({ ...healthy, servers, quorum: null })).toMatchObject([
    { from: "m3", to: "m1", target: { port: 9093 } },
    { from: "m3", to: "m2", target: { port: 9093 } },
  ]);
});
