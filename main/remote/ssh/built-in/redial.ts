import { connect } from "node:net";
import type { Duplex } from "node:stream";

/** The kernel repeats an unanswered SYN after one second, so this interval sends one every second. */
const redialMs = 2_000;

/**
 * Calls `dial` every two seconds until one of the calls settles, and then aborts the others. A single dial can miss a
 * host's return by eight seconds or more, because TCP doubles its pause after each unanswered SYN. The earlier dials
 * stay open meanwhile, so that a slow link still connects.
 */
export function dialUntilAnswered(dial: (unwanted: AbortSignal) => Promise<Duplex>): Promise<Duplex> {
  const pending = new Set<AbortController>();
  let isSettled = false;
  return new Promise((resolve) => {
    const start = (): void => {
      const own = new AbortController();
      pending.add(own);
      const settle = (): void => {
        isSettled = true;
        clearInterval(timer);
        pending.delete(own);
        for (const other of pending) other.abort();
      };
      const dialled = dial(own.signal);
      dialled.then(
        (stream) => {
          if (isSettled) return void stream.destroy();
          settle();
          resolve(stream);
        },
        () => {
          if (isSettled) return;
          settle();
          resolve(dialled);
        },
      );
    };
    const timer = setInterval(start, redialMs);
    start();
  });
}

/** Opens a TCP connection from this computer. Rejects with the socket's error, also if `unwanted` is aborted. */
export function openTcpSocket(host: string, port: number, unwanted: AbortSignal): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, noDelay: true, signal: unwanted });
    socket.on("error", reject).once("connect", () => resolve(socket));
  });
}
