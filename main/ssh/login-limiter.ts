import { createLimiter, type Limiter } from "../limiter";

/**
 * By default sshd randomly drops connections beyond ten unauthenticated ones (MaxStartups 10:30:100). The limit here is
 * lower, because sshd counts a login slightly longer than the client does.
 */
const maxConcurrentLogins = 5;

/** Limits the concurrent logins to one sshd. */
export function createLoginLimiter(): Limiter {
  return createLimiter(maxConcurrentLogins);
}
