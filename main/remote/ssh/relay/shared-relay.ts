import type { Duplex } from "node:stream";
import type { DialTarget } from "../access";
import type { Relay } from "./relay";

/** A relay that is started on first use, and again after it has ended. */
export type SharedRelay = Pick<Relay, "dial" | "ping">;

/** A relay whose lifetime is `streams` ends with its last stream, which frees its SSH session. */
export function shareRelay(start: () => Promise<Relay>, lifetime: "connection" | "streams"): SharedRelay {
  let current: Promise<Relay> | null = null;
  let running: Relay | null = null;
  let users = 0;

  function forget(): void {
    current = null;
    running = null;
  }

  async function startAndWatch(): Promise<Relay> {
    const relay = await start().catch((error: unknown) => {
      forget();
      throw error;
    });
    running = relay;
    relay.onLost(forget);
    return relay;
  }

  const getRelay = (): Promise<Relay> => (current ??= startAndWatch());

  function leave(): void {
    users -= 1;
    if (users === 0 && lifetime === "streams") running?.close();
  }

  async function dial(target: DialTarget, deadlineMs: number): Promise<Duplex> {
    users += 1;
    try {
      return (await (await getRelay()).dial(target, deadlineMs)).once("close", leave);
    } catch (error) {
      leave();
      throw error;
    }
  }

  return { dial, ping: async () => (await getRelay()).ping() };
}
