import {
  autoRecoveryKinds,
  autoRecoveryModes,
  autoRecoveryDelayBoundsSeconds,
  autoRecoveryDelaySecondsSchema,
  greatestMaxLagBytes,
} from "../../../../contract/model/automatic";
import type { SettingValue } from "../../../../contract/model/inventory";
import { createMessage } from "../../../../contract/i18n/message";
import type { MemberSetting, SettingsChange } from "../../../../contract/model/settings";
import {
  sendCoreRequest,
  parseChoice,
  rejectInvalidValue,
  resolveClusterId,
  failCommand,
  UsageError,
  type CommandContext,
} from "../context";
import { describeSizeRange, formatSize, parseSizeBytes } from "../../../../contract/logic/amounts";
import {
  allowsAutomaticFailover,
  findFailoverObjection,
  turnsOnFailover,
} from "../../../../contract/logic/start-check";
import {
  canApproveStartCheck,
  installStartCheck,
  needsStartCheckDecision,
  warnOfMissingStartCheck,
} from "../start-check";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { addTranslatedText } from "../output";
import { settleRemnants } from "../remnants";

function splitAssignment(word: string): readonly [name: string, value: string] {
  const [name = "", ...value] = word.split("=");
  return [name, value.join("=")];
}

/**
 * Converts a command-line value to a number or boolean if the setting has that type. Invalid text is returned unchanged
 * and is rejected later, when the setting is saved.
 */
function parseSetting(field: MemberSetting | undefined, text: string): SettingValue {
  if (field?.kind === "number" && /^\d+$/.test(text)) return Number(text);
  return field?.kind === "flag" && /^(true|false)$/.test(text) ? text === "true" : text;
}

export const settingsCommand: CliCommandUsingBackend = {
  name: "settings",
  arguments: "[cluster] [server] [name=value...]",
  assumesOnlyCluster: true,
  options: ["as-found"],
  examples: ["settings orders", "settings orders db-1 tls=true", "settings orders --as-found port"],
  access: "read",
  run: async (context, [cluster = "", ...words], options) => {
    const { deps, translate } = context;
    const clusterId = await resolveClusterId(context, cluster);
    const stored = await sendCoreRequest(context, "settings:read", { clusterId });
    const all = stored.map(({ member }) => member);
    const named = words.filter((word) => !word.includes("="));
    const members = named.length > 0 ? named : all;
    const fields = new Map(stored.flatMap(({ settings }) => settings.map((one) => [one.name, one])));
    const change: SettingsChange = Object.fromEntries([
      ...(options["as-found"] ?? []).map((name) => [name, null] as const),
      ...words
        .filter((word) => word.includes("="))
        .map(splitAssignment)
        .map(([name, text]): readonly [string, SettingValue] => [name, parseSetting(fields.get(name), text)]),
    ]);
    const isChange = Object.keys(change).length > 0;
    const now = isChange ? await sendCoreRequest(context, "settings:change", { clusterId, members, change }) : stored;
    for (const member of named) parseChoice("SERVER", member, all);
    const rows = now
      .filter(({ member }) => members.includes(member))
      .flatMap(({ member, settings }) =>
        settings.map(({ name, value, found, isChanged }) => ({ member, name, value, found, isChanged })),
      );
    context.data({ settings: rows });
    for (const { member, name, value, found, isChanged } of rows) {
      const note = isChanged ? [translate(createMessage("cli/setting-found", { found: String(found ?? "") }))] : [];
      deps.out([member, name, String(value ?? ""), ...note].join("\t"));
    }
    return 0;
  },
};

function parseNoticeSeconds(value: string): number {
  const { data } = autoRecoveryDelaySecondsSchema.safeParse(/^\d+$/.test(value) ? Number(value) : NaN);
  return (
    data ??
    rejectInvalidValue(
      "notice",
      value,
      `${autoRecoveryDelayBoundsSeconds.least}..${autoRecoveryDelayBoundsSeconds.most}`,
    )
  );
}

function parseMaxLagBytes(value: string): number {
  const bytes = parseSizeBytes(value);
  return bytes <= greatestMaxLagBytes
    ? bytes
    : rejectInvalidValue("max-lag", value, describeSizeRange(greatestMaxLagBytes));
}

