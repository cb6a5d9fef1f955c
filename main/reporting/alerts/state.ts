// The schema of the alerting state on disk. Active alerts and the outgoing queues share one record, so that a crash
// cannot leave an alert marked as sent but missing from its queue.
import { z } from "zod";
import {
  alertLevelSchema,
  alertChannelStatusSchema,
  reportedRisksSchema,
  serviceReportSchema,
} from "../../../contract/model/alerts";
import { environmentSchema } from "../../../contract/model/inventory";

const alertSchema = z.object({
  /** Identifies the alert. The key stays the same from firing to resolution. */
  key: z.string(),
  clusterId: z.string(),
  cluster: z.string(),
  engine: z.string(),
  environment: environmentSchema.nullable(),
  code: z.string(),
  /**
   * The server, host or object (such as a partition) that the alert is about. Empty if the alert concerns the whole
   * cluster.
   */
  subject: z.string(),
  level: alertLevelSchema,
  title: z.string(),
  remedy: z.string(),
  startedAt: z.number(),
  /** Tells apart the PagerDuty incidents of one cluster and level. */
  incident: z.string().optional(),
});
export type Alert = z.infer<typeof alertSchema>;
/** All that decides when an alert fires and ends. */
export type AlertIdentity = Pick<Alert, "key" | "code" | "subject" | "level" | "startedAt">;

const eventSchema = alertSchema.extend({
  id: z.string(),
  /**
   * The event type. `withdrawn` means that the alert ended without being resolved, because its level changed or its
   * cluster was removed.
   */
  type: z.enum(["firing", "resolved", "withdrawn", "recovery", "heartbeat", "test"]),
  at: z.number(),
  /** Set on a scheduled report, which is delivered like a test. */
  report: serviceReportSchema.optional(),
  /** The recipients that the mail server deferred, if the others have the event already. */
  recipients: z.array(z.string()).optional(),
});
export type AlertEvent = z.infer<typeof eventSchema>;

const activeAlertSchema = alertSchema.extend({
  /** The channels on which this alert has been queued. */
  channels: z.array(z.string()),
  /** The hosts that were unreachable when the finding was last seen. */
  unreachableNodes: z.array(z.string()),
  /** The number of consecutive polls in which the problem behind this alert was confirmed to be gone. */
  clearPolls: z.number(),
  /** When the alert was last sent. Set only for one that is repeated until a person acts. */
  remindedAt: z.number().optional(),
});
export type ActiveAlert = z.infer<typeof activeAlertSchema>;

const queueSchema = alertChannelStatusSchema.pick({ lastDeliveredAt: true, failure: true, dropped: true }).extend({
  channel: z.string(),
  events: z.array(eventSchema),
  /**
   * The number of queued events in the message that last failed to send, so that the retry contains the same events. 0
   * if no retry is pending.
   */
  retriedCount: z.number(),
  failedAttempts: z.number(),
  notBefore: z.number(),
  lastHeartbeatAt: z.number().nullable(),
  /** The end of the last period that was reported. */
  lastReportAt: z.number().optional(),
  reportedRisks: z.array(reportedRisksSchema).optional(),
});
export type ChannelQueue = z.infer<typeof queueSchema>;

/** An alert that a mute or quiet hours have kept from a channel. */
export const heldAlertSchema = alertSchema
  .pick({ key: true, clusterId: true, code: true, subject: true, level: true, title: true, startedAt: true })
  .extend({ channel: z.string(), unreachableNodes: z.array(z.string()) });
export type HeldAlert = z.infer<typeof heldAlertSchema>;

export const alertStateSchema = z.object({
  active: z.array(activeAlertSchema),
  queues: z.array(queueSchema),
  held: z.array(heldAlertSchema).optional(),
});
export type AlertState = z.infer<typeof alertStateSchema>;

export const emptyAlertState: AlertState = { active: [], queues: [] };

export function getChannelQueue({ queues }: AlertState, channel: string): ChannelQueue {
  const empty = { events: [], retriedCount: 0, failedAttempts: 0, notBefore: 0, dropped: [] };
  return (
    queues.find((queue) => queue.channel === channel) ?? {
      ...empty,
      channel,
      lastDeliveredAt: null,
      lastHeartbeatAt: null,
      failure: null,
    }
  );
}

export function updateChannelQueue(
  state: AlertState,
  channel: string,
  change: (queue: ChannelQueue) => ChannelQueue,
): AlertState {
  const others = state.queues.filter((queue) => queue.channel !== channel);
  return { ...state, queues: [...others, change(getChannelQueue(state, channel))] };
}

export function createAlertEvent(alert: Alert, type: AlertEvent["type"], at: number): AlertEvent {
  // Parse with `alertSchema` to strip the extra tracking fields of an `ActiveAlert`, such as its channel list.
  return { ...alertSchema.parse(alert), type, at, id: `${alert.key} ${type} ${at}` };
}
