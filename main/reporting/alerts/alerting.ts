// Sets up alerting in the core: loads the alert channels, reads their secrets and reports their status to the UI.
import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { findCausingClusterId } from "../../../contract/logic/platform";
import { join } from "node:path";
import { z } from "zod";
import {
  alertChannelSchema,
  savedSecretPlaceholder,
  alertChannelSecretFields,
  type AlertChannel,
  type AlertChannelStatus,
} from "../../../contract/model/alerts";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import { redact } from "../../../contract/logic/redact";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { validateAlertChannel, isLiteralSecret } from "./channel-check";
import { createAlertDispatcher, type AlertDispatcherDeps } from "./dispatcher";
import { alertStateSchema, emptyAlertState } from "./state";
import { createAlertTranslator, type AlertTranslator } from "./text";
import { tryAcquireLock, type LockResult } from "../../base/store/lock";
import { areNotificationsSilenced } from "./alarms";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import { catalogues } from "../../catalogue";
import type { LocalServices } from "../../services";
import type { SecretVault } from "../../base/store/secrets";
import { findActiveMute } from "./mutes";
import { type ReportScheduleDeps, queueDueReports, reportCheckIntervalMs } from "./report-schedule";
import { logStoreFailure } from "../../base/store/store-error";

type AlertingDeps = Pick<
  LocalServices,
  "core" | "clock" | "inventory" | "preferences" | "mutes" | "announce" | "state"
> &
  Pick<AlertDispatcherDeps, "listConcerns" | "isRecovering" | "isPolling"> & {
    readonly readReport: ReportScheduleDeps["readReport"];
    readonly vault: SecretVault;
  };

export interface AlertingSubsystem {
  readonly requests: Pick<IpcRequestHandlers, Extract<keyof IpcRequestHandlers, `alerts:${string}`>>;
  listStatus(this: void): readonly AlertChannelStatus[];
  notePoll(assessment: Assessment): void;
  noteRecovery(cluster: Cluster, messages: readonly Message[], hasFailed: boolean): void;
  close(): Promise<void>;
}

const tickMs = 1_000;

