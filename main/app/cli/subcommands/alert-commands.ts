import { hasLostAllClusters } from "../../../../contract/logic/channel-scope";
import {
  alertChannelDefaults,
  alertChannelKinds,
  channelNameSchema,
  type AlertChannel,
  type AlertChannelStatus,
  type ReportSchedule,
  reportScheduleDefaults,
  reportScheduleSchema,
} from "../../../../contract/model/alerts";
import { alertLevels, reportFrequencies } from "../../../../contract/model/choices";
import { environments } from "../../../../contract/model/choices";
import { createMessage } from "../../../../contract/i18n/message";
import {
  sendCoreRequest,
  parseChoice,
  resolveClusterId,
  failCommand,
  rejectInvalidValue,
  type CommandContext,
  UsageError,
  sampleClusters,
} from "../context";
import type { CliCommandUsingBackend, OptionName, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";
import { nameLevel, addTranslatedText } from "../output";
import { parseTimeZone } from "./report-command";

const channelOptions: readonly OptionName[] = [
  ...(["url", "key", "proxy", "from", "to"] as const),
  ...(["level", "cluster", "environment", "quiet-hours", "heartbeat"] as const),
  ...(["report", "report-hour", "availability-target", "time-zone"] as const),
];

/**
 * Converts the options of `alerts add` and `alerts change` into alert channel fields. The value `all` clears a filter,
 * and an empty string clears a secret.
 */
async function readChannelOptions(context: CommandContext, options: ParsedCliOptions): Promise<Partial<AlertChannel>> {
  const { url, key, proxy, from, to, level, cluster, environment, heartbeat, "quiet-hours": quietHours } = options;
  const withoutAll = (values: readonly string[]): readonly string[] => (values.join() === "all" ? [] : values);
  return {
    ...(url !== undefined && { url }),
    ...(key !== undefined && { key }),
    ...(proxy !== undefined && { proxy }),
    ...(from !== undefined && { from }),
    ...(to !== undefined && { to: to.flatMap((list) => list.split(",")).map((address) => address.trim()) }),
    ...(level !== undefined && { minLevel: parseAlertLevel(level) }),
    ...(cluster !== undefined && {
      clusterIds: await Promise.all(withoutAll(cluster).map((name) => resolveClusterId(context, name))),
    }),
    ...(environment !== undefined && {
      environments: withoutAll(environment).map((name) => parseChoice("--environment", name, environments)),
    }),
    ...(quietHours !== undefined && {
      ignoresQuietHours: parseChoice("--quiet-hours", quietHours, ["hold", "send"]) === "send",
    }),
    ...(heartbeat !== undefined && {
      heartbeatMinutes:
        heartbeat === "off" ? 0 : parseDurationMs("--heartbeat", heartbeat, 7, "cli/expected.heartbeat") / 60_000,
    }),
  };
}

function readReportOptions({ report: before }: AlertChannel, options: ParsedCliOptions): ReportSchedule | undefined {
  const frequency = parseChoice("--report", options.report ?? before?.frequency ?? "off", [
    ...reportFrequencies,
    "off",
  ]);
  if (frequency === "off") {
    const stray = (["report-hour", "availability-target", "time-zone"] as const).find(
      (name) => options[name] !== undefined,
    );
    if (stray !== undefined)
      throw new UsageError([createMessage("cli/option-needs", { name: `--${stray}`, other: "--report daily|weekly" })]);
    return undefined;
  }
  const readNumber = (
    name: "report-hour" | "availability-target",
    field: "hour" | "targetPercent",
    expected: string,
  ): number => {
    const text = options[name] ?? String((before ?? reportScheduleDefaults)[field]);
    return (
      reportScheduleSchema.shape[field].safeParse(text.trim() === "" ? NaN : Number(text)).data ??
      rejectInvalidValue(`--${name}`, text, expected)
    );
  };
  return {
    frequency,
    hour: readNumber("report-hour", "hour", "0-23"),
    targetPercent: readNumber("availability-target", "targetPercent", "50-100"),
    timeZone: parseTimeZone({ ...(before && { "time-zone": before.timeZone }), ...options }),
  };
}

async function saveChannel(context: CommandContext, channel: AlertChannel, replace: boolean): Promise<number> {
  await sendCoreRequest(context, "alerts:save", { channel, replace });
  context.deps.out(context.translate(createMessage("alerts/saved", { name: channel.name })));
  return 0;
}

function printStatus({ deps, translate }: CommandContext, status: AlertChannelStatus, coversNoCluster: boolean): void {
  const { channel, failure, queuedCount, lastDeliveredAt: at, dropped } = status;
  const delivery =
    at === null ? createMessage("alerts/status.unused") : createMessage("alerts/status.delivered", { at });
  deps.out([channel.name, channel.kind, channel.minLevel, translate(delivery)].join("\t"));
  if (coversNoCluster) deps.out(`  ${translate(createMessage("alerts/covers-no-cluster"))}`);
  if (channel.report) deps.out(`  ${translate(createMessage("service/schedule", channel.report))}`);
  if (failure !== null) deps.out(`  ${describeChannelFailure(translate, status, queuedCount)}`);
  for (const { reason, ...params } of dropped)
    deps.out(`  ${translate(createMessage("alerts/status.dropped", params))} ${translate(reason)}`);
}

export function describeChannelFailure(
  translate: CommandContext["translate"],
  { channel, failure }: AlertChannelStatus,
  count: number,
): string {
  if (failure === null) return translate(createMessage("alerts/status.working", { name: channel.name }));
  return `${translate(createMessage("alerts/status.failing", { name: channel.name, count }))}: ${translate(failure.reason)}`;
}

export const alertCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "alerts",
    arguments: "",
    options: [],
    examples: ["alerts"],
    access: "read",
    run: async (context) => {
      const statuses = await sendCoreRequest(context, "alerts:list", undefined);
      const savedIds = new Set((await sendCoreRequest(context, "fleet:read", undefined)).map((one) => one.clusterId));
      const coversNoCluster = (channel: AlertChannel): boolean => hasLostAllClusters(channel, (id) => savedIds.has(id));
      const channels = statuses.map(({ channel, queuedCount, lastDeliveredAt, failure, dropped }) => ({
        ...channel,
        coversNoCluster: coversNoCluster(channel),
        queuedCount,
        lastDeliveredAt,
        failure: failure && { at: failure.at, reason: addTranslatedText(context, failure.reason) },
        dropped: dropped.map((one) => ({ ...one, reason: addTranslatedText(context, one.reason) })),
      }));
      context.data({ channels });
      for (const status of statuses) printStatus(context, status, coversNoCluster(status.channel));
      if (statuses.length === 0) context.deps.out(context.translate(createMessage("alerts/none")));
      return statuses.some(({ failure }) => failure !== null) ? 1 : 0;
    },
  },
  {
    name: "alerts add",
    arguments: "<name> <kind>",
    options: channelOptions,
    examples: [
      "alerts add ops slack --url file:/etc/evenkeel/slack-url",
      "alerts add pager pagerduty --key env:ROUTING_KEY --level critical --quiet-hours send",
      "alerts add dba email --url smtp://localhost --from evenkeel@example.com --to dba@example.com",
    ],
    access: "read",
    createsDirectory: true,
    run: async (context, [name = "", kind = ""], options) => {
      if (!channelNameSchema.safeParse(name).success) rejectInvalidValue("<name>", name, "cli/expected.channel-name");
      const channel = { ...alertChannelDefaults, name, kind: parseChoice("<kind>", kind, alertChannelKinds) };
      return saveChannel(
        context,
        { ...channel, ...(await readChannelOptions(context, options)), report: readReportOptions(channel, options) },
        false,
      );
    },
  },
  {
    name: "alerts change",
    arguments: "<name>",
    options: channelOptions,
    examples: [
      "alerts change ops --environment production --heartbeat 1d",
      "alerts change dba --report weekly --availability-target 99.95",
    ],
    access: "read",
    run: async (context, [name = ""], options) => {
      const found = (await sendCoreRequest(context, "alerts:list", undefined)).find(
        ({ channel }) => channel.name === name,
      );
      const { channel } = found ?? failCommand(context, createMessage("alerts/channel-unknown", { name }));
      return saveChannel(
        context,
        { ...channel, ...(await readChannelOptions(context, options)), report: readReportOptions(channel, options) },
        true,
      );
    },
  },
  {
    name: "alerts test",
    arguments: "<name>",
    options: [],
    examples: ["alerts test ops"],
    access: "read",
    run: async (context, [name = ""]) => {
      const { problem } = await sendCoreRequest(context, "alerts:test", { name });
      context.data({ isDelivered: problem === null, problem: problem && addTranslatedText(context, problem) });
      context.deps.out(context.translate(problem ?? createMessage("alerts/test-delivered", { name })));
      return problem === null ? 0 : 2;
    },
  },
  {
    name: "alerts report",
    arguments: "<name>",
    options: [],
    examples: ["alerts report dba"],
    access: "read",
    run: async (context, [name = ""]) => {
      const fleet = await sendCoreRequest(context, "fleet:read", undefined);
      await sampleClusters(
        context,
        fleet.map(({ clusterId }) => clusterId),
      );
      const { problem } = await sendCoreRequest(context, "alerts:test", { name, sendsReport: true });
      context.data({ isDelivered: problem === null, problem: problem && addTranslatedText(context, problem) });
      context.deps.out(context.translate(problem ?? createMessage("service/delivered", { name })));
      return problem === null ? 0 : 2;
    },
  },
  {
    name: "alerts remove",
    arguments: "<name>",
    options: [],
    examples: ["alerts remove ops"],
    access: "read",
    run: async (context, [name = ""]) => {
      await sendCoreRequest(context, "alerts:remove", { name });
      context.deps.out(context.translate(createMessage("alerts/removed", { name })));
      return 0;
    },
  },
];

/** A level is accepted by its name in the terminal and by its stored name. */
function parseAlertLevel(text: string): (typeof alertLevels)[number] {
  return alertLevels.find((one) => nameLevel(one) === text) ?? parseChoice("--level", text, alertLevels);
}
