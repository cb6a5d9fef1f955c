import { formatSharedReason } from "../../../contract/logic/shared-text";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { RequestInput } from "../../../contract/ipc/channels";
import { createMessage } from "../../../contract/i18n/message";
import { sendCoreRequest, fetchFreshAssessment, UsageError, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { parseDurationMs } from "../duration";

const maxMaintenanceDays = 30;

/** Polls the clusters, or those of one host, for other installations' windows. Names the clusters that did not answer. */
async function readSharedWindows(context: CommandContext, node?: string): Promise<void> {
  const listClusters = async () =>
    (await sendCoreRequest(context, "fleet:read", undefined)).filter(
      ({ nodes }) => node === undefined || nodes.includes(node),
    );
  // A server polls anyway.
  const due = context.isAttached === true ? [] : await listClusters();
  await Promise.all(due.map(({ clusterId }) => context.core.handle("cluster:refresh", { clusterId })));
  const unread = (await listClusters()).filter(({ reachableNodeCount }) => !reachableNodeCount).map(({ name }) => name);
  if (unread.length === 0) return;
  const code = node === undefined ? "team/windows-unread" : "team/end-not-shared";
  context.deps.err(context.translate(createMessage(code, { clusters: formatNameList(unread) })));
}

async function beginMaintenance(context: CommandContext, request: RequestInput<"maintenance:begin">): Promise<void> {
  const { deps, translate } = context;
  // Poll the host's clusters first, to record the roles that should be restored after the maintenance.
  const fleet = await sendCoreRequest(context, "fleet:read", undefined);
  const affectedClusters = fleet.filter(({ nodes }) => nodes.includes(request.node));
  await Promise.all(affectedClusters.map(({ clusterId }) => fetchFreshAssessment(context, clusterId)));
  const windows = await sendCoreRequest(context, "maintenance:begin", request);
  if (windows.some(({ isLocalOnly }) => isLocalOnly)) return deps.err(translate(createMessage("team/not-stored")));
  const reason = formatSharedReason(request.reason);
  if (reason !== request.reason.replaceAll("\r\n", "\n"))
    deps.err(translate(createMessage("team/reason-changed", { reason })));
}

export const maintenanceCommand: CliCommandUsingBackend = {
  name: "maintenance",
  arguments: "[host]",
  options: ["for", "reason", "end"],
  examples: ['maintenance db-1 --for 30m --reason "kernel update"', "maintenance db-1 --end", "maintenance"],
  access: "read",
  run: async (context, [node], options) => {
    const { deps, translate } = context;
    const { reason = "", end } = options;
    if (node === undefined) {
      if (end || reason !== "" || options.for !== undefined)
        throw new UsageError([createMessage("cli/missing-argument", { name: "HOST" })]);
      await readSharedWindows(context);
    } else if (end) {
      await sendCoreRequest(context, "maintenance:end", { node });
      await readSharedWindows(context, node);
    } else {
      const forMs = parseDurationMs("--for", options.for ?? "1h", maxMaintenanceDays, "cli/expected.duration");
      if (reason === "") throw new UsageError([createMessage("cli/missing-option", { name: "--reason" })]);
      await beginMaintenance(context, { node, forMs, reason });
    }
    const all = await sendCoreRequest(context, "maintenance:list", undefined);
    context.data({
      maintenance: all.map((one) => ({
        host: one.node,
        untilMs: one.untilMs,
        reason: one.reason,
        operator: one.operator,
      })),
    });
    for (const one of all)
      deps.out(
        translate(createMessage("assess/InMaintenance", { node: one.node, untilMs: one.untilMs, reason: one.reason })),
      );
    return 0;
  },
};
