// A generic webhook, signed as the Standard Webhooks specification describes.
import { createHash, createHmac } from "node:crypto";
import type { AlertEvent } from "../state";
import { postJson } from "./http";
import type { AlertService } from "./service";

const maxBodyBytes = 19_000;
const keyPrefix = "whsec_";

function describeEvent(event: AlertEvent): object {
  const { type, key, cluster, engine, environment, code, subject, level, title, remedy } = event;
  const times = { startedAt: new Date(event.startedAt).toISOString(), at: new Date(event.at).toISOString() };
  return {
    type,
    alertId: computeDigest(key),
    cluster,
    engine,
    environment,
    code,
    subject,
    level,
    title,
    remedy,
    ...times,
    ...(event.report && { type: "report", report: { ...event.report.data, sections: event.report.sections } }),
  };
}

function computeDigest(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 32);
}

export const webhookAlertService: AlertService = {
  minIntervalMs: 0,
  countBatch: (events) => {
    let bytes = 0;
    const firstTooMany = events.findIndex(
      (event) => (bytes += Buffer.byteLength(JSON.stringify(describeEvent(event))) + 1) > maxBodyBytes,
    );
    return firstTooMany < 0 ? events.length : Math.max(1, firstTooMany);
  },
  send: ({ events, secrets: { url, key, proxy }, nowMs }) => {
    const body = JSON.stringify({ schema: "evenkeel-alerts/1", events: events.map(describeEvent) });
    const id = `msg_${computeDigest(events.map((event) => event.id).join("\n"))}`;
    const timestamp = String(Math.floor(nowMs / 1_000));
    const secret = key.startsWith(keyPrefix) ? Buffer.from(key.slice(keyPrefix.length), "base64") : key;
    const signature = createHmac("sha256", secret).update(`${id}.${timestamp}.${body}`).digest("base64");
    const headers = {
      "webhook-id": id,
      "webhook-timestamp": timestamp,
      ...(key !== "" && { "webhook-signature": `v1,${signature}` }),
    };
    return postJson({ url, proxy, body, headers });
  },
};
