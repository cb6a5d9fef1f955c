import { SshError } from "./ssh-error";

/**
 * Runs `work` and rejects with a `deadline` SshError if it takes too long. `signal` is then aborted, and a late result
 * is passed to `discard`. `leftMs` is the time remaining until the deadline.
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
    const timer = setTimeout(() => {
      const error = new SshError("deadline", node, { deadlineMs });
      controller.abort(error);
      reject(error);
    }, leftMs);
    work(controller.signal)
      .then((value) => {
        if (controller.signal.aborted) discard(value);
        else resolve(value);
      }, reject)
      .finally(() => clearTimeout(timer));
  });
}
