import type { Writable } from "node:stream";
import type { Client } from "ssh2";
import { corkUntilNextTick } from "../../../base/cork";

/**
 * Sends everything that ssh2 writes in one turn of the event loop with one system call. ssh2 writes a packet's length,
 * body and authentication tag separately. Without Nagle's algorithm these would be three TCP segments, and the system
 * calls would take most of the CPU time of a liveness check.
 */
export function batchSocketWrites(client: Client): void {
  const { _sock: socket } = client as unknown as { readonly _sock?: Writable };
  if (socket === undefined)
    throw new TypeError("this version of ssh2 lacks the socket that Evenkeel needs to batch writes");
  const write = socket.write.bind(socket);
  socket.write = (chunk: Buffer): boolean => {
    corkUntilNextTick(socket);
    return write(chunk);
  };
}
