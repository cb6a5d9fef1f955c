import { expect, it } from "vitest";
import { callTool } from "../../../../main/app/cli/mcp/call-tool";
import { createPager } from "../../../../main/app/cli/mcp/pages";
import { tools } from "../../../../main/app/cli/mcp/tools";
import { openFixture } from "../../base/migrations/fixture";

it("pages one reading without losing a character, and reads again for the first page or after ten minutes", async () => {
  let [nowMs, readCount] = [0, 0];
  const lines = ["𠮷".repeat(9_000), ...Array.from({ length: 900 }, (_, at) => `line ${at}`)];
  const read = () => ((readCount += 1), Promise.resolve({ lines, isError: false }));
  const readPage = createPager(() => nowMs);
  const pages = [await readPage("logs", 1, read)];
  while (pages.length < pages[0].pageCount) pages.push(await readPage("logs", pages.length + 1, read));
  const texts = pages.map((page) => page.lines.join(""));
  expect([texts.join(""), readCount]).toEqual([lines.join(""), 1]);
  expect(texts.filter((text) => text.length > 8_000 || !text.isWellFormed())).toEqual([]);
  await readPage("logs", 1, read);
  nowMs += 600_001;
  await readPage("logs", 2, read);
  expect(readCount).toBe(3);
});

it("says what has no record, and refuses a tool what a viewer may not do", async () => {
  const output = { deps: { version: "1", defaultDirectory: openFixture(2).data }, language: "en" };
  const call = (tool, input) => callTool(output, { "ssh-config": "/dev/null" }, tool, input);
  expect(await call(tools.readiness, {})).toEqual({
    isError: true,
    lines: [expect.stringContaining("No check of orders")],
  });
  let reply;
  await call({
    run: async ({ core }) => (reply = await core.handle("read-only:set-cluster", { clusterId: "c", isOn: true })),
  });
  expect(reply.sentence.code).toBe("attach/not-allowed");
});
