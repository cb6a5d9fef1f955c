import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { quoteShellArgs } from "../../../main/remote/ssh/quote";

const count = Number(process.env.EVENKEEL_QUOTE_CASES ?? 5_000);

it(`passes ${count} arbitrary strings through a real sh byte for byte`, async () => {
  const hostile = ["", "-n", "it's", "$HOME", "`id`", "a\nb", "\\", "!", "'; touch x; #", "\u{1F600}", "\u0001", "* ?"];
  const words = [...hostile, ...(await fc.sample(fc.string({ unit: "binary" }), { numRuns: count }))].map((word) =>
    Buffer.from(word.replaceAll("\0", "")).toString("utf8"),
  );
  const script = words.map((word) => `printf '%s\\0' ${quoteShellArgs([word])}\n`).join("");
  const output = execFileSync("/bin/sh", ["-s"], { input: script, maxBuffer: 1 << 28 });
  expect(output.toString("utf8").split("\0").slice(0, -1)).toEqual(words);
});

it("rejects NUL and unpaired surrogates, which no argument can contain", () => {
  expect(() => quoteShellArgs(["a\0b"])).toThrow(RangeError);
  for (const half of ["\ud83d", "a\ude00b", "\ude00\ud83d"]) expect(() => quoteShellArgs([half])).toThrow(RangeError);
  expect(quoteShellArgs(["\ud83d\ude00"])).toBe("'\ud83d\ude00'");
});
