import { expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { dismissCommand } from "../../../main/cli/subcommands/dismiss-command";
import { checkCommand } from "../../../main/cli/subcommands/status-commands";
import { catalogues } from "../../../main/catalogue";
import { addMessages } from "../../../main/cli/output";
import { buildClusterSummary } from "../../../main/inventory/summary";
import { buildCaseAssessment, buildCaseCluster } from "../../../tools/gallery/recorded-fleet";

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
  };
  addMessages("en", catalogues.en);
  await command.run(context, [cluster.name, ...words], {});
  return { lines, dismissed };
}

it.each(["job-failed", "job-vanished", "job-canceled", "started-without-state"])(
  "lists the finding of the case %s, and dismisses it by the code that its remedy names",
  async (name) => {
    const listed = await run(dismissCommand, `flink/${name}`);
    expect(listed).toEqual({ lines: [expect.stringMatching(/^\S+@\d+\tThe job “count”/)], dismissed: [] });
    const [code, text] = listed.lines[0].split("\t");
    expect((await run(checkCommand, `flink/${name}`)).lines[0]).toContain(`evenkeel accept ${name} ${code}`);
    expect(await run(dismissCommand, `flink/${name}`, code)).toEqual({
      lines: [`Dismissed: ${text}`],
      dismissed: [code],
    });
  },
);

it("refuses a code that no finding has, and offers none for a fault that lasts", async () => {
  await expect(run(dismissCommand, "flink/job-failed", "12345678@1")).rejects.toThrow();
  expect((await run(dismissCommand, "flink/restart-loop")).lines).toEqual([
    expect.stringContaining("has no finding that can be dismissed"),
  ]);
});

it("prints the error of a failed job below its finding", async () => {
  expect((await run(checkCommand, "flink/job-failed")).lines).toContainEqual(
    expect.stringMatching(/^ {2}Last error: \w/),
  );
});
