import { expect, it } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { acceptCommand } from "../../../../main/app/cli/subcommands/accept-command";
import { checkCommand } from "../../../../main/app/cli/subcommands/status-commands";
import { catalogues } from "../../../../main/catalogue";
import { CommandAborted } from "../../../../main/app/cli/context";
import { addMessages } from "../../../../main/app/cli/output";
import { buildClusterSummary } from "../../../../main/fleet/inventory/summary";
import { buildCaseAssessment, buildCaseCluster } from "../../../../tools/gallery/recorded-fleet";

/** Runs a command on a recorded case, and returns its output and the codes that it asked the core to dismiss. */
async function run(command, clusterId, ...words) {
  const [cluster, assessment] = [buildCaseCluster(clusterId), buildCaseAssessment(clusterId, 0)];
  const summary = buildClusterSummary(cluster, assessment, null);
  const replies = {
    "fleet:read": [summary],
    "status:read": { isWatching: false, takenAt: assessment.takenAt, clusters: [{ summary, assessment }] },
    "cluster:read": assessment,
    "recovery:runs": [],
    "recovery:journal": { barred: null, problem: null },
    "damage:read": [],
    "acceptances:list": [],
    "drift:read": { entries: [] },
  };
  const [lines, dismissed] = [[], []];
  const handle = (channel, input) => {
    if (channel === "finding:dismiss") dismissed.push(...input.codes);
    return Promise.resolve({ ok: true, value: replies[channel] });
  };
  const context = {
    core: { handle },
    directory: import.meta.dirname,
    deps: { out: (line) => lines.push(line) },
    translate: (message) => formatMessage(catalogues.en, "en", message),
    data: () => undefined,
    styled: (line) => lines.push(line),
  };
  addMessages("en", catalogues.en);
  await command.run(context, [cluster.name, ...words], { reason: "seen" });
  return { lines, dismissed };
}

it.each(["job-failed", "job-vanished", "job-canceled", "started-without-state"])(
  "accepts the finding of the case %s by the code that its remedy names",
  async (name) => {
    const [line] = (await run(checkCommand, `flink/${name}`)).lines;
    const [, code] = new RegExp(`evenkeel accept ${name} (\\S+@\\d+)`).exec(line);
    const listed = await run(acceptCommand, `flink/${name}`);
    expect(listed).toEqual({ lines: expect.arrayContaining([expect.stringContaining(code)]), dismissed: [] });
    expect((await run(acceptCommand, `flink/${name}`, code)).dismissed).toEqual([code]);
  },
);

it("refuses a code that no finding has", async () => {
  await expect(run(acceptCommand, "flink/job-failed", "12345678@1")).rejects.toBeInstanceOf(CommandAborted);
});

it("prints the error of a failed job below its finding", async () => {
  expect((await run(checkCommand, "flink/job-failed")).lines).toContainEqual(
    expect.stringMatching(/^ {2}Last error: \w/),
  );
});
