import { request as requestHttp, type Agent } from "node:http";
import { request as requestHttps } from "node:https";
import { HttpProxyAgent } from "http-proxy-agent";
import { HttpsProxyAgent } from "https-proxy-agent";
import { createMessage } from "../../../../contract/i18n/message";
import { successfulDelivery, type DeliveryResult } from "./service";

export interface JsonPostRequest {
  readonly url: string;
  readonly proxy: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

interface Reply {
  readonly status: number;
  readonly retryAfter: string | undefined;
  readonly body: string;
}

const timeoutMs = 15_000;
const maxReplyBytes = 64 << 10;

/**
 * Sends one POST request, without retries or redirects. `checkBody` inspects a 2xx response, for services that report
 * errors in the body.
 */
export async function postJson(
  post: JsonPostRequest,
  checkBody: (body: string) => DeliveryResult = () => successfulDelivery,
): Promise<DeliveryResult> {
  let reply: Reply;
  try {
    reply = await send(post);
  } catch (error) {
    return { outcome: "failed", reason: createMessage("alerts/connection-failed", { code: readErrorCode(error) }) };
  }
  const { status, retryAfter, body } = reply;
  if (status >= 200 && status < 300) return checkBody(body);
  // Feishu also reports its rate limit with status 400.
  const inBody = status === 400 ? checkBody(body) : null;
  if (inBody?.outcome === "failed" && inBody.reason.code === "alerts/rate-limited") return inBody;
  const reason = createMessage(status >= 500 || status === 429 ? "alerts/http-unavailable" : "alerts/http-status", {
    status: String(status),
  });
  // Drop the message only for these HTTP statuses. Any other error is retried, because a wrong URL or token (401, 403,
  // 404) can be corrected.
  if ([400, 410, 413, 422].includes(status)) return { outcome: "rejected", reason };
  return { outcome: "failed", reason, retryAfterMs: /^\d+$/.test(retryAfter ?? "") ? Number(retryAfter) * 1_000 : 0 };
}

/** Returns only the error's code, because its message may contain the secret URL. */
export function readErrorCode(error: unknown): string {
  if (!(error instanceof Error)) return "unknown";
  if (error.name === "AbortError") return "ETIMEDOUT";
  return "code" in error && typeof error.code === "string" ? error.code : error.name;
}

function createAgent(url: URL, proxy: string): Agent | false {
  if (proxy === "") return false;
  return url.protocol === "https:" ? new HttpsProxyAgent(proxy) : new HttpProxyAgent(proxy);
}

function send({ url: text, proxy, body, headers }: JsonPostRequest): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const url = new URL(text);
    const signal = AbortSignal.timeout(timeoutMs);
    // Reject the promise on timeout. A request that is still waiting for its proxy has no socket, so it would not
    // report the abort itself.
    signal.addEventListener("abort", () => reject(new DOMException("timeout", "AbortError")));
    const options = {
      method: "POST",
      agent: createAgent(url, proxy),
      signal,
      headers: {
        "content-type": "application/json; charset=utf-8",
        "content-length": Buffer.byteLength(body),
        ...headers,
      },
    };
    const request = (url.protocol === "https:" ? requestHttps : requestHttp)(url, options, (response) => {
      let received = "";
      const finish = (): void =>
        resolve({ status: response.statusCode ?? 0, retryAfter: response.headers["retry-after"], body: received });
      response.setEncoding("utf8");
      response.on("data", (chunk: string) => {
        received += chunk;
        if (received.length <= maxReplyBytes) return;
        finish();
        response.destroy();
      });
      response.once("end", finish).once("error", reject);
    });
    request.on("error", reject).end(body);
  });
}

/** A proxy's login page also comes with status 200. */
export function rejectWebPage(body: string): DeliveryResult {
  return body.trimStart().startsWith("<")
    ? { outcome: "failed", reason: createMessage("alerts/reply-unreadable") }
    : successfulDelivery;
}
