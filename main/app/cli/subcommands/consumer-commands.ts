import { createMessage } from "../../../../contract/i18n/message";
import { parseRestoreTime } from "../../../../contract/logic/restore-time";
import { resetOffsetsAction, type OffsetReset } from "../../../../contract/model/consumers";
import { approvalOptions, approveAndRunPlan, checkApprovalOptions, requireWritableJournal } from "../approve-plan";
import { fetchFreshAssessment, rejectInvalidValue, sendCoreRequest } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { printTable } from "../output";

const columns = ["partition", "lag", "committed", "start", "end"] as const;

export const consumerCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "offsets",
    arguments: "<cluster> <group>",
    options: [],
    examples: ["offsets events billing"],
    access: "inspect",
    promptsForSecrets: true,
    run: async (context, [cluster = "", group = ""]) => {
      const { translate, deps } = context;
      const { clusterId } = await fetchFreshAssessment(context, cluster);
      const lag = await sendCoreRequest(context, "consumers:read", { clusterId, group });
      context.data(lag);
      deps.out(translate(createMessage("consumers/state", { group, state: lag.state })));
      if (lag.partitions.length === 0) deps.out(translate(createMessage("consumers/nothing-committed", { group })));
      else
        printTable(context, [
          columns.map((name) => translate(createMessage(`consumers/column.${name}`))),
          ...lag.partitions.map((one) => [
            `${one.topic}-${one.index}`,
            ...[one.lag, one.committed, one.start, one.end].map((offset) => String(offset ?? "?")),
          ]),
        ]);
      return lag.partitions.some(({ end }) => end === null) ? 1 : 0;
    },
  },
  {
    name: "offsets reset",
    arguments: "<cluster> <group> <position>",
    options: ["topic", ...approvalOptions],
    examples: [
      "offsets reset events billing earliest --dry-run",
      'offsets reset events billing "2026-03-02 14:00" --topic orders',
    ],
    access: "recover",
    promptsForSecrets: true,
    run: async (context, [cluster = "", group = "", position = ""], options) => {
      checkApprovalOptions(options);
      const reset = { to: parsePosition(position), ...(options.topic !== undefined && { topic: options.topic }) };
      await requireWritableJournal(context);
      const { clusterId, name } = await fetchFreshAssessment(context, cluster);
      const request = { clusterId, action: resetOffsetsAction, target: group, options: reset };
      return approveAndRunPlan(context, name, await context.core.handle("recovery:plan", request), options);
    },
  },
];

function parsePosition(text: string): OffsetReset["to"] {
  if (text === "earliest" || text === "latest") return text;
  return parseRestoreTime(text, Date.now()) ?? rejectInvalidValue("POSITION", text, "consumers/expected.position");
}