export const autoRecoveryCommand: CliCommandUsingBackend = {
  name: "automatic",
  arguments: "[cluster] [kind=mode...]",
  assumesOnlyCluster: true,
  options: ["yes"],
  examples: [
    "automatic orders",
    "automatic orders start=on fail-over=dry-run",
    "automatic orders fail-over=on --yes",
    "automatic orders fail-over=on start-check=skip",
    "automatic orders notice=10 max-lag=1MiB",
  ],
  access: "read",
  promptsForSecrets: true,
  run: async (context, [cluster = "", ...words], options) => {
    // Validate all arguments first, so that an invalid one cannot cause a partial change.
    const assignments = words.map(splitAssignment);
    const notices = assignments.filter(([name]) => name === "notice").map(([, value]) => parseNoticeSeconds(value));
    const lags = assignments.filter(([name]) => name === "max-lag").map(([, value]) => parseMaxLagBytes(value));
    const decisions = assignments
      .filter(([name]) => name === "start-check")
      .map(([name, value]) => parseChoice(name, value, ["skip", "required"]));
    const changes = assignments
      .filter(([name]) => !["notice", "max-lag", "start-check"].includes(name))
      .map(([kind, mode]) => ({
        kind: parseChoice("KIND", kind, autoRecoveryKinds),
        mode: parseChoice(kind, mode, [...autoRecoveryModes, "off"]),
      }));
    const clusterId = await resolveClusterId(context, cluster);
    for (const decision of decisions)
      await sendCoreRequest(context, "start-check:decline", { clusterId, isDeclined: decision === "skip" });
    const before = await sendCoreRequest(context, "automatic:read", { clusterId });
    if (changes.some(({ kind, mode }) => turnsOnFailover(before.allowed, kind, mode)))
      await requireStartCheck(context, { clusterId, name: cluster }, options);
    for (const seconds of notices) await sendCoreRequest(context, "automatic:set-notice", { clusterId, seconds });
    for (const bytes of lags) await sendCoreRequest(context, "automatic:set-max-lag", { clusterId, bytes });
    for (const { kind, mode } of changes)
      await sendCoreRequest(context, "automatic:allow", { clusterId, kind, mode: mode === "off" ? null : mode });
    const { allowed, noticeSeconds, maxLagBytes } = await sendCoreRequest(context, "automatic:read", { clusterId });
    const modes = autoRecoveryKinds.map((kind) => [kind, allowed[kind] ?? "off"] as const);
    context.data({ automatic: Object.fromEntries(modes), noticeSeconds, maxLagBytes });
    for (const row of [...modes, ["notice", noticeSeconds], ["max-lag", formatSize(maxLagBytes)]])
      context.deps.out(row.join("\t"));
    if (allowsAutomaticFailover(allowed) && (await needsStartCheckDecision(context, clusterId)))
      warnOfMissingStartCheck(context, cluster);
    return 0;
  },
};

/** Fails the command, before any setting is changed, unless the check is or can now be installed or declined. */
async function requireStartCheck(
  context: CommandContext,
  { clusterId, name }: { readonly clusterId: string; readonly name: string },
  options: ParsedCliOptions,
): Promise<void> {
  if (!(await needsStartCheckDecision(context, clusterId))) return;
  if (canApproveStartCheck(context, options)) await installStartCheck(context, { clusterId, name }, options);
  const status = await sendCoreRequest(context, "start-check:read", { clusterId });
  const objection = findFailoverObjection(status, quoteShellArgs([name]));
  if (objection !== null) failCommand(context, objection);
}

/**
 * The `preferences` command, which shows or changes the settings for read-only mode and automatic recovery. On a server
 * without a GUI, this is how an operator leaves read-only mode, which Evenkeel enters if the preferences file is
 * corrupt.
 */
