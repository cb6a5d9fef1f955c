import { formatValueWithUnit } from "../../../../contract/i18n/format";
import { createMessage } from "../../../../contract/i18n/message";
import {
  buildSessionPlanRequest,
  describeLockQueue,
  describeSessionState,
  formatClient,
  listSessionActs,
} from "../../../../contract/logic/sessions";
import {
  sessionActs,
  type ListedSession,
  type SessionAct,
  type SessionList,
} from "../../../../contract/model/sessions";
import {
  approvalOptions,
  approveAndRunPlan,
  checkApprovalOptions,
  printPlanRefusalReasons,
  requireWritableJournal,
} from "../approve-plan";
import { fetchFreshAssessment, rejectInvalidValue, sendCoreRequest, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { printTable } from "../output";

const listCommand: CliCommandUsingBackend = {
  name: "sessions",
  arguments: "<cluster> <server>",
  options: ["idle", "filter"],
  examples: ["sessions orders db-1", "sessions orders db-1 --filter reporting"],
  access: "inspect",
  promptsForSecrets: true,
  run: async (context, [cluster = "", member = ""], { idle: includesIdle, filter }) => {
    const { clusterId, name } = await fetchFreshAssessment(context, cluster);
    const list = await sendCoreRequest(context, "sessions:read", { clusterId, member, includesIdle, filter });
    context.data(list);
    printSessions(context, name, list);
    return 0;
  },
};

export const sessionCommands: readonly CliCommandUsingBackend[] = [
  listCommand,
  ...sessionActs.map(defineSessionCommand),
];

function defineSessionCommand(act: SessionAct): CliCommandUsingBackend {
  return {
    name: `sessions ${act}`,
    arguments: "<cluster> <server> <session>",
    options: approvalOptions,
    examples: [`sessions ${act} orders db-1 1603`, `sessions ${act} orders db-1 1603 --dry-run`],
    access: "recover",
    promptsForSecrets: true,
    run: async (context, [cluster = "", member = "", id = ""], options) => {
      checkApprovalOptions(options);
      if (!/^\d{1,15}$/.test(id)) return rejectInvalidValue("SESSION", id, "sessions/expected.id");
      await requireWritableJournal(context);
      const { clusterId, name } = await fetchFreshAssessment(context, cluster);
      const [session] = (await sendCoreRequest(context, "sessions:read", { clusterId, member, id })).rows;
      const facts = { name, member, id };
      if (session === undefined) return printPlanRefusalReasons(context, [createMessage("sessions/not-listed", facts)]);
      if (act === "cancel" && session.isClient && !listSessionActs(session).includes(act))
        return printPlanRefusalReasons(context, [createMessage("sessions/nothing-to-cancel", facts)]);
      const request = { clusterId, ...buildSessionPlanRequest(act, member, session) };
      return approveAndRunPlan(context, name, await context.core.handle("recovery:plan", request), options);
    },
  };
}

const columns = ["id", "client", "database", "state", "for", "statement"] as const;

export function printSessions(context: CommandContext, name: string, list: SessionList): void {
  const { member, queue, activeCount, idleCount, rows, matchCount, notes } = list;
  const { translate, deps } = context;
  if (queue !== null) deps.out(describeLockQueue(member, queue).map(translate).join(" "));
  if (queue?.holder?.isClient === true)
    deps.out(translate(createMessage("sessions/hint.end", { name, member, id: queue.holder.id })));
  if (queue !== null) deps.out("");
  const counts = translate(createMessage("sessions/counts", { activeCount, idleCount }));
  deps.out(
    translate(
      createMessage("parts/labelled", {
        title: translate(createMessage("sessions/title.on", { member })),
        text: counts,
      }),
    ),
  );
  if (rows.length > 0)
    printTable(context, [
      columns.map((column) => translate(createMessage(`sessions/column.${column}`))),
      ...rows.map((session) => formatSession(context, session)),
    ]);
  if (matchCount > rows.length)
    deps.out(translate(createMessage("sessions/more", { shown: rows.length, count: matchCount })));
  for (const note of notes) deps.out(translate(note));
}

const maxIndent = 5;

function formatSession({ translate, language }: CommandContext, session: ListedSession): readonly string[] {
  const { id, depth, blockedCount: count, database, forMs, statement } = session;
  const state = translate(describeSessionState(session));
  return [
    depth === 0 ? id : `${"  ".repeat(Math.min(depth - 1, maxIndent))}└ ${id}`,
    formatClient(session),
    database ?? "-",
    depth === 0 && count > 0 ? translate(createMessage("sessions/blocks", { state, count })) : state,
    forMs === null ? "-" : formatValueWithUnit(forMs, "duration", language),
    statement ?? "-",
  ];
}
