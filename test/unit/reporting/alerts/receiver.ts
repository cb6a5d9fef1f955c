import { once } from "node:events";
import { createServer } from "node:http";
import { onTestFinished } from "vitest";

/**
 * Starts a fake hosted service as an HTTP server on loopback. `reply` returns `[status, body, headers]` for each
 * request.
 */
export async function startReceiver(reply = (_request) => [200, "ok"]) {
  const requests = [];
  const server = createServer((request, response) => {
    const chunks = [];
    request.on("data", (chunk) => chunks.push(chunk));
    request.on("end", () => {
      const text = Buffer.concat(chunks).toString();
      const received = { url: request.url, headers: request.headers, text, json: JSON.parse(text) };
      requests.push(received);
      const [status, body, headers] = reply(received);
      response.writeHead(status, headers).end(body);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { requests, url: `http://127.0.0.1:${server.address().port}` };
}
