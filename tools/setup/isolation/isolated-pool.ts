import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { PoolOptions, PoolRunnerInitializer, PoolWorker, WorkerRequest } from "vitest/node";
import { isolateNetwork } from "./network";

const name = "isolated-network";

/** Vitest's `forks` pool, except that each test file gets a network namespace of its own. */
export const isolatedPool: PoolRunnerInitializer = {
  name,
  createPoolWorker: (options) => new IsolatedWorker(options),
};

class IsolatedWorker implements PoolWorker {
  readonly name = name;
  readonly cacheFs = true;
  readonly #options: PoolOptions;
  #child: ChildProcess | undefined;

  constructor(options: PoolOptions) {
    this.#options = options;
  }

  async start(): Promise<void> {
    const { distPath, execArgv, env } = this.#options;
    const [program, ...args] = isolateNetwork([process.execPath, ...execArgv, join(distPath, "workers/forks.js")]);
    // unshare and sh replace themselves with Node, which inherits the IPC channel.
    this.#child = spawn(program, args, {
      env,
      stdio: ["ignore", "inherit", "inherit", "ipc"],
      serialization: "advanced",
    });
    await once(this.#child, "spawn");
  }

  async stop(): Promise<void> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    // SIGKILL is safe here: Vitest has finished with the worker, and a lab stops when the process that started it dies.
    child.kill("SIGKILL");
    await once(child, "exit");
  }

  on(event: string, listener: (argument: unknown) => void): void {
    this.#child?.on(event, listener);
  }

  off(event: string, listener: (argument: unknown) => void): void {
    this.#child?.off(event, listener);
  }

  send(message: WorkerRequest): void {
    this.#child?.send(message);
  }

  deserialize(data: unknown): unknown {
    return data;
  }
}
