import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { condenseSlowLog } from "../../../../main/engines/redis/server/activity/slow-log";
import { reduceKeyName } from "../../../../main/remote/probe/shapes/key-pattern";
import {
  condenseStatements,
  maxShapeLength,
  reduceStatement,
} from "../../../../main/remote/probe/shapes/statement-shape";
import { chooseLength } from "../../../../tools/setup/property-runs";

const runs = { numRuns: chooseLength({ short: 150, long: 5_000 }) };
/** Values are made of characters that occur nowhere else, so that even one of them shows. */
const leak = /[zZ7密]/;
const pieces = [
  "z",
  " z ",
  "7",
  "密",
  "'",
  '"',
  "`",
  "\\",
  "$$",
  "$a$",
  "--",
  "#",
  "/*",
  "*/",
  "\n",
  "\r",
  ";",
  " and ",
  ", ",
  ")",
];
const content = fc.array(fc.constantFrom(...pieces), { maxLength: 8 }).map((parts) => parts.join(""));
const doubled = (quote: string) => content.map((text) => quote + text.replaceAll(quote, quote + quote) + quote);
const escaped = (quote: string) => content.map((text) => quote + text.replace(/['"\\]/g, "\\$&") + quote);
const common = [
  doubled("'"),
  escaped("'"),
  fc.constantFrom("77", "-7.7e-7", ".7", "0x7f", "x'77'", "7_777", "N'z'"),
  content.map((text) => `7 /* ${text.replaceAll("*", "")} */`),
  content.map((text) => `7 -- ${text.replace(/[\r\n]/g, "")}\n`),
];
const literals = {
  postgresql: fc.oneof(
    ...common,
    escaped("'").map((one) => `E${one}`),
    content.map((text) => `$b$${text}$b$`),
    fc.constant("7 /* z /* z */ z */"),
  ),
  mysql: fc.oneof(
    ...common,
    doubled('"'),
    escaped('"'),
    doubled("'").map((one) => `/*!50000 ${one} */`),
    content.map((text) => `7 #${text.replaceAll("\n", "")}\n`),
  ),
};
const templates = fc.constantFrom(
  "select a from t where b = % and c in (%, %)",
  "insert into t values (%, %), (f(%))",
  "begin; update t set a=%,b=% where c like %; commit",
  "create user z identified by %",
  "set app.tenant = z; call p(%, %); notify z, %",
);

describe.each(["postgresql", "mysql"] as const)("the shape of a statement of %s", (dialect) => {
  const literal = literals[dialect];
  const statement = fc
    .tuple(templates, literal, literal, literal)
    .map(([text, ...values]) => text.replaceAll("%", () => values.pop()));

  it("has no part of a value, wherever the text is cut off", async () => {
    const check = (text) => {
      const shapes = Array.from(text, (_, at) => reduceStatement(text.slice(0, at + 1), dialect));
      expect(shapes.join("\n")).not.toMatch(leak);
    };
    await fc.assert(fc.property(statement, check), runs);
  });

  it("is bounded and printable for any text", async () => {
    const parts = fc.array(fc.oneof(content, statement, fc.string({ unit: "binary" })), { maxLength: 30 });
    const check = (texts) => {
      const shape = reduceStatement(`select ${texts.join("")}`, dialect);
      expect(shape.length).toBeLessThanOrEqual(maxShapeLength);
      expect(shape).not.toMatch(/['"\p{Cc}\p{Cf}]/u);
    };
    await fc.assert(fc.property(parts, check), runs);
  });

  it("is the same for any number of rows, and for a list that is cut off", async () => {
    const check = (rows, cut) => {
      const more = rows.map(([id, isSet]) => `, (${id}, ${isSet ? "'a b'" : 0})`).join("");
      expect(reduceStatement(`insert into t values (1, null)${more.slice(0, cut)}`, dialect)).toBe(
        "INSERT INTO t VALUES (?)",
      );
    };
    await fc.assert(fc.property(fc.array(fc.tuple(fc.nat(), fc.boolean())), fc.nat(100), check), runs);
  });

  it.each([
    [
      "select count(*) from s.t where a=-1 and b is not null and c = true",
      "SELECT count(*) FROM s.t WHERE a = ? AND b IS NOT NULL AND c = ?",
    ],
    ["update 订单 set n = n - 1 where id = $1", "UPDATE 订单 SET n = n - ? WHERE id = ?"],
    ["create unique index i on s.t (a) where b = 'z'", "CREATE UNIQUE INDEX i ON s.t"],
    ["alter role z password 'z'", "ALTER ROLE"],
    ["select 'O'Brien z'", "SELECT ? …"],
    ["select 'the boys' z'", "SELECT ? …"],
    ["select ‘z z’", "SELECT …"],
    ['select "z@example.org"', "SELECT ?"],
    ["z z", "?"],
    [`select ${"a_column, ".repeat(60)}b from t`, "SELECT … FROM t"],
  ])("of %s", (text, shape) => expect(reduceStatement(text, dialect)).toBe(shape));

  it("replaces the text in a response, and quotes nothing of a malformed one", () => {
    const condense = condenseStatements(dialect, "text");
    expect(condense('[{"id":"1","text":"select 7"},{"text":null}]')).toBe(
      '[{"id":"1","text":"SELECT ?"},{"text":null}]',
    );
    expect(() => condense('[{"text":z}]')).toThrow(/^a list of statements: ""$/);
  });
});

describe("the pattern of a key", () => {
  it.each([
    ["session:9f2c:cart", "session:*"],
    ["rate_limit:ann", "rate_*"],
    ["{queue:mail}:1", "{queue:*"],
    ...["ann", "ann_smith", "ann@example.org:cart", "4711:cart", "deadbeef:1", "xKfTqb:1", ""].map((key) => [key, "*"]),
  ])("of %s is %s", (key, pattern) => expect(reduceKeyName(key)).toBe(pattern));

  it("does not depend on what follows the first word", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "binary" }), (rest) => reduceKeyName(`user:${rest}`) === "user:*"),
      runs,
    );
  });
});

it.each([
  [["hset", "cart:z", "z", "z"], true, "hset cart:*"],
  [["hset", "cart:z", "z", "z"], false, "hset"],
  [["echo", "z:z"], true, "echo"],
])("keeps no argument of %j in Redis's slow log (shapes: %s)", (words, readsShapes, kept) => {
  const condensed = condenseSlowLog(JSON.stringify([[1, 2, 3, words, "10.0.0.1:5", "z"]]), readsShapes);
  expect(JSON.parse(condensed)).toEqual([[1, 2, 3, [kept], "10.0.0.1:5"]]);
});
