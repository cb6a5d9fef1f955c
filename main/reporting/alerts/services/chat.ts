// Sends alerts to Slack, DingTalk, WeCom and Feishu chat bots. All but Slack report errors in the body of an HTTP 200
// response.
import { createHmac } from "node:crypto";
import { z } from "zod";
import { createMessage } from "../../../../contract/i18n/message";
import { formatReportText } from "../report-text";
import { formatAlertText, listNotifiableEvents } from "../text";
import { postJson } from "./http";
import { successfulDelivery, type DeliveryResult, type OutgoingAlertMessage, type AlertService } from "./service";

interface ChatBot {
  readonly minIntervalMs: number;
  readonly maxTextBytes: number;
  escape(this: void, text: string): string;
  createPost(text: string, message: OutgoingAlertMessage): { readonly url: string; readonly body: object };
  checkBody(this: void, body: string): DeliveryResult;
}

function defineChatBot(robot: ChatBot): AlertService {
  return {
    minIntervalMs: robot.minIntervalMs,
    countBatch: (events) => events.length,
    send: (message) => {
      const events = listNotifiableEvents(message.events);
      if (events.length === 0) return Promise.resolve(successfulDelivery);
      const report = events[0]?.report;
      const text = report
        ? formatReportText(report, message.translator, robot.maxTextBytes, robot.escape)
        : formatAlertText(events, message.translator, robot.maxTextBytes, robot.escape);
      const { url, body } = robot.createPost(text, message);
      return postJson({ url, proxy: message.secrets.proxy, body: JSON.stringify(body) }, robot.checkBody);
    },
  };
}

/**
 * Replaces the special characters of mention tags (`<@id>`, `<at>`) with their full-width forms, so that alert text
 * cannot mention chat users. The chat services offer no way to escape these tags.
 */
function escapeMentions(text: string): string {
  return text.replaceAll("<", "＜").replaceAll(">", "＞").replaceAll("@", "＠");
}

const invalidReplyResult: DeliveryResult = { outcome: "failed", reason: createMessage("alerts/reply-unreadable") };
const replySchema = z.object({
  errcode: z.number().optional(),
  code: z.number().optional(),
  msg: z.string().optional(),
});

/**
 * Creates a function that converts the error code in a chat service's response to a delivery result. `rejectionCodes`
 * lists the permanent errors. `retryDelaysMs` maps each rate-limit code to its retry delay.
 */
function createErrorCodeCheck(
  rejectionCodes: readonly number[],
  retryDelaysMs: Readonly<Record<number, number>>,
): ChatBot["checkBody"] {
  return (body) => {
    let json: unknown;
    try {
      json = JSON.parse(body);
    } catch {
      return invalidReplyResult;
    }
    const reply = replySchema.safeParse(json).data;
    const code = reply?.errcode ?? reply?.code;
    if (code === undefined) return invalidReplyResult;
    if (code === 0) return successfulDelivery;
    // Feishu's code 9499 stands both for a bad request and for too many requests.
    const retryAfterMs = retryDelaysMs[code] ?? (/too many request/i.test(reply?.msg ?? "") ? 10_000 : undefined);
    if (retryAfterMs !== undefined)
      return { outcome: "failed", reason: createMessage("alerts/rate-limited", { code: String(code) }), retryAfterMs };
    const reason = createMessage("alerts/service-error", { code: String(code) });
    if (rejectionCodes.includes(code)) return { outcome: "rejected", reason };
    return { outcome: "failed", reason };
  };
}

export const slackService = defineChatBot({
  minIntervalMs: 1_000,
  maxTextBytes: 4_000,
  escape: (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;"),
  createPost: (text, { secrets }) => ({ url: secrets.url, body: { text, mrkdwn: false, unfurl_links: false } }),
  checkBody: (body) => (body.trim() === "ok" ? successfulDelivery : invalidReplyResult),
});

/**
 * Sends alerts to a DingTalk bot. Messages are spaced out, because DingTalk blocks a bot for ten minutes once it
 * exceeds 20 messages a minute.
 */
export const dingtalkService = defineChatBot({
  minIntervalMs: 3_500,
  maxTextBytes: 18_000,
  escape: escapeMentions,
  createPost: (content, { secrets, nowMs }) => {
    const url = new URL(secrets.url);
    if (secrets.key !== "") {
      url.searchParams.set("timestamp", String(nowMs));
      url.searchParams.set(
        "sign",
        createHmac("sha256", secrets.key).update(`${nowMs}\n${secrets.key}`).digest("base64"),
      );
    }
    return { url: url.href, body: { msgtype: "text", text: { content } } };
  },
  checkBody: createErrorCodeCheck([460101], { 410100: 610_000, 130101: 610_000 }),
});

export const wecomService = defineChatBot({
  minIntervalMs: 3_500,
  maxTextBytes: 2_048,
  escape: escapeMentions,
  createPost: (content, { secrets }) => ({ url: secrets.url, body: { msgtype: "text", text: { content } } }),
  checkBody: createErrorCodeCheck([40058], { 45009: 60_000 }),
});

/**
 * Sends alerts to a Feishu bot. Feishu signs requests in an unusual way: the timestamp (in seconds) and the secret form
 * the HMAC key, and the signed data is empty.
 */
export const feishuService = defineChatBot({
  minIntervalMs: 1_000,
  maxTextBytes: 9_000,
  escape: escapeMentions,
  createPost: (text, { secrets, nowMs }) => {
    const timestamp = String(Math.floor(nowMs / 1_000));
    const sign = createHmac("sha256", `${timestamp}\n${secrets.key}`).digest("base64");
    const signature = secrets.key === "" ? {} : { timestamp, sign };
    return { url: secrets.url, body: { ...signature, msg_type: "text", content: { text } } };
  },
  checkBody: createErrorCodeCheck([9499], { 11232: 60_000 }),
});
