import type { AlertChannel, SecretField } from "../../../../contract/model/alerts";
import type { Message } from "../../../../contract/i18n/message";
import type { AlertEvent } from "../state";
import type { AlertTranslator } from "../text";

export type DeliveryResult =
  /** The message was delivered. `warning` is set if some recipients did not receive it. */
  | { readonly outcome: "delivered"; readonly warning?: Message }
  /** A temporary failure: the same message may succeed later. */
  | {
      readonly outcome: "failed";
      readonly reason: Message;
      readonly retryAfterMs?: number;
      /** The recipients to try again, if the others have the message. */
      readonly recipients?: readonly string[];
    }
  /** A permanent failure: the service will never accept this message. */
  | { readonly outcome: "rejected"; readonly reason: Message };

export const successfulDelivery: DeliveryResult = { outcome: "delivered" };

export interface OutgoingAlertMessage {
  readonly channel: AlertChannel;
  /** The channel's resolved URL, key and proxy. A value that is not set is an empty string. */
  readonly secrets: Readonly<Record<SecretField, string>>;
  readonly events: readonly AlertEvent[];
  /** The alerts that are still firing on this channel. */
  readonly active: readonly Pick<AlertEvent, "clusterId" | "level" | "incident">[];
  readonly translator: AlertTranslator;
  readonly nowMs: number;
}

/** Delivers alerts to one kind of receiver, such as Slack or e-mail. */
export interface AlertService {
  /** The minimum time between messages, which keeps a channel within the service's rate limit. */
  readonly minIntervalMs: number;
  /** How often to resend firing alerts. Set only for services that expire an alert unless it is repeated. */
  readonly repeatEveryMs?: number;
  /** Returns how many events from the front of the queue go into one message. */
  countBatch(events: readonly AlertEvent[]): number;
  /** Sends one message. The promise never rejects, and failure reasons never contain a secret. */
  send(message: OutgoingAlertMessage): Promise<DeliveryResult>;
}
