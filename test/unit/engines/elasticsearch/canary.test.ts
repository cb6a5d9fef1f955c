import { expect, it } from "vitest";
import { hashRouting } from "../../../../main/engines/elasticsearch/clients/canary/routing";

it("hashes a document's ID as Elasticsearch routes it", () => {
  const texts = ["hell", "hello", "hello w", "The quick brown fox jumps over the lazy dog"];
  expect(texts.map((text) => hashRouting(text) >>> 0)).toEqual([0x5a0cb7c3, 0xd7c31989, 0x22ab2984, 0xe07db09c]);
});
