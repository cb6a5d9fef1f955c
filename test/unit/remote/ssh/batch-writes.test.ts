import { Writable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { batchSocketWrites } from "../../../../main/remote/ssh/built-in/batch-writes";

it("sends the writes of one turn together and in order, and flushes them when the socket ends", async () => {
  const sent: string[] = [];
  const socket = new Writable({
    writev: (waiting, done) => {
      sent.push(waiting.map(({ chunk }) => String(chunk)).join(" "));
      done();
    },
  });
  batchSocketWrites({ _sock: socket } as never);
  for (const part of ["length", "body", "tag"]) socket.write(Buffer.from(part));
  await nextTurn();
  expect(sent).toEqual(["length body tag"]);
  socket.write(Buffer.from("disconnect"));
  socket.end();
  expect(sent).toEqual(["length body tag", "disconnect"]);
});
