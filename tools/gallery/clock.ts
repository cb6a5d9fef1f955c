const startedAt = Date.now();
/** Screenshots all use one fixed time, however long they take. The interactive gallery uses the real clock. */
const isTakingScreenshots = process.argv.includes("--pictures") || process.argv.includes("--sheets");

export const getGalleryTimeMs = (): number => (isTakingScreenshots ? startedAt : Date.now());
