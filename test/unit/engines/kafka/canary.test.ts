import { describe, expect, it } from "vitest";
import { chooseReplication } from "../../../../main/engines/kafka/clients/canary/plans";
import { createLeaderServer } from "../../../../main/engines/kafka/clients/canary/requests";
import type { KafkaCall, ServiceCall } from "../../../../main/remote/probe/probe";

/** A log that can be cut off and refilled at an exact offset, which a real election does not allow. */
function openPartition() {
  const state = { log: [] as string[], endError: 0, produceError: 0, requests: [] as string[] };
  const answer = ({ request, body }: KafkaCall) => {
    const text = JSON.stringify(body);
    state.requests.push(request);
    if (request === "ListOffsets")
      return { topics: [{ partitions: [{ errorCode: state.endError, offset: state.log.length }] }] };
    if (request === "Metadata")
      return { topics: [{ partitions: [{ errorCode: 0, partitionIndex: 0, isrNodes: [1] }] }] };
    if (request === "Fetch")
      return {
        responses: [
          { partitions: [{ errorCode: 0, records: state.log[Number(/"fetchOffset":(\d+)/.exec(text)?.[1])] }] },
        ],
      };
    const baseOffset = state.produceError === 0 ? state.log.push(/"records":"(.*?)"/.exec(text)?.[1] ?? "") - 1 : -1;
    return { responses: [{ partitionResponses: [{ errorCode: state.produceError, baseOffset }] }] };
  };
  const send = (call: ServiceCall) => Promise.resolve(JSON.stringify(answer(call as KafkaCall)));
  const target = { kind: "tcp", host: "k1", port: 9092 } as const;
  const server = createLeaderServer(
    { member: "k1", node: "k1", address: "k1:9092", countsRequests: false, getLogin: () => ({ target }) },
    { index: 0, least: 2, isMissing: false, memory: { written: [], sentCount: 0, lacksReplicas: false } },
  );
  return { state, read: () => server.read(send, 1), write: (token: string) => server.write(send, 1, token) };
}

describe("Kafka's canary", () => {
  it("sees a loss although other records have taken the lost offsets", async () => {
    const { state, read, write } = openPartition();
    for (const token of ["a-1", "a-2", "a-3", "a-4", "a-5"]) await write(token);
    expect(await read()).toEqual({ token: "a-5", acceptsWrites: true });
    const [first = "", second = ""] = state.log;
    state.log = [first, second, first, first, first, first];
    expect((await read()).token).toBe("a-2");
    await write("a-6");
    state.log.pop();
    expect((await read()).token).toBe("a-2");
  });

  it("takes no reading from a follower, or from a leader whose high watermark is behind", async () => {
    const { state, read } = openPartition();
    state.endError = 6;
    expect((await read()).acceptsWrites).toBe(false);
    state.endError = 78;
    await expect(read()).rejects.toMatchObject({ sentence: { facts: { problem: "OFFSET_NOT_AVAILABLE" } } });
  });

  it("sends one write only while replicas are missing", async () => {
    const { state, write } = openPartition();
    state.produceError = 19;
    for (const token of ["a-1", "a-2"]) await expect(write(token)).rejects.toThrow("access/canary.refused");
    expect(state.requests).toEqual(["Produce", "Metadata"]);
  });

  it("needs no more brokers than other topics, and keeps a replica to spare", () => {
    const choose = (...kinds: [number, number][]) =>
      chooseReplication(
        kinds.map(([length, least]) => ({ topic: "orders", replicas: Array.from({ length }, (_, id) => id), least })),
        5,
      );
    expect(choose()).toEqual({ replicaCount: 3, least: 2 });
    expect(choose([1, 1], [1, 1], [3, 1])).toEqual({ replicaCount: 3, least: 1 });
    expect(choose([2, 2])).toEqual({ replicaCount: 2, least: 1 });
    expect(choose([1, 1])).toEqual({ replicaCount: 1, least: 1 });
  });
});
