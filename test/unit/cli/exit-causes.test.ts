import { expect, it } from "vitest";
import { createMessage } from "../../../contract/i18n/message";
import { catalogues } from "../../../main/catalogue";
import { addMessages, createOutput } from "../../../main/cli/output";
import { checkCommand, statusCommand } from "../../../main/cli/subcommands/status-commands";
import { kafka } from "../../../main/engine/kafka";
import { parseLogLines } from "../../../main/logs/explain-lines";
import { editCase } from "../../support/field-cases";

const zone = [{ fromMs: 0, offsetMs: 0, name: "UTC" }];
const portInUse = `[2026-12-17 09:14:02,118] ERROR Exiting Kafka due to fatal exception
Caused by: java.net.BindException: Address already in use \u001b[2J`;

const replyWithLog = (text: string, reason: unknown = null) => ({
  ok: true,
  value: {
    sources: [{ reason }],
    lines: kafka.open(({ logs }) =>
      parseLogLines(text, logs!, { member: "k1", node: "k1", kind: "file", clockOffsetMs: 0, zone }),
    ),
  },
});

/** Runs a command on a Kafka cluster whose `dead` servers have exited. */
async function run(command, args, { dead = /^k1$/, log = replyWithLog(portInUse), isJson = false } = {}) {
  const assessment = editCase(kafka, "healthy").kill(dead).assess();
  const row = { clusterId: "case", name: "events", engine: "kafka", level: assessment.level, nodes: [] };
  const summary = { ...row, memberCount: 6, tolerates: 0, worstFinding: null };
  const replies = {
    "fleet:read": [summary],
    "status:read": { isWatching: false, takenAt: assessment.takenAt, clusters: [{ summary, assessment }] },
    "recovery:runs": [],
  };
  const [lines, logsRead] = [[], []];
  const handle = (channel, input) => {
    if (channel !== "logs:read") return Promise.resolve({ ok: true, value: replies[channel] });
    logsRead.push(input.member);
    return Promise.resolve(log);
  };
  addMessages("en", catalogues.en);
  const output = createOutput({ out: (line) => lines.push(line) }, "en", { isJson, isPlain: true });
  const code = await command.run({ ...output, core: { handle }, directory: "" }, args, {});
  return { code, lines, logsRead };
}

it("status ends with the log line that says why a server stopped, and escapes its control characters", async () => {
  const { code, lines } = await run(statusCommand, ["events"]);
  expect(code).toBe(0);
  expect(lines.slice(-4)).toEqual([
    "",
    "Why k1 stopped:",
    expect.stringMatching(/^ {2}2026-12-17 09:14:02 UTC: Caused by: .*Address already in use \\u\{1b\}\[2J$/),
    expect.stringMatching(/^ {4}\S.*port/),
  ]);
});

it("status --json has the cause beside the clusters", async () => {
  const { lines } = await run(statusCommand, ["events"], { isJson: true });
  const line = { at: Date.parse("2026-12-17T09:14:02.118Z"), explanation: { code: "kafka/log.port-in-use" } };
  expect(lines.map((one) => JSON.parse(one))).toMatchObject([
    {
      clusters: [{ name: "events" }],
      exitCauses: [{ member: "k1", lines: [{ ...line, remedy: expect.any(String) }], problems: [] }],
    },
  ]);
});

it.each([
  ["has no error", replyWithLog("[2026-12-17 09:14:03,000] INFO shutting down"), /^ {2}The log ends without an error/],
  ["cannot be read", replyWithLog("", createMessage("logs/no-source", { member: "k1" })), /^ {2}(?!The log ends).*k1/],
  [
    "request fails",
    { ok: false, sentence: createMessage("cli/connection-lost") },
    /^ {2}(?!The log ends).*connection/i,
  ],
])("status says so, and exits with 0, if the log %s", async (_, log, text) => {
  const { code, lines } = await run(statusCommand, ["events"], { log });
  expect([code, ...lines.slice(-2)]).toEqual([0, "Why k1 stopped:", expect.stringMatching(text)]);
});

it("status reads three logs, and counts the others", async () => {
  const { lines, logsRead } = await run(statusCommand, ["events"], { dead: /^(k.|q1)$/ });
  expect(logsRead).toHaveLength(3);
  expect(lines.at(-1)).toMatch(/^The log of 1 more stopped server was not read/);
});

it("reads no log for check, for the status of all clusters, or while all servers run", async () => {
  const results = [
    await run(checkCommand, ["events"]),
    await run(statusCommand, []),
    await run(statusCommand, ["events"], { dead: /^$/ }),
  ];
  expect(results.flatMap(({ logsRead }) => logsRead)).toEqual([]);
  expect(results.flatMap(({ lines }) => lines).join("\n")).not.toContain("Why ");
});
