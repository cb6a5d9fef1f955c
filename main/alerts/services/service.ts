import type { Channel, SecretField } from "../../../contract/model/alerts";
import type { Sentence } from "../../../contract/i18n/message";
import type { AlertEvent } from "../state";
import type { Wording } from "../text";

export type Delivery =
  /** `warning`: some recipients did not get it. */
  | { readonly outcome: "delivered"; readonly warning?: Sentence }
  /** The same message may succeed later. */
  | { readonly outcome: "failed"; readonly reason: Sentence; readonly retryAfterMs?: number }
  /** The service will never take this message. */
  | { readonly outcome: "rejected"; readonly reason: Sentence };

export const delivered: Delivery = { outcome: "delivered" };

export interface Message {
  readonly channel: Channel;
  /** Empty for a secret that is not set. */
  readonly secrets: Readonly<Record<SecretField, string>>;
  readonly events: readonly AlertEvent[];
  /** The alerts that still fire on this channel. */
  readonly active: readonly Pick<AlertEvent, "clusterId" | "level">[];
  readonly wording: Wording;
  readonly nowMs: number;
}

/** One kind of receiver. */
export interface Service {
  /** Keeps a channel within the service's rate limit. */
  readonly minIntervalMs: number;
  /** Set if the service forgets an alert that is not sent again. */
  readonly repeatEveryMs?: number;
  /** Returns how many of the queued events, from the first on, go into one message. */
  countBatch(events: readonly AlertEvent[]): number;
  /** Never rejects. No reason contains a secret. */
  send(message: Message): Promise<Delivery>;
}
