export const pages = ["overview", "balance", "consistency", "metrics", "servers", "logs", "recovery"] as const;
export type Page = (typeof pages)[number];

/** Maps each aspect of a cluster's status to the tab that shows it. */
export const aspectPages = { health: "overview", balance: "balance", consistency: "consistency" } as const;

/** A recovery action and target to plan as soon as the Recoveries tab opens. */
export interface Wanted {
  readonly action: string;
  readonly target: string;
}

/** Identifies the page that the window shows. */
export type Place =
  /** If `atMs` is set, the page shows the state at that time. */
  | { readonly kind: "fleet"; readonly atMs?: number }
  | { readonly kind: "settings" }
  | { readonly kind: "hosts" }
  /** The page that shows the impact of stopping a host. */
  | { readonly kind: "host"; readonly node: string }
  | {
      readonly kind: "cluster";
      readonly clusterId: string;
      readonly page: Page;
      readonly wanted?: Wanted;
      /** The metric that the Metrics tab shows first. */
      readonly metric?: string;
      /** If set, each tab shows the state at this time, and the logs open at this time. */
      readonly atMs?: number;
    };

/** Adds a route to the browser history, so that the back and forward keys and mouse buttons work. */
export function keepPlace(place: Place): void {
  if (JSON.stringify(history.state) !== JSON.stringify(place)) history.pushState(place, "");
}

/** Replaces the current browser history entry without adding a new one. */
export function renamePlace(place: Place): void {
  history.replaceState(place, "");
}

/** Subscribes to back and forward navigation. Returns a function that unsubscribes. */
export function onReturn(returned: (place: Place) => void): () => void {
  const hear = ({ state }: PopStateEvent): void => returned((state as Place | null) ?? { kind: "fleet" });
  addEventListener("popstate", hear);
  return () => removeEventListener("popstate", hear);
}
