"use strict";
// Takes the place of the app's core. It passes each request to `npm run demo`, which answers from the recordings.
const port = process.parentPort;

port.on("message", ({ data }) => {
  if (data.kind === "start") port.postMessage({ kind: "started" });
  if (data.kind === "request") void forwardRequest(data);
  if (data.kind === "close") process.exit(0);
});

async function forwardRequest({ id, name, argument }) {
  const { reply, events } = await askBackend(name, argument).catch((error) => ({
    reply: { ok: false, kind: "internal", sentence: { code: "demo/failed", facts: { problem: error.message } } },
    events: [],
  }));
  for (const event of events) port.postMessage({ kind: "event", ...event });
  port.postMessage({ kind: "reply", id, reply });
}

async function askBackend(name, argument) {
  const body = JSON.stringify({ name, argument });
  const response = await fetch(process.env.EVENKEEL_DEMO_BACKEND, { method: "POST", body });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}
