import type { PasswordSource } from "./service-login";

/**
 * Returns a function that reports the time left for a call. If the call had to wait for a password, its timeout starts
 * after that wait.
 */
export function startCallTimer(deadlineMs: number, passwords: PasswordSource, node: string): () => number {
  const startedAt = performance.now();
  return () => deadlineMs - (performance.now() - Math.max(startedAt, passwords.lastWaitEndedAt?.(node) ?? 0));
}
