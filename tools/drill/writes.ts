/** One write that a server acknowledged. Times are of one monotonic clock, in milliseconds. */
export interface Write {
  readonly id: number;
  readonly host: string;
  readonly sentAt: number;
  readonly acknowledgedAt: number;
}

/** What a client that writes to every server all the time has seen of one round. */
export interface Seen {
  /** A server took a write that was sent after another had taken over from it. */
  readonly hadTwoLeaders: boolean;
  /** The longest time in which nobody took one. */
  readonly outageMs: number;
  /** Who took writes after the first leader; null where nobody did. */
  readonly successor: string | null;
  /** Missing in the end, and the last that a replaced leader took: replication is asynchronous, and a failover's plan says so. */
  readonly lostAtEnd: number;
  /** Missing in the end, and anything else. */
  readonly lostOtherwise: number;
}

/** Pure. `writes` are in the order of their acknowledgements; `kept` is what the last leader has. */
export function seenOf(writes: readonly Write[], kept: ReadonlySet<number>): Seen {
  const hosts = [...new Set(writes.map(({ host }) => host))];
  const takenOverAt = new Map(
    hosts.map((host, at) => [host, writes.find((one) => one.host === hosts[at + 1])?.acknowledgedAt]),
  );
  const lastKept = new Map(writes.filter(({ id }) => kept.has(id)).map(({ host, sentAt }) => [host, sentAt]));
  const lost = writes.filter(({ id }) => !kept.has(id));
  const atEnd = lost.filter(
    ({ host, sentAt }) => takenOverAt.get(host) !== undefined && sentAt > (lastKept.get(host) ?? Infinity),
  );
  return {
    hadTwoLeaders: writes.some(({ host, sentAt }) => sentAt > (takenOverAt.get(host) ?? Infinity)),
    outageMs: Math.max(0, ...writes.map((one, at) => one.acknowledgedAt - (writes[at - 1] ?? one).acknowledgedAt)),
    successor: hosts[1] ?? null,
    lostAtEnd: atEnd.length,
    lostOtherwise: lost.length - atEnd.length,
  };
}
