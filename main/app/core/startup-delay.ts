/**
 * Polling is delayed at startup only if there are at least this many hosts. With fewer hosts, the SSH logins do not
 * noticeably slow down the window.
 */
const minHostsForDelay = 100;
const paintMs = 500;
/** Monitoring starts after this long even if the window never loads. */
const maxDelayMs = 3_000;

/**
 * Delays polling until the window has shown its initial data. Logging in to many hosts saturates a CPU core and would
 * slow down every reply to the window.
 */
export function createStartupDelay(hostCount: number): {
  /** Resolves when polling may start. Undefined if no delay is needed. */
  readonly painted: Promise<void> | undefined;
  /** Reports that the window has received the data for its first page. Polling starts shortly afterwards. */
  readonly onFirstPageLoaded: () => void;
} {
  if (hostCount < minHostsForDelay) return { painted: undefined, onFirstPageLoaded: () => undefined };
  let release = (): void => undefined;
  const painted = new Promise<void>((resolve) => (release = resolve));
  setTimeout(release, maxDelayMs).unref();
  return { painted, onFirstPageLoaded: () => void setTimeout(release, paintMs).unref() };
}
