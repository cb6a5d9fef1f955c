import { createMessage } from "../../../../contract/i18n/message";
import { findLimits, formatLimits } from "../../../../contract/logic/thresholds";
import { thresholdNames, thresholds, type ThresholdName } from "../../../../contract/model/thresholds";
import { parseChoice, resolveClusterId, sendCoreRequest, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { printTable } from "../output";

export const thresholdCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "thresholds",
    arguments: "[cluster]",
    options: [],
    examples: ["thresholds", "thresholds orders"],
    access: "read",
    run: async (context, [cluster]) => printThresholds(context, await findScope(context, cluster), thresholdNames),
  },
  {
    name: "thresholds set",
    arguments: "<name> <limits> [cluster]",
    options: [],
    examples: [
      "thresholds set disk-use 90%,95%,98%",
      "thresholds set apply-lag 5m,1h orders",
      "thresholds set apply-lag default orders",
    ],
    access: "read",
    run: async (context, [given = "", limits = "", cluster]) => {
      const name = parseChoice("NAME", given, thresholdNames);
      const clusterId = await findScope(context, cluster);
      await sendCoreRequest(context, "thresholds:write", {
        name,
        clusterId,
        limits: limits === "default" ? null : limits,
      });
      return printThresholds(context, clusterId, [name]);
    },
  },
];

async function findScope(context: CommandContext, cluster: string | undefined): Promise<string | null> {
  return cluster === undefined ? null : await resolveClusterId(context, cluster);
}

async function printThresholds(
  context: CommandContext,
  clusterId: string | null,
  names: readonly ThresholdName[],
): Promise<number> {
  const { translate } = context;
  const { thresholds: settings = [] } = await sendCoreRequest(context, "preferences:read", undefined);
  const found = names.map((name) => ({ name, unit: thresholds[name].unit, ...findLimits(settings, name, clusterId) }));
  context.data({ thresholds: found });
  const headings = (["threshold", "limits", "set-for", "what"] as const).map((one) =>
    translate(createMessage(`cli/column.${one}`)),
  );
  const rows = found.map(({ name, limits, source }) => [
    name,
    formatLimits(name, limits),
    translate(createMessage(`assess/threshold-source.${source}`)),
    translate(createMessage(`assess/threshold.${name}`)),
  ]);
  printTable(context, [headings, ...rows]);
  return 0;
}
