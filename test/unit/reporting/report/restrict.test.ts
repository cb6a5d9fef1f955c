import { expect, it } from "vitest";
import { restrictReport } from "../../../../main/reporting/report/restrict";

const command = "ipmitool -U admin -P MARKER chassis power off";
const shell = { shown: command, effect: { kind: "run", command: { argv: ["sh", "-ec", command] } } };
const report = {
  cluster: {
    members: [
      {
        member: "a",
        node: "a",
        settings: { host: "db", port: 5432, fenceCommand: command, addedLater: command, stopCommand: "" },
        found: { control: command, port: null },
      },
    ],
  },
  evidence: [{ raw: "usename: billing" }],
  runs: [
    {
      rolling: { leftOut: [], command },
      byHand: { commands: [{ shown: command }] },
      steps: [
        {
          effect: shell.effect,
          output: `+ ${command}`,
          step: {
            title: { code: "recovery/step.stop" },
            shown: command,
            undo: { kind: "by", ...shell },
            wrongRole: { stop: shell },
          },
        },
      ],
    },
  ],
};

it.each([
  ["admin", { host: "db", port: 5432, stopCommand: "" }],
  ["anonymous", { host: "db", port: 5432, stopCommand: "" }],
  ["team", { host: "[removed]", port: "[removed]", stopCommand: "[removed]" }],
])("removes custom commands and keeps the keys (for %s)", (reader, plain) => {
  const { runs } = report;
  const period = { incidents: [{ runs }], planned: [{ runs }], between: { runs } };
  const restricted = restrictReport({ ...report, period }, reader);
  expect(JSON.stringify(restricted)).not.toContain("MARKER");
  expect(restricted.cluster.members[0].settings).toEqual({
    ...plain,
    fenceCommand: "[removed]",
    addedLater: "[removed]",
  });
  expect(restricted.evidence).toEqual(reader === "anonymous" ? [{ raw: "[removed]" }] : report.evidence);
  expect(Object.keys(restricted.runs[0].steps[0])).toEqual(Object.keys(report.runs[0].steps[0]));
});
