// `show` and `set` are about the servers' own settings. `settings` is about how Evenkeel connects to them.
import { createMessage } from "../../../../contract/i18n/message";
import {
  describePendingRestart,
  findPendingRestart,
  requestChange,
  requestRestart,
  requestUndo,
  type SettingPlanRequest,
} from "../../../../contract/logic/setting-change";
import { listSettingHistory } from "../../../../contract/logic/setting-history";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { SettingRow } from "../../../../contract/model/server-settings";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { approvalOptions, approveAndRunPlan, checkApprovalOptions, requireWritableJournal } from "../approve-plan";
import {
  failCommand,
  fetchFreshAssessment,
  resolveClusterId,
  sendCoreRequest,
  UsageError,
  type CommandContext,
} from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { addTranslatedText, printTable } from "../output";
import { readRuns } from "../read-runs";

function formatValues({ translate }: CommandContext, { values }: SettingRow): string {
  const show = (value: string | null): string =>
    value || translate(createMessage(value === null ? "verify/drift.default" : "setting/empty"));
  return values
    .map(({ members, running, next }) => {
      const text = next === null ? show(running) : `${show(running)} -> ${show(next)}`;
      return values.length === 1 ? text : `${formatNameList(members)}: ${text}`;
    })
    .join("; ");
}

export const showCommand: CliCommandUsingBackend = {
  name: "show",
  arguments: "<cluster> [pattern]",
  options: ["topic"],
  examples: ["show orders", "show orders max_conn", "show events retention --topic clicks"],
  access: "inspect",
  promptsForSecrets: true,
  run: async (context, [cluster = "", pattern = ""], { topic }) => {
    const { deps, translate } = context;
    const clusterId = await resolveClusterId(context, cluster);
    const asked = { clusterId, isFresh: true, ...(topic && { topic }) };
    const { rows, drift, notes, takenAt } = await sendCoreRequest(context, "server-settings:read", asked);
    const shown = rows.filter(({ name }) => name.toLowerCase().includes(pattern.toLowerCase()));
    const gaps = drift.gaps.map((gap) => ({ ...gap, reason: addTranslatedText(context, gap.reason) }));
    context.data({ cluster, takenAt, settings: shown, gaps });
    const pending = findPendingRestart(rows);
    if (pending.rows.length > 0) deps.out(translate(describePendingRestart(pending)));
    if (pending.rows.some(({ refusal }) => refusal === null))
      deps.out(`  ${quoteShellArgs(["evenkeel", "set", cluster, "--restart"])}`);
    const describeEffect = ({ takesEffect }: SettingRow): string =>
      takesEffect === null ? "-" : translate(createMessage(`setting/effect.${takesEffect}`));
    printTable(
      context,
      shown.map((row) => [row.name, describeEffect(row), formatValues(context, row)]),
    );
    if (shown.length === 0 && rows.length > 0) deps.out(translate(createMessage("setting/no-match", { pattern })));
    for (const { member, source, reason } of gaps)
      deps.out(`${translate(createMessage(`verify/drift.gap.${source}`, { member }))} ${reason.text}`);
    if (notes.length > 0) deps.out(notes.map(translate).join(" "));
    return drift.serverCount === 0 || gaps.length > 0 ? 3 : 0;
  },
};

export const setCommand: CliCommandUsingBackend = {
  name: "set",
  arguments: "<cluster> [name=value]",
  options: [...approvalOptions, "on", "topic", "restart", "undo"],
  examples: [
    "set orders work_mem=16MB",
    "set orders max_connections=400 --restart",
    "set events retention.ms=86400000 --topic clicks",
    "set orders work_mem --undo",
    "set orders --restart",
  ],
  access: "recover",
  promptsForSecrets: true,
  run: async (context, [cluster = "", assignment], options) => {
    checkApprovalOptions(options);
    const [, setting = "", value] = /^([^=]*)(?:=(.*))?$/s.exec(assignment ?? "") ?? [];
    const isRestartAlone = assignment === undefined && options.restart === true && !options.undo;
    const isUndo = options.undo === true && setting !== "" && value === undefined;
    const isChange = value !== undefined && !options.undo;
    if (!isChange && (!(isRestartAlone || isUndo) || options.on !== undefined))
      throw new UsageError([createMessage("setting/usage")]);
    await requireWritableJournal(context);
    const { clusterId, name } = await fetchFreshAssessment(context, cluster);
    const change = requestChange({ setting, value: value ?? "", ...readScope(options) });
    const wanted = isChange
      ? change
      : await (isUndo ? findUndo(context, clusterId, change.target) : findRestart(context, clusterId));
    return approveAndRunPlan(
      context,
      name,
      await context.core.handle("recovery:plan", { clusterId, ...wanted }),
      options,
    );
  },
};

function readScope({ topic = "", on = [], restart }: ParsedCliOptions) {
  return { topic, members: on, restarts: restart === true };
}

async function findUndo(context: CommandContext, clusterId: string, target: string): Promise<SettingPlanRequest> {
  const history = listSettingHistory(await readRuns(context, clusterId), []);
  const run = history.find((one) => one.canBeUndone && one.run?.target === target)?.run;
  return run ? requestUndo(run) : failCommand(context, createMessage("setting/undo.none", { target }));
}

async function findRestart(context: CommandContext, clusterId: string): Promise<SettingPlanRequest> {
  const { rows } = await sendCoreRequest(context, "server-settings:read", { clusterId, isFresh: false });
  const pending = findPendingRestart(rows).rows;
  const changeable = pending.filter(({ refusal }) => refusal === null);
  if (changeable.length === 0 && pending.length > 0)
    return failCommand(context, createMessage("setting/needs-ordinary-restart"));
  return requestRestart(changeable.map(({ name }) => name));
}
