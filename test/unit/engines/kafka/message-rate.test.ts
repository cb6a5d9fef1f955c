import { expect, it } from "vitest";
import { countWrittenMessages } from "../../../../main/engines/kafka/reading/group-parsers";

it.each([
  ["an idle broker", { a: 5 }, { a: 5 }, 0],
  ["a new, empty topic", { a: 5 }, { a: 5, b: 0 }, 0],
  ["a new topic that has been written to", { a: 5 }, { a: 5, b: 900 }, null],
  ["a partition that has moved here, beside a busy one", { a: 5 }, { a: 8, b: 900 }, 3],
])("counts the messages written to %s", (_, before, now, count) => {
  expect(countWrittenMessages(new Map(Object.entries(before)), new Map(Object.entries(now)))).toBe(count);
});
