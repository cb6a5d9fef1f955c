import { Duplex } from "node:stream";
import { expect, it } from "vitest";
import { createHttpClient } from "../../../../main/remote/probe/wire/http";

it("reads the start of a page that never ends, and closes the connection", async () => {
  const stream = new Duplex({
    read: () => undefined,
    write: (_request, _encoding, done) => {
      stream.push(`HTTP/1.1 200 OK\r\ncontent-length: 1000000\r\n\r\n${"x".repeat(200)}`);
      done();
    },
  });
  const access = { node: "a", dial: () => Promise.resolve(stream) };
  const login = { service: "Master", target: { kind: "tcp", host: "a", port: 80 }, tls: null };
  const text = await createHttpClient().call(
    access,
    { kind: "http", login, method: "GET", path: "/", firstBytes: 100 },
    5_000,
    150,
  );
  expect([text, stream.destroyed]).toEqual([`HTTP/1.1 200 OK\n\n${"x".repeat(200)}`, true]);
});
