// Client for Prometheus Alertmanager's API v2. Labels identify an alert, so all values that can change are sent as
// annotations.
import type { AlertEvent } from "../state";
import { postJson, rejectWebPage } from "./http";
import type { OutgoingAlertMessage, AlertService } from "./service";

const alertsApiPath = "/api/v2/alerts";
/** Alertmanager resolves an alert that is not sent again within this time. */
const lifetimeMs = 10 * 60_000;

function describeEvent(event: AlertEvent, { channel, nowMs }: OutgoingAlertMessage): object {
  const { type, cluster, engine, environment, code, subject, level, title, remedy } = event;
  const hasEnded = type === "resolved" || type === "withdrawn";
  const alertname = {
    recovery: "EvenkeelAutomaticRecovery",
    heartbeat: "EvenkeelHeartbeat",
    test: "EvenkeelTest",
  }[type as string];
  const severity = alertname !== undefined && level !== "critical" ? "info" : level;
  const labels = {
    alertname: alertname ?? code.split("/").at(-1),
    cluster,
    engine,
    environment,
    code,
    subject,
    severity,
  };
  const expiresInMs = type === "heartbeat" ? Math.max(lifetimeMs, 2 * channel.heartbeatMinutes * 60_000) : lifetimeMs;
  return {
    labels: Object.fromEntries(Object.entries(labels).filter(([, value]) => Boolean(value))),
    annotations: { summary: title, ...(remedy !== "" && { description: remedy }) },
    // Clamp the start time, because Alertmanager rejects an alert that ends before it starts. That could happen after
    // the clock was set back.
    startsAt: new Date(Math.min(event.startedAt, event.at, nowMs)).toISOString(),
    endsAt: new Date(hasEnded ? event.at : nowMs + expiresInMs).toISOString(),
  };
}

export const alertmanagerService: AlertService = {
  minIntervalMs: 0,
  repeatEveryMs: 60_000,
  countBatch: (events) => Math.min(events.length, 200),
  send: (message) => {
    const { url, proxy } = message.secrets;
    const latest = new Map(message.events.map((event) => [event.key, event]));
    const body = JSON.stringify([...latest.values()].map((event) => describeEvent(event, message)));
    return postJson(
      { url: url.endsWith(alertsApiPath) ? url : url.replace(/\/?$/, alertsApiPath), proxy, body },
      rejectWebPage,
    );
  },
};
