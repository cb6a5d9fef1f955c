import { createConcurrencyLimiter, type ConcurrencyLimiter } from "../../base/limiter";

/**
 * The maximum number of simultaneous logins to one sshd. By default, sshd starts dropping connections at ten
 * unauthenticated ones (MaxStartups 10:30:100), so this leaves a margin.
 */
const maxConcurrentLogins = 5;

/** Limits the concurrent logins to one sshd. */
export function createLoginLimiter(): ConcurrencyLimiter {
  return createConcurrencyLimiter(maxConcurrentLogins);
}
