// The files of formats 1 to 3 that the two databases of format 4 replace.

/** Each becomes one record of the same name. */
export const plainDocuments = [
  "hosts",
  "reported",
  "incidents",
  "mutes",
  "maintenance",
  "alert-channels",
  "alert-queue",
  "backups",
  "certificates",
  "restores",
] as const;

const documents = [
  ...plainDocuments,
  "inventory",
  "preferences",
  "engine-memory",
  "events",
  "ports",
  "leaders",
  "platform",
  "patches",
  "readiness",
  "readiness-results",
  "comparisons",
  "followed",
];

const documentPattern = new RegExp(`^(?:${documents.join("|")})\\.json(?:\\.|$)`);
const earlierPattern = /^(?:past|known|activity|logs|jobs)\.sqlite|^(?:comparisons|fingerprints|incident-activity)$/;
/** These exist if someone has gone back to an earlier release, and upgrades again. */
const currentPattern = /^(?:history|state|state-copy)\.sqlite/;

export function hasEarlierFiles(names: readonly string[]): boolean {
  if (names.some((name) => documentPattern.test(name) || earlierPattern.test(name))) return true;
  return names.includes("history.sqlite") && !names.includes("state.sqlite");
}

export function isReplaced(name: string): boolean {
  return [documentPattern, earlierPattern, currentPattern].some((pattern) => pattern.test(name));
}
