import { expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { catalogues } from "../../../../main/catalogue";
import { joinFindingTexts } from "../../../../main/app/cli/finding-text";
import { addMessages, createOutput } from "../../../../main/app/cli/output";
import { checkCommand, statusCommand } from "../../../../main/app/cli/subcommands/status-commands";
import { kafka } from "../../../../main/engines/kafka";
import { createInvestigator } from "../../../../main/monitor/investigate/investigator";
import { editCase } from "../../../support/field-cases";
import { diagnoseCase, parseLog } from "../../../support/inquiry";

const portInUse = `[2026-12-17 09:14:02,118] ERROR Exiting Kafka due to fatal exception
Caused by: java.net.BindException: Address already in use \u001b[2J`;

/** Runs a command on a Kafka cluster whose `dead` servers have exited. */
async function run(command, args, { dead = /^k1$/, log = portInUse, isJson = false, fails = false } = {}) {
  const edited = editCase(kafka, "healthy").kill(dead);
  const assessment = createInvestigator({ isWatching: false, hasChecks: () => true }).annotate(edited.assess());
  const row = { clusterId: "case", name: "events", engine: "kafka", level: assessment.level, nodes: [] };
  const summary = { ...row, memberCount: 6, tolerates: 0, worstFinding: null };
  const replies = {
    "fleet:read": () => [summary],
    "status:read": () => ({ isWatching: false, takenAt: assessment.takenAt, clusters: [{ summary, assessment }] }),
    "recovery:runs": () => [],
    "recovery:journal": () => ({ barred: null, problem: null }),
    "damage:read": () => [],
    "catalogue:read": () => ({}),
    "preflight:suggestions": () => assessment.recoveries,
    "logs:read": () => ({ sources: [{ reason: null }], lines: parseLog(kafka, "k1", log) }),
    "findings:investigate": () => diagnoseCase(kafka, assessment, { snapshot: edited.snapshot(), logs: { k1: log } }),
  };
  const [lines, errors, channels] = [[], [], []];
  const handle = async (channel) => {
    channels.push(channel);
    if (fails && channel === "findings:investigate")
      return { ok: false, sentence: createMessage("cli/connection-lost") };
    return { ok: true, value: await replies[channel]() };
  };
  addMessages("en", catalogues.en);
  const deps = { out: (line) => lines.push(line), err: (line) => errors.push(line) };
  const output = createOutput(deps, "en", { isJson, isPlain: true });
  const code = await command.run({ ...output, core: { handle }, directory: "" }, args, {});
  return { code, lines, errors, channels };
}

it("status gives the cause, its evidence and the repair below the finding, and escapes control characters", async () => {
  const { code, lines } = await run(statusCommand, ["events"]);
  expect(code).toBe(0);
  const causeAt = lines.findIndex((line) => line.startsWith("  Cause: "));
  expect(lines.slice(causeAt - 1, causeAt + 3)).toEqual([
    expect.stringMatching(/^\[degraded\] .*k1/),
    "  Cause: The server could not open a listener.",
    expect.stringMatching(/^ {4}k1, 2026-12-17 09:14:02 UTC: Caused by: .*Address already in use \\u\{1b\}\[2J$/),
    expect.stringMatching(/^ {2}Repair: .*port/),
  ]);
});

it("status --json has the diagnosis in the finding, and keeps the key exitCauses", async () => {
  const { lines } = await run(statusCommand, ["events"], { isJson: true });
  const line = { at: Date.parse("2026-12-17T09:14:02.118Z"), explanation: { code: "kafka/log.port-in-use" } };
  const [{ clusters, exitCauses }] = lines.map((one) => JSON.parse(one));
  expect(exitCauses).toMatchObject([{ member: "k1", lines: [{ ...line, remedy: expect.any(String) }], problems: [] }]);
  expect(clusters[0].findings.flatMap(({ diagnosis }) => diagnosis?.causes ?? [])).toMatchObject([
    { code: "kafka/log.port-in-use", text: expect.any(String), repair: { text: expect.any(String) } },
  ]);
});

it.each([
  ["has no error", "[2026-12-17 09:14:03,000] INFO a line", /^ {2}Ruled out: The log of k1 ends without an error/],
  [
    "has an unknown error",
    "[2026-12-17 09:14:03,000] ERROR a new kind of fault",
    /^ {2}Last error: k1: .*a new kind of fault$/,
  ],
  ["cannot be read", createMessage("logs/no-source", { member: "k1" }), /^ {2}Not checked: The log location of k1/],
])("status names no cause if the log %s", async (_, log, text) => {
  const { lines } = await run(statusCommand, ["events"], { log });
  expect(lines).toEqual(expect.arrayContaining(["  The cause is not known.", expect.stringMatching(text)]));
});

it("status prints the findings, and exits with 0, if the investigation fails", async () => {
  const { code, lines, errors } = await run(statusCommand, ["events"], {
    fails: true,
  });
  expect([code, ...errors]).toEqual([0, expect.stringMatching(/^The causes could not be investigated: .*connection/i)]);
  expect(lines).toContainEqual(expect.stringMatching(/^\[degraded\] .*k1/));
});

it("nothing is investigated for check, for the status of all clusters, or on a healthy cluster", async () => {
  const results = [
    await run(checkCommand, ["events"]),
    await run(statusCommand, []),
    await run(statusCommand, ["events"], { dead: /^$/ }),
  ];
  expect(results.flatMap(({ channels }) => channels).filter((one) => /^(?:logs|findings):/.test(one))).toEqual([]);
});

it("check says its first finding once, and status of one cluster too", async () => {
  for (const command of [checkCommand, statusCommand]) {
    const { lines } = await run(command, ["events"]);
    expect(lines.filter((line) => line.includes("k1 is not running"))).toHaveLength(1);
  }
});

it("check gives no advice of its own before the investigation, and points to status", async () => {
  const [checked, shown] = [await run(checkCommand, ["events"]), await run(statusCommand, ["events"])];
  expect(checked.lines[0]).toMatch(/k1 is not running.* For the cause and the repair: evenkeel status \S+ \|/);
  expect(checked.lines.join()).not.toContain("evenkeel recover");
  expect(shown.lines.join()).toContain("evenkeel recover");
  expect(shown.lines.join()).not.toContain("For the cause and the repair");
});

it("an explanation or a command that several findings share is printed once", () => {
  const texts = ["a", "b"].map((heading) => ({ heading, explanation: ["Cause: x"], commands: ["run y"] }));
  expect(joinFindingTexts({ translate: ({ code }) => code }, texts)).toEqual([
    "a",
    "  Cause: x",
    "  run y",
    "b",
    "  cli/same-cause",
  ]);
});
