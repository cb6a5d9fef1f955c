import { ServiceProtocolError } from "../wire-error";

/**
 * Applies a timeout to `work`. On timeout, calls `onTimeout` so that the caller can cancel the work, then rejects with
 * a ServiceProtocolError of kind `silent`.
 */
export function withDeadline<T>(
  work: Promise<T>,
  deadlineMs: number,
  about: { readonly service: string; readonly node: string },
  onTimeout: () => void,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => {
        onTimeout();
        reject(new ServiceProtocolError("silent", { ...about, deadlineMs: Math.round(deadlineMs) }));
      },
      Math.max(0, deadlineMs),
    );
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
