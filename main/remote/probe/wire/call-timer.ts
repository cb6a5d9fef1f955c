import type { ServicePasswordProvider } from "./service-login";

/**
 * Starts the timeout of a service call and returns a function that gives the remaining milliseconds. If the call has to
 * wait for a password, the timeout restarts when the password arrives.
 */
export function startDeadlineCountdown(
  deadlineMs: number,
  passwords: ServicePasswordProvider,
  node: string,
): () => number {
  const startedAt = performance.now();
  return () => deadlineMs - (performance.now() - Math.max(startedAt, passwords.lastWaitEndedAt?.(node) ?? 0));
}
