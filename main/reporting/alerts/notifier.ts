import type { ClusterSummary } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import { formatMessage } from "../../../contract/i18n/format-message";
import { buildTrayStatusSummary } from "./attention";
import { buildAlarmNotification, createClusterAlarmEvaluator, areNotificationsSilenced } from "./alarms";
import { catalogues } from "../../catalogue";
import { findActiveMute } from "./mutes";
import type { LocalServices } from "../../services";
import type { Assessment } from "../../../contract/model/assessment";
import type { Message } from "../../../contract/i18n/message";
import type { AlertingSubsystem } from "./alerting";

/**
 * Notifies the user of cluster problems and automatic recoveries through desktop notifications, the tray icon and the
 * alert channels.
 */
export interface Notifier {
  readonly notePoll: (assessment: Assessment) => void;
  readonly noteFleet: (rows: readonly ClusterSummary[]) => void;
  /**
   * Sends a notification about an automatic recovery. Urgent notifications are also sent during quiet hours and for
   * muted clusters.
   */
  readonly noteRecovery: (cluster: Cluster, messages: readonly Message[], isUrgent: boolean) => void;
}

export function createNotifier(
  { clock, preferences, mutes, announce }: LocalServices,
  alerting: AlertingSubsystem,
): Notifier {
  const isMuted = (clusterId: string): boolean => findActiveMute(mutes.read(), clusterId, clock.nowMs()) !== null;
  const isQuiet = (): boolean => {
    const now = new Date(clock.nowMs());
    return areNotificationsSilenced(preferences.read(), now.getHours() * 60 + now.getMinutes());
  };
  const checkAlarm = createClusterAlarmEvaluator(isQuiet, isMuted);
  let lastAttentionJson = "";
  return {
    notePoll: (assessment) => {
      alerting.notePoll(assessment);
      const alarm = checkAlarm(assessment);
      const { language } = preferences.read();
      if (alarm !== null) announce("alarm:raised", buildAlarmNotification(alarm, catalogues[language], language));
    },
    noteFleet: (rows) => {
      const { language } = preferences.read();
      const attention = buildTrayStatusSummary(rows, clock.nowMs(), catalogues[language], language);
      const attentionJson = JSON.stringify(attention);
      if (attentionJson !== lastAttentionJson) announce("attention:changed", attention);
      lastAttentionJson = attentionJson;
    },
    noteRecovery: (cluster, messages, isUrgent) => {
      alerting.noteRecovery(cluster, messages, isUrgent);
      const { clusterId, name } = cluster;
      const { language, notifies } = preferences.read();
      const body = messages.map((one) => formatMessage(catalogues[language], language, one)).join(" ");
      const shouldNotify = isUrgent ? notifies !== false : !isQuiet() && !isMuted(clusterId);
      if (shouldNotify) announce("alarm:raised", { clusterId, kind: "by-itself", isUrgent, title: name, body });
    },
  };
}
