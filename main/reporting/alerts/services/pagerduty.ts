// Client for PagerDuty's Events API v2. Alerts of one cluster and level that fire in the same poll share an incident, so
// a burst pages once. A later alert opens its own, because an acknowledged incident notifies nobody.
import type { AlertEvent } from "../state";
import { formatAlertHeadline, truncateBytes } from "../text";
import { postJson, rejectWebPage } from "./http";
import { successfulDelivery, type AlertService } from "./service";

const defaultUrl = "https://events.pagerduty.com";
/** These failures also raise an alert, whose incident is resolved when someone has dealt with them. */
const remindedCodes = ["request/by-itself-not-done", "request/fence-blocked"];
const severities = { critical: "critical", degraded: "error", unknown: "warning", watch: "warning" } as const;

function getIncidentKey({ clusterId, level, incident }: Pick<AlertEvent, "clusterId" | "level" | "incident">): string {
  return `evenkeel/${clusterId}/${level}${incident === undefined ? "" : `/${incident}`}`.slice(0, 255);
}

export const pagerDutyAlertService: AlertService = {
  minIntervalMs: 600,
  countBatch: ([first, ...rest]) => {
    if (first?.type !== "firing") return 1;
    const other = rest.findIndex((event) => event.type !== "firing" || getIncidentKey(event) !== getIncidentKey(first));
    return 1 + Math.min(50, other < 0 ? rest.length : other);
  },
  send: ({ events, active, secrets: { url, key, proxy }, translator }) => {
    const [first] = events;
    if (first === undefined) return Promise.resolve(successfulDelivery);
    const base = (url || defaultUrl).replace(/(\/v2\/enqueue)?\/?$/, "");
    const post = (path: string, body: object): ReturnType<typeof postJson> =>
      postJson({ url: base + path, proxy, body: JSON.stringify({ routing_key: key, ...body }) }, rejectWebPage);
    const payload = {
      summary: truncateBytes(formatAlertHeadline(first, translator), 1_024),
      source: first.cluster || "evenkeel",
      timestamp: new Date(first.at).toISOString(),
      custom_details: { findings: events.map(({ title, remedy }) => ({ title, remedy })) },
    };
    const incident = getIncidentKey(first);
    const trigger = (dedupKey: string, severity: string): ReturnType<typeof postJson> =>
      post("/v2/enqueue", { event_action: "trigger", dedup_key: dedupKey, payload: { ...payload, severity } });
    switch (first.type) {
      case "firing":
        return trigger(incident, severities[first.level]);
      case "test":
        return trigger(`evenkeel/test/${first.at}`, "info");
      case "resolved":
      case "withdrawn":
        if (active.some((alert) => getIncidentKey(alert) === incident)) return Promise.resolve(successfulDelivery);
        return post("/v2/enqueue", { event_action: "resolve", dedup_key: incident });
      case "recovery":
      case "heartbeat":
        if (first.level === "critical" && !remindedCodes.includes(first.code))
          return trigger(`evenkeel/${first.clusterId}/recovery/${first.at}`, "critical");
        // The key of a ruleset or an orchestration does not accept change events.
        if (key.startsWith("R")) return Promise.resolve(successfulDelivery);
        return post("/v2/change/enqueue", { payload });
    }
  },
};
