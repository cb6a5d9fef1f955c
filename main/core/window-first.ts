/** Fewer logins are over before they are in anybody's way. */
const fewestHosts = 100;
const paintMs = 500;
/** A window that does not come must not keep anything from being watched. */
const mostWaitMs = 3_000;

/** The logins of a large fleet take a whole processor, and every answer to the window waits behind them: so it shows what it knew first. */
export function windowFirst(hostCount: number): {
  /** Undefined where nothing has to wait. */
  readonly painted: Promise<void> | undefined;
  /** The window has what its first page needs. */
  readonly told: () => void;
} {
  if (hostCount < fewestHosts) return { painted: undefined, told: () => undefined };
  let release = (): void => undefined;
  const painted = new Promise<void>((resolve) => (release = resolve));
  setTimeout(release, mostWaitMs).unref();
  return { painted, told: () => void setTimeout(release, paintMs).unref() };
}
