/**
 * Holds what must stay on a host for weeks. Most systems clean /var/tmp after 30 days, and some keep it in memory.
 * Like /var/tmp it has the sticky bit, so every account can add an entry and none can remove another's.
 */
export const sharedDirectory = "/var/lib/evenkeel-shared";

/** Needs root. */
export const createSharedDirectoryArgs = ["mkdir", "-p", "-m", "1777", sharedDirectory] as const;
