// The format of the configuration file. The schemas are built on demand, because most processes never read one.
import { timeOfDayPattern } from "../../../contract/model/jobs";
import { canaryIntervalSecondsSchema, clientQuerySchema } from "../../../contract/model/client-check";
import { z } from "zod";
import { createMessage, languages } from "../../../contract/i18n/message";
import { isTimeZone } from "../../../contract/i18n/time-zone";
import type { ConfigRemark } from "../../../contract/ipc/requests/config";
import { describeSizeRange, parseSizeBytes } from "../../../contract/logic/amounts";
import { redact } from "../../../contract/logic/redact";
import { alertChannelKinds, channelNameSchema, reportScheduleSchema } from "../../../contract/model/alerts";
import {
  autoRecoveryDelaySecondsSchema,
  autoRecoveryKinds,
  greatestMaxLagBytes,
} from "../../../contract/model/automatic";
import { backupTools, maxBackupIntervalDays } from "../../../contract/model/backups";
import { alertLevels, environments, hostLabelKinds, reportFrequencies } from "../../../contract/model/choices";
import { clusterNameSchema, loginSchema } from "../../../contract/model/inventory";
import type { ExpectationFacts } from "../../../contract/model/message-facts";
import { preferencesSchema } from "../../../contract/model/preferences";
import { maxTaskLimitDays, taskParameterTypes } from "../../../contract/model/tasks";
import { thresholdNames } from "../../../contract/model/thresholds";
import { maxRecurringDays, weekdays } from "../../../contract/model/windows";
import { engineIds } from "../../engines/registry";
import { MistakeError } from "./mistakes";
import {
  defineChoice,
  defineInterval,
  defineList,
  defineMapping,
  defineNamed,
  defineNumber,
  defineSwitch,
  defineText,
} from "./values";

export type Config = z.output<ReturnType<typeof defineConfig>>;
export type ClusterConfig = z.output<ReturnType<typeof defineCluster>>;
export type HostConfig = z.output<ReturnType<typeof defineHost>>;
export type LoginConfig = z.output<ReturnType<typeof defineLogin>>;
export type ChannelConfig = z.output<ReturnType<typeof defineChannel>>;
export type AcceptanceConfig = z.output<ReturnType<typeof defineAcceptance>>;

const acceptanceKinds = ["warning", "risk", "difference"] as const;

const timeOfDay = String.raw`(?:[01]?\d|2[0-3]):[0-5]\d`;
const matching = (pattern: string) => (text: string) => new RegExp(`^${pattern}$`).test(text);
const padHours = (text: string): string => text.replace(/\b(?=\d:)/g, "0");
const definePort = () => defineNumber(loginSchema.shape.port.unwrap());
const defineTimeZone = () => defineText(isTimeZone, "config/expected.time-zone");
const isReason = (text: string): boolean => text.trim() !== "" && text.length <= 2_000;
const defineReason = () => defineText(isReason).transform((text) => redact(text).trim());
const defineNames = <T extends z.ZodType>(name: T) => defineList(name).min(1, { error: "config/expected.list" });

function repeatOptional<K extends string, T extends z.ZodType>(keys: readonly K[], value: T) {
  return Object.fromEntries(keys.map((key) => [key, value.optional()])) as Record<K, z.ZodOptional<T>>;
}

/** Throws MistakeError. */
export function parseConfig(document: unknown): Config {
  const { data, error } = defineConfig().safeParse(document, { reportInput: true });
  if (error !== undefined) throw new MistakeError(error.issues.flatMap(describeIssue));
  return data;
}

function describeIssue(issue: z.core.$ZodIssue): ConfigRemark[] {
  const path = issue.path.map((key) => (typeof key === "number" ? key : String(key)));
  const facts = { expected: issue.message } satisfies ExpectationFacts;
  if (issue.code === "unrecognized_keys")
    return issue.keys.map((key) => ({ path: [...path, key], message: createMessage("config/unknown-key", facts) }));
  return [{ path, message: createMessage(issue.input === undefined ? "config/missing" : "config/invalid", facts) }];
}

export function buildJsonSchema(): object {
  return z.toJSONSchema(defineConfig().meta({ title: "Evenkeel configuration" }), { io: "input", target: "draft-7" });
}

