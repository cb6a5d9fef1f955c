import { dirname } from "node:path";

/**
 * Thrown when the file system does not respond. A network mount whose server is down blocks every call until the server
 * returns.
 */
export class FileTimeoutError extends Error {
  constructor() {
    super("files/silent");
    this.name = "FileTimeoutError";
  }
}

const fileTimeoutMs = 5_000;

interface QueuedOperation {
  readonly begin: () => Promise<void>;
  readonly giveUp: () => void;
}

/** Runs the file operations for one directory one at a time. */
class DirectoryQueue {
  readonly #waiting: QueuedOperation[] = [];
  #isBusy = false;
  #isSilent = false;

  get isIdle(): boolean {
    return !this.#isBusy && this.#waiting.length === 0;
  }

  take<T>(work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const giveUp = (): void => reject(new FileTimeoutError());
      if (this.#isSilent) giveUp();
      else this.#waiting.push({ begin: () => work().then(resolve, reject), giveUp });
      if (!this.#isBusy) void this.#next();
    });
  }

  async #next(): Promise<void> {
    for (let operation = this.#waiting.shift(); operation !== undefined; operation = this.#waiting.shift()) {
      const { begin, giveUp } = operation;
      this.#isBusy = true;
      const markUnresponsive = (): void => {
        this.#isSilent = true;
        for (const one of [{ giveUp }, ...this.#waiting.splice(0)]) one.giveUp();
      };
      // When the timer fires, wait one more event loop turn before declaring a timeout. If the event loop was blocked,
      // the file operation may have finished already, and the extra turn lets its result arrive.
      const late = { immediate: null as NodeJS.Immediate | null };
      const timer = setTimeout(() => (late.immediate = setImmediate(markUnresponsive)), fileTimeoutMs);
      await begin();
      clearTimeout(timer);
      if (late.immediate !== null) clearImmediate(late.immediate);
      this.#isBusy = false;
      this.#isSilent = false;
    }
  }
}

const queuesByDirectory = new Map<string, DirectoryQueue>();

/**
 * Runs a file operation on a user-supplied path, and rejects with `FileTimeoutError` if it hangs. Operations in the
 * same directory run one at a time. Otherwise a hung mount could block all four threads that Node uses for file and DNS
 * calls.
 */
export async function runFileOperationWithTimeout<T>(path: string, work: () => Promise<T>): Promise<T> {
  const directory = dirname(path);
  const queue = queuesByDirectory.get(directory) ?? new DirectoryQueue();
  queuesByDirectory.set(directory, queue);
  try {
    return await queue.take(work);
  } finally {
    if (queue.isIdle) queuesByDirectory.delete(directory);
  }
}
