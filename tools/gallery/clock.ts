/** Screenshots all use one fixed time, however long they take. The interactive gallery uses the real clock. */
const isTakingScreenshots = process.argv.includes("--pictures") || process.argv.includes("--sheets");
let standingAtMs = isTakingScreenshots ? Date.now() : null;

export const getGalleryTimeMs = (): number => standingAtMs ?? Date.now();

/** Stops the clock until the returned function is called. A page whose clock stands would call newer data stale. */
export function stopGalleryClock(): () => void {
  const before = standingAtMs;
  standingAtMs = getGalleryTimeMs();
  return () => void (standingAtMs = before);
}