/** A section may be left empty, as it is when all its lines are commented out. */
function defineConfig() {
  return defineMapping({
    preferences: definePreferences().nullish(),
    thresholds: defineThresholds().nullish(),
    clusters: defineNamed(defineCluster(), clusterNameSchema, "config/expected.cluster-name").nullish(),
    hosts: defineNamed(defineHost()).nullish().describe("Keys, labels and logins of single hosts"),
    "imported-hosts": defineNamed(defineImportedHost()).nullish().describe("Hosts from host lists"),
    channels: defineNamed(defineChannel(), channelNameSchema, "cli/expected.channel-name").nullish(),
  });
}

function definePreferences() {
  return defineMapping({
    "read-only": defineSwitch().describe("Refuses every recovery"),
    "read-only-environments": defineList(defineChoice(environments)),
    automatic: defineSwitch().describe("False suspends automatic recovery for all clusters"),
    "poll-seconds": defineNumber(preferencesSchema.shape.cycleSeconds),
    "quiet-hours": defineText(matching(`${timeOfDay}-${timeOfDay}`), "HH:MM-HH:MM").transform(padHours),
    language: defineChoice(languages).describe("The language of alerts and scheduled reports"),
  }).partial();
}

function defineThresholds() {
  return defineMapping(repeatOptional(thresholdNames, defineText())).describe("One limit for each level: 85%,90%,97%");
}

function defineLogin() {
  return defineMapping({
    user: defineText(matching(".{1,64}")),
    port: definePort(),
    "identity-file": defineText(),
    jump: defineText().describe("Jump hosts, as in ProxyJump"),
    transport: defineChoice(["auto", "builtin", "system"]),
    relay: defineSwitch().describe("Reaches services without SSH forwarding"),
  }).partial();
}

function defineHost() {
  return defineMapping({
    address: defineText().describe("The SSH address, if it is not the host's name"),
    ...defineLogin().shape,
    ...repeatOptional(hostLabelKinds, defineText()),
    "reported-as": defineList(defineText()).describe("Other addresses that the servers use for this host"),
    "host-keys": defineNames(defineText(matching("SHA256:[A-Za-z0-9+/]{43}"), "config/expected.fingerprint")),
  }).partial();
}

function defineImportedHost() {
  return defineMapping({
    address: defineText(),
    ...defineLogin().shape,
    groups: defineList(defineText()),
    source: defineText().describe("The file that it was imported from"),
  }).partial();
}

function defineClientQuery() {
  return defineMapping({
    statement: defineText(),
    account: defineText(),
    database: defineText().optional(),
    "time-limit-ms": defineNumber(clientQuerySchema.shape.timeLimitMs).optional(),
  });
}

function defineJobFields() {
  return { name: defineText().describe("* stands for any text"), owner: defineText().optional() };
}

function defineImportantJob() {
  return defineMapping({
    ...defineJobFields(),
    deadline: defineText((text) => timeOfDayPattern.test(text), "config/expected.deadline").optional(),
  });
}

function defineCluster() {
  const settings = defineNamed(z.union([z.string(), z.number(), z.boolean()], { error: "config/expected.text" }));
  return defineMapping({
    engine: defineChoice(engineIds),
    hosts: defineNames(defineText()).describe("One is enough; discovery finds the others"),
    "server-port": definePort().optional().describe("Chooses among the clusters of one engine on the first host"),
    ...repeatOptional(["service-user", "client-cert", "client-key"] as const, defineText()),
    login: defineLogin().nullish().describe("The SSH login of all its hosts"),
    environment: defineChoice(environments).optional(),
    "read-only": defineSwitch().optional(),
    shapes: defineSwitch().optional().describe("Whether polls read the shapes of statements"),
    canary: defineSwitch()
      .optional()
      .describe("False holds a canary back. True needs the approval of: clients install-canary"),
    "canary-seconds": defineNumber(canaryIntervalSecondsSchema)
      .optional()
      .describe("The interval of the canary's writes"),
    "client-query": defineClientQuery().nullish().describe("The application's own query"),
    "important-jobs": defineList(defineImportantJob()).nullish(),
    "job-groups": defineList(defineMapping(defineJobFields())).nullish(),
    settings: settings.nullish().describe("Corrections for all members. A custom command is file:PATH."),
    "member-settings": defineNamed(settings).nullish(),
    thresholds: defineThresholds().nullish(),
    "verify-every": defineInterval(366).optional(),
    backups: defineList(defineBackup()).nullish(),
    tasks: defineNamed(defineTask()).nullish().describe("The team's own commands, by name"),
    windows: defineList(defineWindow()).nullish().describe("Recurring maintenance"),
    automatic: defineAutomatic().nullish(),
    accepted: defineList(defineAcceptance()).nullish(),
  });
}

