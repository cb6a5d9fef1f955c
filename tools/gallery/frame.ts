import type { Place } from "../../renderer/state/place";
import type { Wish } from "./recorded-core";

/** Runs the real UI with a fake IPC bridge whose responses come from recordings. */
const asked = new URLSearchParams(location.search);
const wish = JSON.parse(asked.get("wish") ?? "{}") as Wish;

/** Responses that a benchmark sets to override the recorded ones, keyed by request name. */
const given: Record<string, unknown> = {};

async function request(name: string, taken: unknown): Promise<unknown> {
  if (name in given) return { ok: true, value: given[name] };
  const response = await fetch(`/recorded/${encodeURIComponent(name)}`, {
    method: "POST",
    body: JSON.stringify({ taken, wish }),
  });
  return response.json();
}

const listeners = new Map<string, Set<(told: unknown) => void>>();

function listen(name: string, listener: (told: unknown) => void): () => void {
  const those = listeners.get(name) ?? new Set();
  listeners.set(name, those.add(listener));
  return () => those.delete(listener);
}

const bridge = {
  request: new Proxy({}, { get: (_target, name) => (taken: unknown) => request(String(name), taken) }),
  on: new Proxy({}, { get: (_target, name) => (listener: (told: unknown) => void) => listen(String(name), listener) }),
};
Object.defineProperty(window, "evenkeel", { value: bridge });
// Emits an event to the UI. Only benchmarks use this, because recordings never change.
const tell = (name: string, told: unknown): void => listeners.get(name)?.forEach((one) => one(told));
Object.assign(window, { tell, given });

const { begin, go } = await import("../../renderer/state/store");
await import("../../renderer/draw");
await begin();
go(JSON.parse(asked.get("place") ?? '{"kind":"fleet"}') as Place);
requestAnimationFrame(() => document.body.setAttribute("data-drawn", ""));
