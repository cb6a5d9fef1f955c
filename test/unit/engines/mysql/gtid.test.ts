import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  abbreviateGtids,
  compareGtids,
  countMissingTransactions,
  countTransactions,
  filterGtidsByServer,
  normalizeGtids,
  subtractGtids,
  toGtidPosition,
  uniteGtids,
} from "../../../../main/engines/mysql/model/gtid";
import { ParseError } from "../../../../main/remote/probe/probe";

const a = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
const b = "8a94f357-aab4-11df-86ab-c80aa9429562";

describe("MySQL sets", () => {
  it("have one spelling, whatever the order, case and line breaks", () => {
    expect(normalizeGtids(`${b}:7,\n${a.toUpperCase()}:4-5:1-3:9`)).toBe(`${a}:1-5:9,${b}:7`);
  });

  it("count tagged transactions separately", () => {
    const tagged = `${a}:1-5:batch:1-3:etl_2:1`;
    expect(countTransactions(tagged)).toBe(9n);
    expect(subtractGtids(tagged, `${a}:1-9:etl_2:1`)).toBe(`${a}:batch:1-3`);
    expect(filterGtidsByServer(`${tagged},${b}:1`, (server) => server !== a)).toBe(`${b}:1`);
  });

  it("keep numbers exact beyond 2^53", () => {
    expect(subtractGtids(`${a}:1-9223372036854775806`, `${a}:1-9223372036854775805`)).toBe(`${a}:9223372036854775806`);
  });

  it("subtract, unite and compare like sets of numbers", async () => {
    const numbers = fc.uniqueArray(fc.integer({ min: 1, max: 24 }), { maxLength: 20 });
    const format = (set: number[]) => normalizeGtids(set.map((one) => `${a}:${one}`).join());
    await fc.assert(
      fc.property(numbers, numbers, (one, other) => {
        const onlyOne = one.filter((number) => !other.includes(number));
        const isAhead = onlyOne.length > 0;
        const isBehind = other.some((number) => !one.includes(number));
        expect(subtractGtids(format(one), format(other))).toBe(format(onlyOne));
        expect(countMissingTransactions(format(other), format(one))).toBe(BigInt(onlyOne.length));
        expect(countTransactions(uniteGtids(format(one), format(other)))).toBe(BigInt(other.length + onlyOne.length));
        expect(compareGtids(format(one), format(other))).toBe(
          isAhead ? (isBehind ? "diverged" : "ahead") : isBehind ? "behind" : "equal",
        );
      }),
    );
  });
});

describe("MariaDB lists", () => {
  it("measure lag by domain, across a change of primary", () => {
    expect(countMissingTransactions("0-1-90,1-1-5", "0-2-100,1-1-5,2-2-3")).toBe(13n);
    expect(countMissingTransactions("0-1-18446744073709551614", "0-1-18446744073709551615")).toBe(1n);
    expect(toGtidPosition("0-1-90,0-2-100,1-1-5")).toBe("0-2-100,1-1-5");
  });

  it("show a former primary's unsent transaction although the new primary has a higher number", () => {
    expect(subtractGtids("0-1-91", "0-1-90,0-2-100")).toBe("0-1-91");
    expect(subtractGtids("0-1-90", "0-1-90,0-2-100")).toBe("");
  });

  it("do not take equal numbers from different servers for the same transaction", () => {
    expect(compareGtids("0-1-91", "0-2-91")).toBe("diverged");
  });
});

it.each(["0-1", "x", a, `${a}:`, `${a}:5-3`, `${a}:tag`, `${a}:1'; DROP TABLE t`])("rejects %s", (text) => {
  expect(() => normalizeGtids(text)).toThrow(ParseError);
});

it("shortens a long set between two ranges", () => {
  const gaps = `${a}:${Array.from({ length: 500 }, (_, at) => 100_000 + 2 * at).join(":")}`;
  expect(abbreviateGtids(gaps)).toMatch(/^.{150,200}:\d{6}…$/);
});
