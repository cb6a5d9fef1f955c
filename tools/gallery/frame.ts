import type { Route } from "../../renderer/state/route";
import type { GalleryOptions } from "./options";

/** Runs the real UI with a fake IPC bridge whose responses come from recordings. */
const urlParams = new URLSearchParams(location.search);
const galleryOptions = JSON.parse(urlParams.get("options") ?? "{}") as GalleryOptions;

/** Responses that a benchmark sets to override the recorded ones, keyed by request name. */
const given: Record<string, unknown> = {};

/** The requests of a window that has a role, for the test of its controls. */
const sent: { readonly name: string; readonly taken: unknown; readonly reply: Promise<unknown> }[] = [];

function request(name: string, taken: unknown): Promise<unknown> {
  const reply = answer(name, taken);
  if (galleryOptions.role !== undefined) sent.push({ name, taken, reply });
  return reply;
}

async function answer(name: string, taken: unknown): Promise<unknown> {
  if (name in given) return { ok: true, value: given[name] };
  const response = await fetch(`/recorded/${encodeURIComponent(name)}`, {
    method: "POST",
    body: JSON.stringify({ taken, galleryOptions }),
  });
  return response.json();
}

const listeners = new Map<string, Set<(payload: unknown) => void>>();

function listen(name: string, listener: (payload: unknown) => void): () => void {
  const eventListeners = listeners.get(name) ?? new Set();
  listeners.set(name, eventListeners.add(listener));
  return () => eventListeners.delete(listener);
}

const bridge = {
  request: new Proxy({}, { get: (_target, name) => (taken: unknown) => request(String(name), taken) }),
  on: new Proxy(
    {},
    { get: (_target, name) => (listener: (payload: unknown) => void) => listen(String(name), listener) },
  ),
};
Object.defineProperty(window, "evenkeel", { value: bridge });
// Emits an event to the UI. Only benchmarks use this, because recordings never change.
const emit = (name: string, payload: unknown): void => listeners.get(name)?.forEach((one) => one(payload));
Object.assign(window, { tell: emit, given, sent });

const { initializeStore: begin, navigate: go } = await import("../../renderer/state/store");
await import("../../renderer/draw");
Object.assign(window, { go });
await (await import("../../renderer/state/server-link")).followServerLink();
await begin();
go(JSON.parse(urlParams.get("place") ?? '{"kind":"fleet"}') as Route);
requestAnimationFrame(() => document.body.setAttribute("data-drawn", ""));