export const preferencesCommand: CliCommandUsingBackend = {
  name: "preferences",
  arguments: "[name=value...]",
  options: [],
  examples: ["preferences", "preferences read-only=off automatic=on"],
  access: "read",
  run: async (context, words) => {
    let preferences = await sendCoreRequest(context, "preferences:read", undefined);
    for (const [name, value] of words.map(splitAssignment)) {
      const isReadOnly = parseChoice("NAME", name, ["read-only", "automatic"]) === "read-only";
      const isOn = parseChoice(name, value, ["on", "off"]) === "on";
      preferences = { ...preferences, ...(isReadOnly ? { readOnly: isOn } : { automaticOff: !isOn }) };
    }
    if (words.length > 0) await sendCoreRequest(context, "preferences:write", preferences);
    const switches = { "read-only": preferences.readOnly, automatic: preferences.automaticOff !== true };
    const rows = Object.entries(switches).map(([name, isOn]) => [name, isOn ? "on" : "off"] as const);
    context.data({ preferences: Object.fromEntries(rows) });
    for (const row of rows) context.deps.out(row.join("\t"));
    return 0;
  },
};

export const certificatesCommand: CliCommandUsingBackend = {
  name: "certificates",
  arguments: "[cluster]",
  assumesOnlyCluster: true,
  options: ["accept-certificate", "reason"],
  examples: ["certificates orders", "certificates orders --accept-certificate FINGERPRINT --reason renewed"],
  access: "read",
  run: async (context, [name = ""], { "accept-certificate": fingerprints = [], reason = "" }) => {
    const { deps, translate } = context;
    if (fingerprints.length > 0 && reason === "")
      throw new UsageError([createMessage("cli/option-needs", { name: "--accept-certificate", other: "--reason" })]);
    const clusterId = await resolveClusterId(context, name);
    const seen = await sendCoreRequest(context, "certificates:read", { clusterId });
    const accepted = seen.flatMap(({ node, service, target, known, presented }) =>
      known !== null && presented !== null && fingerprints.includes(presented.fingerprint)
        ? [{ node, service, target, oldFingerprint: known.fingerprint, newFingerprint: presented.fingerprint }]
        : [],
    );
    const missing = fingerprints.find((one) => !accepted.some(({ newFingerprint }) => newFingerprint === one));
    if (missing !== undefined)
      return failCommand(context, createMessage("cli/certificate-not-shown", { fingerprint: missing }));
    const now =
      accepted.length === 0
        ? seen
        : await sendCoreRequest(context, "certificates:accept", { clusterId, typed: name, reason, accepted });
    context.data({
      certificates: now.map((one) => ({ ...one, problem: one.problem && addTranslatedText(context, one.problem) })),
    });
    if (now.length === 0) deps.err(translate(createMessage("cli/no-certificates")));
    for (const { member, service, target, known, presented, problem } of now) {
      const shown = presented ?? known;
      const isCertificateChanged = known !== null && presented !== null && known.fingerprint !== presented.fingerprint;
      const params = {
        fingerprint: shown?.fingerprint ?? "",
        subject: shown?.subject ?? "",
        until: shown?.validUntil ?? 0,
      };
      const text = translate(
        problem ?? createMessage(isCertificateChanged ? "cli/certificate-other" : "cli/certificate", params),
      );
      deps.out([member, service, target, text].join("\t"));
    }
    return now.every(({ known, presented }) => presented !== null && known?.fingerprint === presented.fingerprint)
      ? 0
      : 1;
  },
};

export const renameCommand: CliCommandUsingBackend = {
  name: "rename",
  arguments: "<cluster> <name>",
  options: [],
  examples: ["rename orders orders-eu"],
  access: "read",
  run: async (context, [before = "", name = ""]) => {
    await sendCoreRequest(context, "cluster:rename", { clusterId: await resolveClusterId(context, before), name });
    context.deps.out(context.translate(createMessage("cli/renamed", { before, name })));
    return 0;
  },
};

export const removeCommand: CliCommandUsingBackend = {
  name: "remove",
  arguments: "<cluster>",
  options: ["yes", "leave"],
  examples: ["remove orders", "remove orders --yes"],
  access: "read",
  promptsForSecrets: true,
  run: async (context, [name = ""], options) => {
    const clusterId = await resolveClusterId(context, name);
    await settleRemnants(context, { clusterId, name }, options);
    await sendCoreRequest(context, "cluster:forget", { clusterId });
    context.deps.out(context.translate(createMessage("cli/removed", { name })));
    return 0;
  },
};
