export const pages = ["overview", "balance", "consistency", "metrics", "servers", "logs", "recovery"] as const;
export type Page = (typeof pages)[number];

/** The tab that shows each part of a cluster's status. */
export const aspectPages = { health: "overview", balance: "balance", consistency: "consistency" } as const;

/** A recovery that is to be planned as soon as its page is there. */
export interface Wanted {
  readonly action: string;
  readonly target: string;
}

/** What the window shows. */
export type Place =
  /** With a moment: as it was known then, in place of now. */
  | { readonly kind: "fleet"; readonly atMs?: number }
  | { readonly kind: "settings" }
  | { readonly kind: "hosts" }
  /** What would follow if this host were stopped. */
  | { readonly kind: "host"; readonly node: string }
  | {
      readonly kind: "cluster";
      readonly clusterId: string;
      readonly page: Page;
      readonly wanted?: Wanted;
      /** The metric that the Metrics tab shows first. */
      readonly metric?: string;
      /** Each page shows what was known at this moment, in place of now; the logs begin there. */
      readonly atMs?: number;
    };

/** Going somewhere adds to the browser's own history, so that its keys and the buttons of a mouse lead back and forward. */
export function keepPlace(place: Place): void {
  if (JSON.stringify(history.state) !== JSON.stringify(place)) history.pushState(place, "");
}

/** The same step, told otherwise: going back leads to the one before it. */
export function renamePlace(place: Place): void {
  history.replaceState(place, "");
}

/** Tells of each step back or forward; gives what ends it. */
export function onReturn(returned: (place: Place) => void): () => void {
  const hear = ({ state }: PopStateEvent): void => returned((state as Place | null) ?? { kind: "fleet" });
  addEventListener("popstate", hear);
  return () => removeEventListener("popstate", hear);
}
