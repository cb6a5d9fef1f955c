import { SshError } from "./ssh-error";

/**
 * Runs `work` with a timeout of `leftMs`, which defaults to `deadlineMs`. On timeout, it aborts the signal given to
 * `work` and rejects with a `deadline` SshError. A result that arrives later is passed to `discard`.
 */
export function runWithDeadline<T>(
  node: string,
  deadlineMs: number,
  work: (signal: AbortSignal) => Promise<T>,
  discard: (late: T) => void = () => undefined,
  leftMs = deadlineMs,
): Promise<T> {
  const controller = new AbortController();
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => {
        const error = new SshError("deadline", node, { deadlineMs });
        controller.abort(error);
        reject(error);
      },
      Math.max(0, leftMs),
    );
    work(controller.signal)
      .then((value) => {
        if (controller.signal.aborted) discard(value);
        else resolve(value);
      }, reject)
      .finally(() => clearTimeout(timer));
  });
}
