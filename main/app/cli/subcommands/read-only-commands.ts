import { createMessage } from "../../../../contract/i18n/message";
import { findReadOnlyScope } from "../../../../contract/logic/read-only";
import { environments } from "../../../../contract/model/choices";
import { parseChoice, resolveClusterId, sendCoreRequest, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { printTable } from "../output";

export const readOnlyCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "read-only",
    arguments: "",
    options: [],
    examples: ["read-only", "read-only environment production on", "read-only cluster orders off"],
    access: "read",
    run: (context) => printReadOnlySettings(context),
  },
  {
    name: "read-only cluster",
    arguments: "<cluster> <state>",
    options: [],
    examples: ["read-only cluster orders on"],
    access: "read",
    run: async (context, [name = "", state = ""]) => {
      const [isOn, clusterId] = [parseState(state), await resolveClusterId(context, name)];
      await sendCoreRequest(context, "read-only:set-cluster", { clusterId, isOn });
      return printReadOnlySettings(context, (one) => one.clusterId === clusterId);
    },
  },
  {
    name: "read-only environment",
    arguments: "<environment> <state>",
    options: [],
    examples: ["read-only environment production on"],
    access: "read",
    run: async (context, [name = "", state = ""]) => {
      const environment = parseChoice("ENVIRONMENT", name, environments);
      await sendCoreRequest(context, "read-only:set-environment", { environment, isOn: parseState(state) });
      return printReadOnlySettings(context);
    },
  },
  {
    name: "environment",
    arguments: "<cluster> <environment>",
    options: [],
    examples: ["environment orders production", "environment orders none"],
    access: "read",
    run: async (context, [name = "", given = ""]) => {
      const chosen = parseChoice("ENVIRONMENT", given, [...environments, "none"]);
      const clusterId = await resolveClusterId(context, name);
      const environment = chosen === "none" ? null : chosen;
      await sendCoreRequest(context, "cluster:set-environment", { clusterId, environment });
      return printReadOnlySettings(context, (one) => one.clusterId === clusterId);
    },
  },
];

function parseState(state: string): boolean {
  return parseChoice("STATE", state, ["on", "off"]) === "on";
}

/** Shows the effect on each cluster, because switching one setting off may leave a wider one in force. */
async function printReadOnlySettings(
  context: CommandContext,
  isShown: (cluster: { readonly clusterId: string }) => boolean = () => true,
): Promise<number> {
  const { translate, deps } = context;
  const preferences = await sendCoreRequest(context, "preferences:read", undefined);
  const clusters = (await sendCoreRequest(context, "fleet:read", undefined)).filter(isShown).map((cluster) => {
    const { clusterId, name, environment } = cluster;
    return { clusterId, name, environment, readOnly: findReadOnlyScope(preferences, cluster) };
  });
  const { readOnly: all, readOnlyEnvironments = [] } = preferences;
  context.data({ all, environments: readOnlyEnvironments, clusters });
  const headings = (["cluster", "environment", "read-only"] as const).map((one) =>
    translate(createMessage(`cli/column.${one}`)),
  );
  const rows = clusters.map(({ name, environment, readOnly }) => [
    name,
    environment ?? "-",
    translate(createMessage(`cli/read-only.${readOnly ?? "no"}`)),
  ]);
  if (rows.length > 0) printTable(context, [headings, ...rows]);
  if (readOnlyEnvironments.length > 0)
    deps.out(translate(createMessage("cli/read-only.environments", { names: readOnlyEnvironments.join(", ") })));
  else if (rows.length === 0) deps.out(translate(createMessage("cli/read-only.nothing")));
  return 0;
}
