import { createMessage } from "../../../../contract/i18n/message";
import { describeClientCheck } from "../../../../contract/logic/statements/client-check";
import type { Assessment } from "../../../../contract/model/assessment";
import { defaultQueryLimitMs } from "../../../../contract/model/client-check";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { approvalOptions, approveAndRunPlan, checkApprovalOptions, requireWritableJournal } from "../approve-plan";
import {
  fetchFreshAssessment,
  joinSentences,
  resolveClusterId,
  sendCoreRequest,
  UsageError,
  type CommandContext,
} from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { addTranslatedText } from "../output";

export const clientCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "clients",
    arguments: "[cluster]",
    assumesOnlyCluster: true,
    options: [],
    examples: ["clients orders"],
    access: "read",
    isBrief: true,
    promptsForSecrets: true,
    run: (context, [name = ""]) => showClientCheck(context, name),
  },
  ...(["install", "remove"] as const).map((verb): CliCommandUsingBackend => ({
    name: `clients ${verb}-canary`,
    arguments: "<cluster>",
    options: approvalOptions,
    examples: [`clients ${verb}-canary orders`],
    access: "recover",
    promptsForSecrets: true,
    run: (context, [name = ""], options) => planCanary(context, name, verb === "install", options),
  })),
  {
    name: "clients set-query",
    arguments: "<cluster> <account> <statement>",
    options: ["database", "time-limit"],
    examples: ['clients set-query orders shop "SELECT id FROM carts LIMIT 1" --database shop'],
    access: "read",
    promptsForSecrets: true,
    run: async (context, [name = "", user = "", statement = ""], { database = "", "time-limit": limit }) => {
      const query = { statement, user, database, timeLimitMs: parseTimeLimitMs(limit) };
      await sendCoreRequest(context, "client-check:set-query", {
        clusterId: await resolveClusterId(context, name),
        query,
      });
      return showClientCheck(context, name);
    },
  },
  {
    name: "clients remove-query",
    arguments: "<cluster>",
    options: [],
    examples: ["clients remove-query orders"],
    access: "read",
    run: async (context, [name = ""]) => {
      const clusterId = await resolveClusterId(context, name);
      await sendCoreRequest(context, "client-check:set-query", { clusterId, query: null });
      context.data({ query: null });
      context.deps.out(context.translate(createMessage("cli/query-removed", { name })));
      return 0;
    },
  },
];

function parseTimeLimitMs(seconds: string | undefined): number {
  if (seconds === undefined) return defaultQueryLimitMs;
  const limitMs = Math.round(Number(seconds) * 1_000);
  if (limitMs >= 100 && limitMs <= 30_000) return limitMs;
  throw new UsageError([createMessage("cli/time-limit-invalid", { value: seconds })]);
}

async function planCanary(
  context: CommandContext,
  cluster: string,
  isInstalling: boolean,
  options: ParsedCliOptions,
): Promise<number> {
  checkApprovalOptions(options);
  await requireWritableJournal(context);
  const { clusterId, name } = await fetchFreshAssessment(context, cluster);
  const reply = await context.core.handle("client-check:plan-canary", { clusterId, isInstalling });
  return approveAndRunPlan(context, name, reply, options);
}

async function showClientCheck(context: CommandContext, cluster: string): Promise<number> {
  const { name, clientCheck } = await fetchFreshAssessment(context, cluster);
  context.data({ name, clientCheck: toClientCheckJson(context, clientCheck) });
  if (clientCheck === undefined) return 3;
  const { connect, depths, canary, query } = clientCheck;
  for (const line of describeClientCheck(clientCheck))
    context.deps.out(line.map(context.translate).reduce(joinSentences));
  const command = quoteShellArgs(["evenkeel", "clients", "install-canary", name]);
  if (canary === undefined && depths.includes("canary"))
    context.deps.out(context.translate(createMessage("access/canary.offer", { command })));
  const states = [canary?.state, query?.state];
  if (connect.closed.length > 0 || states.includes("failing")) return 2;
  return connect.open.length === 0 || states.includes("unknown") || states.includes("unusable") ? 3 : 0;
}

export function toClientCheckJson(context: CommandContext, status: Assessment["clientCheck"]): object | null {
  if (status === undefined) return null;
  const { connect, canary, query } = status;
  return {
    connect,
    canary: canary ? { ...canary, reason: canary.reason && addTranslatedText(context, canary.reason) } : null,
    query: query ? { ...query, reason: query.reason && addTranslatedText(context, query.reason) } : null,
  };
}