export function startAlerting(deps: AlertingDeps): AlertingSubsystem {
  const { core, clock, inventory, preferences, vault, state } = deps;
  const channels = state.openDocument({ kind: "alert-channels", schema: z.array(alertChannelSchema) }, []);
  let lock: LockResult | null = null;
  const getAlertTranslator = (): AlertTranslator => {
    const { language } = preferences.read();
    return createAlertTranslator(catalogues[language], language);
  };
  const listStatus = (): AlertChannelStatus[] => channels.read().map((channel) => dispatcher.readStatus(channel));
  const dispatcher = createAlertDispatcher({
    stored: state.openDocument({ kind: "alert-queue", schema: alertStateSchema }, emptyAlertState),
    readChannels: () => channels.read(),
    readClusters: () => inventory.read(),
    getAlertTranslator,
    nowMs: () => clock.nowMs(),
    hostName: hostname(),
    listConcerns: () => deps.listConcerns(),
    isRecovering: (clusterId) => deps.isRecovering(clusterId),
    isPolling: () => deps.isPolling(),
    isMuted: (clusterId) => findActiveMute(deps.mutes.read(), clusterId, clock.nowMs()) !== null,
    environment: process.env,
    readStored: async (channel, field) =>
      (await vault.find({ kind: "alert-channel", channel, field }))?.toString() ?? null,
    claimSending: () => {
      if (!core.watch) return false;
      try {
        if (lock?.kind !== "held")
          lock = tryAcquireLock(join(core.userDataDirectory, "alert-queue.lock"), randomUUID());
        return lock.kind === "held";
      } catch (error) {
        // If the lock file cannot be written (for example, the disk is full), send alerts anyway. At worst, a second
        // Evenkeel process sends a duplicate.
        reportFault(error);
        return true;
      }
    },
    statusChanged: (status) => deps.announce("alerts:changed", status),
    storeFailed: (error) => logStoreFailure("alerts", error),
  });
  const timer = core.watch ? setInterval(() => void dispatcher.tick().catch(reportFault), tickMs) : undefined;

  const checkReports = (): void =>
    void queueDueReports(
      { dispatcher, readChannels: () => channels.read(), readReport: deps.readReport },
      clock.nowMs(),
    ).catch(reportFault);
  const reportTimer = core.watch ? setInterval(checkReports, reportCheckIntervalMs) : undefined;

  function findChannel(name: string): AlertChannel {
    const found = channels.read().find((channel) => channel.name === name);
    if (found === undefined) throw new RequestError("not-found", createMessage("alerts/channel-unknown", { name }));
    return found;
  }

  async function moveSecretsToKeyStorage(channel: AlertChannel): Promise<AlertChannel> {
    const stored = { ...channel };
    for (const field of alertChannelSecretFields.filter((one) => isLiteralSecret(channel, one))) {
      if ((await vault.read()).storage.kind === "none")
        throw new RequestError("refused", createMessage("alerts/no-key-storage", { field }));
      await vault.keep({ kind: "alert-channel", channel: channel.name, field }, Buffer.from(channel[field]));
      stored[field] = savedSecretPlaceholder;
    }
    return stored;
  }

  async function forgetSecrets(before: AlertChannel, after: AlertChannel | null): Promise<void> {
    for (const field of alertChannelSecretFields.filter(
      (one) => before[one] === savedSecretPlaceholder && after?.[one] !== savedSecretPlaceholder,
    ))
      await vault.forget({ kind: "alert-channel", channel: before.name, field });
  }

  return {
    requests: {
      "alerts:list": () => Promise.resolve(listStatus()),
      "alerts:save": async ({ channel, replace }) => {
        const before = channels.read().find(({ name }) => name === channel.name);
        const problem =
          before !== undefined && !replace
            ? createMessage("alerts/channel-exists", { name: channel.name })
            : validateAlertChannel(channel);
        if (problem !== null) throw new RequestError("refused", problem);
        const stored = await moveSecretsToKeyStorage(channel);
        await channels.update((all) =>
          [...all.filter(({ name }) => name !== stored.name), stored].sort((one, other) =>
            one.name.localeCompare(other.name),
          ),
        );
        if (before !== undefined) await forgetSecrets(before, stored);
        return listStatus();
      },
      "alerts:remove": async ({ name }) => {
        const before = findChannel(name);
        await channels.update((all) => all.filter((channel) => channel.name !== name));
        await forgetSecrets(before, null);
        return listStatus();
      },
      "alerts:test": async ({ name, sendsReport }) => {
        const channel = findChannel(name);
        if (sendsReport && channel.report === undefined)
          throw new RequestError("refused", createMessage("service/not-scheduled", { name }));
        const before = dispatcher.readReportedRisks(channel);
        const built =
          sendsReport && channel.report && (await deps.readReport(channel, channel.report, clock.nowMs(), before));
        const delivery = await dispatcher.sendTest(channel, built?.report);
        return { problem: delivery.outcome === "delivered" ? (delivery.warning ?? null) : delivery.reason };
      },
    },
    listStatus,
    notePoll: (assessment) => {
      if (channels.read().length === 0) return;
      const cluster = inventory.read().find(({ clusterId }) => clusterId === assessment.clusterId);
      if (cluster === undefined) return;
      const now = new Date(clock.nowMs());
      // Check for quiet hours only. `notifies` is forced to true, because turning off desktop notifications must not
      // silence alert channels such as e-mail.
      const isQuiet = areNotificationsSilenced(
        { ...preferences.read(), notifies: true },
        now.getHours() * 60 + now.getMinutes(),
      );
      const isMuted = findActiveMute(deps.mutes.read(), cluster.clusterId, now.getTime()) !== null;
      const causeId = assessment.findings.map(findCausingClusterId).find(Boolean);
      const cause = inventory
        .read()
        .find(
          ({ clusterId }) =>
            clusterId === causeId && findActiveMute(deps.mutes.read(), clusterId, now.getTime()) === null,
        );
      dispatcher.notePoll({
        cluster,
        assessment,
        isQuiet,
        cause,
        isMuted,
      });
    },
    noteRecovery: (cluster, messages, hasFailed) => {
      const translator = getAlertTranslator();
      const text = messages.map((message) => translator.format(message)).join(" ");
      dispatcher.noteRecovery(cluster, { code: messages[0]?.code ?? "", text, hasFailed });
    },
    close: async () => {
      clearInterval(timer);
      clearInterval(reportTimer);
      await dispatcher.close();
      if (lock?.kind === "held") lock.release();
    },
  };
}

let lastFault = "";

/**
 * Logs an error unless it is the same as the previous one. Alert dispatch runs every second, so a persistent error
 * would otherwise flood the log.
 */
function reportFault(error: unknown): void {
  const fault = `alerts: ${redact(String(error))}`;
  if (fault !== lastFault) console.error(fault);
  lastFault = fault;
}
