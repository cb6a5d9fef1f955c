/** From how much more than usual on a figure is worth a word, alike in every engine. */
export const notableRise = {
  lagBytes: 64 * 2 ** 20,
  lagMs: 10_000,
  connections: 100,
  /** Requests, sessions or tasks. */
  waiting: 10,
  /** To write a log to its disk. */
  writeMs: 10,
  answerMs: 20,
} as const;
