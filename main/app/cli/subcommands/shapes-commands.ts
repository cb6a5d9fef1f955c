import { createMessage } from "../../../../contract/i18n/message";
import type { ClusterSummary } from "../../../../contract/model/assessment";
import { parseChoice, resolveClusterId, sendCoreRequest, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";

export const shapesCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "shapes",
    arguments: "[cluster]",
    options: [],
    examples: ["shapes", "shapes orders"],
    access: "read",
    run: async (context, [name]) =>
      printSwitches(context, name === undefined ? null : await resolveClusterId(context, name)),
  },
  {
    name: "shapes set",
    arguments: "<cluster> <state>",
    options: [],
    examples: ["shapes set orders on"],
    access: "read",
    run: async (context, [name = "", state = ""]) => {
      const isOn = parseChoice("STATE", state, ["on", "off"]) === "on";
      const clusterId = await resolveClusterId(context, name);
      await sendCoreRequest(context, "cluster:set-shapes", { clusterId, isOn });
      return printSwitches(context, clusterId);
    },
  },
];

export function formatShapesSwitch({ translate }: CommandContext, { name, shapes }: ClusterSummary): string {
  return translate(createMessage(`probe/shapes.${shapes ?? "none"}`, { name }));
}

async function printSwitches(context: CommandContext, clusterId: string | null): Promise<number> {
  const fleet = await sendCoreRequest(context, "fleet:read", undefined);
  const clusters = fleet.filter((one) => clusterId === null || one.clusterId === clusterId);
  context.data({ clusters: clusters.map(({ name, shapes = null }) => ({ name, shapes })) });
  for (const cluster of clusters) context.deps.out(formatShapesSwitch(context, cluster));
  context.deps.out(context.translate(createMessage("probe/shapes.meaning")));
  return 0;
}
