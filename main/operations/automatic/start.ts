import { setTimeout as pause } from "node:timers/promises";
import { autoRecoveryRecordSchema } from "../../../contract/model/automatic";
import { getFindingMessage } from "../../../contract/logic/findings";
import { formatMessage, getMessageTemplate } from "../../../contract/i18n/format-message";
import { getActiveMaintenance } from "../../monitor/problems/work/windows";
import { buildExitReasonCommand, parseExitReason } from "../../engines/shared/process/exit-reason";
import { getUserFacingMessage } from "../../base/ipc/user-facing-error";
import { createAutoRecoveryScheduler, type AutoRecoveryScheduler } from "./scheduler";
import type { AutoRecoveryDeps } from "./deps";
import { createPendingFencingWatcher, type PendingFencingWatcher } from "./fence-watcher";
import { tryConnectToHost } from "../../remote/ssh/connect-attempt";
import { catalogues } from "../../catalogue";
import { describeProbeError } from "../../remote/probe/run-probes";
import { openAuditLog } from "../../base/store/audit-log";
import { describeClusterState } from "../../reporting/alerts/concerns";
import type { LastLeaderStore } from "../../monitor/poll/leader-store";
import type { Notifier } from "../../reporting/alerts/notifier";
import type { LocalServices, Services } from "../../services";
import type { SharedFacts } from "../../recovery/team/shared-facts";
import type { RunFactRecorder } from "../../recovery/team/after-run";
import { findFactHold, getFenceKey, listAllPendingFences } from "../../recovery/team/fact-rules";
import { findReadOnlyScope } from "../../../contract/logic/read-only";

export { createStartCheckTracker, type StartCheckTracker } from "./start-check";

type AutoRecoveryServices = Pick<Services, "access" | "runner" | "fleet" | "monitor"> & {
  readonly facts: SharedFacts;
  readonly notifier: Notifier;
  readonly recorder: RunFactRecorder;
};

const exitStatusQueryLimits = {
  deadlineMs: 10_000,
  maxBytes: 4_096,
};

/** Connects the scheduler of automatic recoveries to the stores, the hosts and the notifications. */
export function startAutomaticRecovery(
  context: LocalServices & { readonly leaders: LastLeaderStore },
  { access, runner, fleet, monitor, notifier, facts, recorder }: AutoRecoveryServices,
): { readonly byItself: AutoRecoveryScheduler; readonly fences: PendingFencingWatcher } {
  const { clock, operator, announce, getDataPath, preferences } = context;
  const deps: AutoRecoveryDeps = {
    clock,
    runner,
    log: openAuditLog(getDataPath("by-itself.log"), autoRecoveryRecordSchema),
    getCluster: context.findCluster,
    fleet: fleet.listRows,
    findReadiness: context.leaders.findReadiness,
    isOff: (clusterId) =>
      findReadOnlyScope(preferences.read(), context.findCluster(clusterId)) !== null ||
      preferences.read().automaticOff === true ||
      context.findDataBlocker() !== null,
    howEnded: async ({ members }, name) => {
      const member = members.find((one) => one.member === name);
      if (member === undefined) return "untold";
      const command = buildExitReasonCommand(String(member.settings["control"] ?? ""));
      if (command === null) return "untold";
      return parseExitReason((await access.node(member.node).run(command, exitStatusQueryLimits)).stdout);
    },
    isMaintained: (cluster) => {
      const maintained = getActiveMaintenance(facts.listMaintenance(), clock.nowMs(), cluster);
      return cluster.nodes.some(({ node }) => maintained.has(node));
    },
    findSharedHold: (cluster, { kind, target }) => findFactHold(facts.getView(cluster), target, kind === "fence"),
    describeError: (error) => getUserFacingMessage(error) ?? describeProbeError(error, operator),
    describeReason: ({ finding }) => {
      const { language } = preferences.read();
      const catalogue = catalogues[language];
      return formatMessage(
        catalogue,
        language,
        getFindingMessage(finding, (code) => getMessageTemplate(catalogue, code) !== undefined),
      );
    },
    upcoming: (clusterId, upcoming) => {
      // Schedule a poll for the moment the countdown ends, because an automatic recovery can start only after a poll.
      monitor.pollAt(clusterId, upcoming?.heldBy === null ? upcoming.startsAt : null);
      announce("automatic:changed", { clusterId, upcoming });
    },
    call: (cluster, messages, isUrgent) =>
      notifier.noteRecovery(
        cluster,
        [...messages, ...(isUrgent ? describeClusterState(monitor.latest(cluster.clusterId)) : [])],
        isUrgent,
      ),
  };
  const fences = createPendingFencingWatcher({
    ...deps,
    runner,
    // An operator approved the fence with the failover, so the switch for automatic recoveries does not apply.
    isOff: (clusterId) => runner.explainReadOnly(clusterId) !== null || context.findDataBlocker() !== null,
    listPending: (cluster) => listAllPendingFences(facts.getView(cluster)),
    complete: async (cluster, fence) => {
      const comparison = await recorder.compareFenced(cluster, fence.member);
      await facts.closeFacts(cluster, [getFenceKey(fence)]);
      return comparison;
    },
    tryConnect: (node) => tryConnectToHost(access, node),
    pause: (ms) => pause(ms, undefined, { ref: false }),
    translate: (message) => {
      const { language } = preferences.read();
      return formatMessage(catalogues[language], language, message);
    },
  });
  return { byItself: createAutoRecoveryScheduler(deps), fences };
}
