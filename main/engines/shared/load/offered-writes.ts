// The one rule for the writes that a read-only replica refuses.

/** Clients, or commands where a server does not tell its clients apart. */
export type Senders = readonly { readonly name: string; readonly count: number }[];

/**
 * Returns true if the refusals hurt somebody. Some clients find the leader by offering each server a write, so only a
 * sender that is not seen on a leader has lost its writes. If no leader is known, that has a finding of its own.
 */
export function hasStrayWriter(onReplica: Senders, onLeaders: readonly Senders[]): boolean {
  const served = onLeaders.flat();
  const isServed = ({ name, count }: Senders[number]): boolean =>
    served.some((one) => one.name === name && one.count >= count / 2);
  return onLeaders.length > 0 && !onReplica.every(isServed);
}

export function toSenders(clients: readonly string[]): Senders {
  return clients.map((name) => ({ name, count: 1 }));
}
