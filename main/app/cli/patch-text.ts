// A patch's plan and report, for the terminal and as JSON.
import { createMessage, type Message, type MessageCode } from "../../../contract/i18n/message";
import {
  describeMove,
  describePatchPlan,
  describePatchRun,
  computeApprovalMs,
  listPatchFacts,
  groupLeftOut,
  listVersionChanges,
} from "../../../contract/logic/patch";
import { describeInterruptionLength } from "../../../contract/logic/rehearsal";
import type { HostProgress, LeaderMove, PatchPlan, PatchRun } from "../../../contract/model/patch";
import { quoteShellArgs } from "../../remote/ssh/quote";
import type { CommandOutput } from "./context";
import { addTranslatedText } from "./output";
import { formatPlanFacts } from "./run-text";
import { isUnfinished } from "../../../contract/logic/operation";
import type { Note } from "../../../contract/model/operation";

type Translate = (one: Message) => string;

const indent = (lines: readonly string[]): string[] =>
  lines.flatMap((one) => one.split("\n")).map((line) => `  ${line}`);

export function formatNote(translate: Translate, { name, message }: Note): string {
  return name === "" ? translate(message) : `${name}: ${translate(message)}`;
}

function formatSection(translate: Translate, heading: MessageCode, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [translate(createMessage(heading)), ...indent(lines)];
}

function formatLeftOut(translate: Translate, leftOut: PatchPlan["leftOut"]): readonly string[] {
  const lines = groupLeftOut(leftOut).flatMap(({ nodes, reasons, canInclude }) => {
    const options = quoteShellArgs(nodes.flatMap((node) => ["--accept-outage", node]));
    const hint = canInclude ? [translate(createMessage("patch/next.include", { options }))] : [];
    return [nodes.join(", "), ...indent([...reasons.map((one) => formatNote(translate, one)), ...hint])];
  });
  return formatSection(translate, "patch/heading.left-out", lines);
}

export function formatPatchPlan(translate: Translate, plan: PatchPlan): readonly string[] {
  const { waves, returns, work } = plan;
  const formatMove = (move: LeaderMove): string =>
    formatNote(translate, { name: move.name, message: describeMove(move) });
  const waveLines = waves.flatMap(({ hosts, moves }, at) => [
    `${at + 1}. ${hosts.map(({ node, clusters }) => `${node} (${clusters.join(", ")})`).join(", ")}`,
    ...moves.map((move) => `     ${formatMove(move)}`),
  ]);
  const facts = waves.length === 0 ? [] : formatPlanFacts(translate, listPatchFacts(plan));
  const approval = createMessage("operation/approval", { forMs: computeApprovalMs(work, Date.now()) });
  const notices = [...plan.outages, ...plan.notices].map((one) => formatNote(translate, one));
  return [
    translate(describePatchPlan(plan)),
    ...facts,
    ...indent(waveLines),
    ...formatSection(translate, "patch/heading.returns", returns.map(formatMove)),
    ...formatSection(translate, "patch/heading.notices", notices),
    ...formatLeftOut(translate, plan.leftOut),
    ...(work.lastStartAt === null ? [] : [translate(createMessage("patch/last-start", { at: work.lastStartAt }))]),
    ...(waves.length === 0 ? [] : [translate(approval)]),
  ];
}

export function formatPatchCommands(translate: Translate, plan: PatchPlan): readonly string[] {
  return plan.steps.flatMap(({ node, steps }) => [
    node,
    ...indent(
      steps.flatMap(({ name, title, node: host, runsAs, shown }) => [
        `${formatNote(translate, { name, message: title })} (${host}, ${runsAs})`,
        ...indent([shown]),
      ]),
    ),
    "",
  ]);
}

export function formatHostState(translate: Translate, { node, state }: HostProgress): string {
  return `${node}: ${translate(createMessage(`patch/host.${state}`))}`;
}

export function formatPatchReport(translate: Translate, run: PatchRun): readonly string[] {
  const formatNotes = (notes: readonly Note[]): string[] => notes.map((one) => formatNote(translate, one));
  const begun = run.hosts.filter(({ state }) => state !== "waiting");
  const waiting = run.hosts.filter(({ state }) => state === "waiting").map(({ node }) => node);
  const hosts = [
    ...begun.map((host) =>
      [
        formatHostState(translate, host),
        ...listVersionChanges(host),
        ...(host.needsNoReboot ? [translate(createMessage("patch/needs-no-reboot"))] : []),
      ].join("; "),
    ),
    ...(waiting.length === 0 ? [] : [`${waiting.join(", ")}: ${translate(createMessage("patch/host.waiting"))}`]),
  ];
  const interruptions = run.interruptions.map(
    ({ name, cause, length }) => `${name}: ${translate(describeInterruptionLength(length))} (${translate(cause)})`,
  );
  return [
    translate(describePatchRun(run)),
    ...indent(formatNotes([...run.problems, ...run.waitsFor])),
    ...formatSection(translate, "patch/heading.hosts", hosts),
    ...formatSection(translate, "patch/heading.interruptions", interruptions),
    ...formatSection(translate, "patch/heading.remains", formatNotes(run.remains)),
    ...formatLeftOut(translate, run.leftOut),
    ...listNextSteps(run).map(translate),
  ];
}

function listNextSteps(run: PatchRun): readonly Message[] {
  const { patchId, work, hosts } = run;
  const id = patchId.slice(0, 8);
  const hasWorkLeft = isUnfinished(run) || (run.endedBy === "start" && run.remains.length > 0);
  if (!hasWorkLeft) return [];
  if (work.outForMs !== null)
    return [createMessage("patch/next.return", { node: quoteShellArgs(hosts.map(({ node }) => node)) })];
  const abandon = createMessage("patch/next.abandon", { id });
  if (Date.now() <= run.approvedAt + run.approvalMs) return [createMessage("patch/next.continue", { id }), abandon];
  const open = hosts.filter(({ state }) => state !== "done").map(({ node }) => node);
  const command = quoteShellArgs(["evenkeel", "patch", ...open, ...listWorkOptions(work)]);
  return [...(open.length === 0 ? [] : [createMessage("patch/next.plan", { command })]), abandon];
}

function listWorkOptions({ command, reboots, rebootsIfNeeded }: PatchRun["work"]): readonly string[] {
  const reboot = rebootsIfNeeded ? "--reboot-if-needed" : "--reboot";
  return [...(command === "" ? [] : ["--command", command]), ...(reboots ? [reboot] : [])];
}

/** Gives every message in a plan, report or operation its text. */
export function toPatchJson(output: CommandOutput, value: object): unknown {
  const isMessage = (one: unknown): one is Message =>
    typeof one === "object" && one !== null && "code" in one && "facts" in one;
  return JSON.parse(JSON.stringify(value), (_name, one: unknown) =>
    isMessage(one) ? addTranslatedText(output, one) : one,
  );
}
