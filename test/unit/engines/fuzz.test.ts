import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hostMonitoringEngine } from "../../../main/engines/registry";
import { engines } from "../../../tools/setup/all-engines";
import { buildMemberConfig } from "../../../main/fleet/inventory/gather";
import type { RedisReply } from "../../../main/remote/probe/parse/redis-reply";
import { getStoredProbeName, ValueUnavailableError, ParseError } from "../../../main/remote/probe/probe";
import { createRespParser } from "../../../main/remote/probe/wire/redis-reply-reader";
import { listCaseNames, readCase, readResponse } from "../../../tools/record/case";
import { chooseLength } from "../../../tools/setup/property-runs";

/** Values that a broken, unrelated or malicious service might return in place of the expected ones. */
const unusual = fc.constantFrom(
  "",
  "\0",
  "-1",
  "1e999",
  "99999999999999999999999",
  "NaN",
  "null",
  "{}",
  "[]",
  '"',
  "\\",
  "\n\n",
  "\u202e",
  "__proto__",
  "constructor",
  "[".repeat(20_000),
  " ".repeat(100_000),
  "a:".repeat(50_000),
);

interface Change {
  readonly at: number;
  readonly length: number;
  readonly put: string;
}
const changes = fc.array(
  fc.record({
    at: fc.double({ min: 0, max: 1, noNaN: true }),
    length: fc.oneof(fc.integer({ min: 0, max: 12 }), fc.integer({ min: 0, max: 5_000 })),
    put: fc.oneof(unusual, fc.string()),
  }),
  { minLength: 1, maxLength: 3 },
);

function changed(text: string, by: readonly Change[]): string {
  return by.reduce((now, { at, length, put }) => {
    const from = Math.floor(at * now.length);
    return now.slice(0, from) + put + now.slice(from + length);
  }, text);
}

describe.each([hostMonitoringEngine, ...engines].map((engine) => ({ id: engine.id, engine })))(
  "$id",
  ({ id, engine }) => {
    it("parses any mutated recording to a value, a failure reason or a ParseError", async () => {
      // Uses one recording per probe, from the first case that has the probe.
      const recorded = new Map<string, { readonly raw: string; readonly parse: (text: string) => unknown }>();
      for (const name of listCaseNames(id))
        for (const { member, probes } of readCase(id, name).members)
          engine.open((opened) => {
            for (const [probe, { parse }] of Object.entries(opened.reading.probes(buildMemberConfig(opened, member))))
              if (
                !recorded.has(probe) &&
                probes[getStoredProbeName(probe)] !== undefined &&
                probes[getStoredProbeName(probe)].reason === undefined
              )
                recorded.set(probe, {
                  raw: readResponse(id, name, member.member, probe),
                  parse,
                });
          });
      expect(recorded.size).toBeGreaterThan(0);
      for (const [probe, { raw, parse }] of recorded)
        await fc.assert(
          fc.property(changes, (by) => {
            try {
              parse(changed(raw, by));
            } catch (error) {
              if (!(error instanceof ParseError) && !(error instanceof ValueUnavailableError))
                throw new Error(`${probe}: a fault of its own`, { cause: error });
            }
          }),
          { numRuns: chooseLength({ short: 20, long: 60 }) },
        );
    });
  },
);

describe("the Redis reply reader", () => {
  const text = fc.string({ unit: "grapheme", maxLength: 30 });
  const reply: fc.Arbitrary<RedisReply> = fc.letrec<{ reply: RedisReply }>((tie) => ({
    reply: fc.oneof(
      { maxDepth: 4 },
      text,
      fc.integer(),
      fc.constant(null),
      fc.record({ error: fc.constantFrom("ERR no", "NOPERM") }, { noNullPrototype: true }),
      fc.array(tie("reply"), { maxLength: 4 }),
    ),
  })).reply;
  const encode = (one: RedisReply): string => {
    if (one === null) return "$-1\r\n";
    if (typeof one === "number") return `:${one}\r\n`;
    if (typeof one === "string") return `$${Buffer.byteLength(one)}\r\n${one}\r\n`;
    return "error" in one ? `-${one.error}\r\n` : `*${one.length}\r\n${one.map(encode).join("")}`;
  };
  const inPieces = (bytes: Buffer, cuts: readonly number[]): readonly Buffer[] => {
    const places = [0, ...cuts.map((cut) => Math.floor(cut * bytes.length)).sort((a, b) => a - b), bytes.length];
    return places.slice(1).map((end, at) => bytes.subarray(places[at], end));
  };
  const cuts = fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 8 });

  it("returns each reply complete, regardless of where the stream is split", async () => {
    await fc.assert(
      fc.property(fc.array(reply, { maxLength: 4 }), cuts, (replies, at) => {
        const read: RedisReply[] = [];
        const take = createRespParser((one) => read.push(one));
        for (const piece of inPieces(Buffer.from(replies.map(encode).join("")), at)) take(piece);
        expect(read).toEqual(replies);
      }),
      { numRuns: chooseLength({ short: 100, long: 300 }) },
    );
  });

  it("never buffers more data than it received", async () => {
    await fc.assert(
      fc.property(reply, changes, cuts, (one, by, at) => {
        const bytes = Buffer.from(changed(encode(one).repeat(20), by));
        let given = 0;
        const take = createRespParser((read) => (given += JSON.stringify(read).length));
        try {
          for (const piece of inPieces(bytes, at)) take(piece);
        } catch (error) {
          expect(String(error)).toMatch(/starts no reply|is no number|is no length|goes on|lists within lists/);
        }
        expect(given).toBeLessThanOrEqual(20 * bytes.length + 100);
      }),
      { numRuns: chooseLength({ short: 100, long: 300 }) },
    );
  });
});
