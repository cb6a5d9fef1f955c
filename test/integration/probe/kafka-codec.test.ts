import { describe, expect, it } from "vitest";
import { metadataResponseFields } from "../../../main/engines/kafka/reading/parsers";
import { decodeResponse, decodeResponseToJson } from "../../../main/remote/probe/wire/kafka/codec";
import { encodeMetadataResponse, metadataVersion } from "../../../tools/bench/kafka-frames";

const brokers = [
  { nodeId: 1, host: "k1", rack: "a" },
  { nodeId: 2, host: "k2", rack: "b" },
];
const topicOf = (name: string, leaderId: number) => ({
  name,
  partitions: [0, 1].map((partitionIndex) => ({
    errorCode: 0,
    partitionIndex,
    leaderId,
    replicaNodes: [1, 2],
    isrNodes: [leaderId],
  })),
});
const decodeTopics = (topics: Parameters<typeof encodeMetadataResponse>[1]): string =>
  decodeResponseToJson("Metadata", metadataVersion, encodeMetadataResponse(brokers, topics), metadataResponseFields);

describe("a partly decoded response", () => {
  it("produces the same text regardless of the broker's topic order", () => {
    const [orders, payments] = [topicOf("orders", 1), topicOf("payments", 2)];
    const text = decodeTopics([orders, payments]);
    expect(decodeTopics([payments, orders])).toBe(text);
    expect(JSON.parse(text)).toEqual({
      errorCode: 0,
      brokers: brokers.map((broker) => ({ ...broker, port: 9092 })),
      topics: [orders, payments],
    });
  });

  it("is decoded again if a single byte differs", () => {
    const before = decodeTopics([topicOf("orders", 1)]);
    expect(decodeTopics([topicOf("orders", 2)])).toBe(
      before.replaceAll(/"leaderId":1|"isrNodes":\[1\]/g, (one) => one.replace("1", "2")),
    );
  });

  it("has the same values as the fully decoded response", () => {
    const frame = encodeMetadataResponse(brokers, [topicOf("orders", 1)]);
    const whole = decodeResponse("Metadata", metadataVersion, frame);
    expect(whole).toMatchObject(decodeResponse("Metadata", metadataVersion, frame, metadataResponseFields));
    expect(whole["brokers"]).toMatchObject([{ port: 9092 }, { port: 9092 }]);
  });

  it("is rejected if it is truncated or declares more data than it contains", () => {
    const frame = encodeMetadataResponse(brokers, [topicOf("orders", 1)]);
    for (const length of [1, 20, frame.length - 1])
      expect(() =>
        decodeResponseToJson("Metadata", metadataVersion, frame.subarray(0, length), metadataResponseFields),
      ).toThrow();
    const claims = Buffer.from(frame);
    claims[5] = 120;
    expect(() => decodeResponseToJson("Metadata", metadataVersion, claims, metadataResponseFields)).toThrow(
      "a list of",
    );
  });
});
