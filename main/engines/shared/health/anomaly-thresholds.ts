/**
 * For each kind of metric, the smallest rise above its usual value that counts as an anomaly. All engines use these
 * thresholds.
 */
export const anomalyThresholds = {
  lagBytes: 64 * 2 ** 20,
  lagMs: 10_000,
  connections: 100,
  /** The threshold for the number of waiting requests, sessions or tasks. */
  waiting: 10,
  /** The threshold for the time taken to write a log record to disk. */
  writeMs: 10,
  answerMs: 20,
} as const;