function defineBackup() {
  return defineMapping({
    tool: defineChoice(backupTools),
    host: defineText(),
    location: defineText(),
    every: defineInterval(maxBackupIntervalDays).optional(),
    ...repeatOptional(["account", "tool-config", "base-backups", "binary-logs"] as const, defineText()),
  });
}

function defineTask() {
  const defineUpTo = (most: number) =>
    defineText((text) => text.trim() !== "" && text.length <= most, "config/expected.text");
  const parameter = defineMapping({
    name: defineUpTo(64),
    type: defineChoice(taskParameterTypes).optional().describe("The default is text, or choice if it has choices"),
    choices: defineNames(defineUpTo(255)).max(200, { error: "1..200" }).optional(),
    default: defineUpTo(4_000).optional(),
  });
  return defineMapping({
    title: defineUpTo(200),
    "runs-on": defineUpTo(255).describe("leader, replica, each, any, or the name of a server"),
    account: defineUpTo(64).optional().describe("The default is the SSH account"),
    parameters: defineList(parameter).max(20, { error: "0..20" }).optional(),
    command: defineUpTo(16_384).describe("A script for /bin/sh"),
    check: defineUpTo(16_384).optional().describe("A script that exits with 0 if the command has worked"),
    "backup-source": defineUpTo(64).optional().describe("The source that must gain a usable backup"),
    answers: defineList(defineUpTo(128)).max(50, { error: "0..50" }).optional().describe("The codes of findings"),
    "time-limit": defineInterval(maxTaskLimitDays).optional(),
  });
}

function defineWindow() {
  return defineMapping({
    host: defineText().optional().describe("The default is the whole cluster"),
    days: defineNames(defineChoice(weekdays)).optional().describe("The default is every day"),
    at: defineText(matching(timeOfDay), "HH:MM").transform(padHours),
    "time-zone": defineTimeZone(),
    for: defineInterval(maxRecurringDays),
    reason: defineReason(),
  });
}

function defineAutomatic() {
  const onOrOff = defineSwitch().transform((isOn) => (isOn ? ("on" as const) : ("off" as const)));
  const isLag = (text: string): boolean => parseSizeBytes(text) <= greatestMaxLagBytes;
  return defineMapping({
    ...repeatOptional(autoRecoveryKinds, z.union([z.literal("dry-run"), onOrOff], { error: "on | dry-run | off" })),
    "start-check": defineChoice(["required", "skip"])
      .optional()
      .describe("skip declines the start check, without which fail-over and power-off cannot be turned on"),
    notice: defineNumber(autoRecoveryDelaySecondsSchema).optional().describe("Seconds"),
    "max-lag": defineText(isLag, describeSizeRange(greatestMaxLagBytes)).optional(),
  });
}

function defineAcceptance() {
  const instant = z.union([z.iso.date(), z.iso.datetime({ offset: true })]);
  return defineMapping({
    ...repeatOptional(acceptanceKinds, defineText()),
    about: defineText()
      .optional()
      .describe("The member, host or object of a warning. The default is all that have it."),
    reason: defineReason(),
    until: defineText((text) => instant.safeParse(text).success, "YYYY-MM-DD | YYYY-MM-DDThh:mm:ssZ").optional(),
  }).refine((one) => acceptanceKinds.filter((kind) => kind in one).length === 1, { error: "config/expected.one-kind" });
}

function defineChannel() {
  const source = defineText().describe("file:/PATH, env:NAME or credential:NAME, read by the process that sends");
  return defineMapping({
    kind: defineChoice(alertChannelKinds),
    ...repeatOptional(["url", "key", "proxy"] as const, source),
    from: defineText().optional(),
    to: defineList(defineText()).optional(),
    level: defineChoice(alertLevels).optional(),
    clusters: defineNames(defineText()).optional(),
    environments: defineNames(defineChoice(environments)).optional(),
    "quiet-hours": defineChoice(["hold", "send"]).optional(),
    heartbeat: defineInterval(7).optional(),
    report: defineMapping({
      frequency: defineChoice(reportFrequencies),
      hour: defineNumber(reportScheduleSchema.shape.hour).optional(),
      "time-zone": defineTimeZone(),
      "availability-target": defineNumber(reportScheduleSchema.shape.targetPercent).optional(),
    }).optional(),
  });
}
