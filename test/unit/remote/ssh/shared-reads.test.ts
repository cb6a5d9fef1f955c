import { expect, it } from "vitest";
import { shareReads } from "../../../../main/remote/ssh/shared-reads";

it("sends a command to a host once for each check, and keeps hosts, accounts and input apart", async () => {
  const sent = [];
  const pool = {
    node: (node) => ({ node, run: (command) => Promise.resolve({ stdout: String(sent.push([node, command])) }) }),
  };
  const run = async (answers, node, more = {}) =>
    (
      await shareReads(pool, answers)
        .node(node)
        .run({ argv: ["id"], ...more }, { deadlineMs: 1_000 })
    ).stdout;
  const check = new Map();

  expect(await Promise.all([run(check, "a"), run(check, "a"), run(check, "b")])).toEqual(["1", "1", "2"]);
  expect([await run(check, "a", { runAs: "root" }), await run(check, "a", { stdin: "x" })]).toEqual(["3", "4"]);
  expect(await run(new Map(), "a")).toBe("5");
});
