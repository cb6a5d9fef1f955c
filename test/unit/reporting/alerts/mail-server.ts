import { once } from "node:events";
import { createServer } from "node:net";
import { createInterface } from "node:readline";
import { onTestFinished } from "vitest";

/** A mail server that greylists the addresses in `deferred`. */
export async function startMailServer() {
  const [deferred, accepted] = [new Set<string>(), []];
  const server = createServer((socket) => {
    socket.write("220 ready\r\n");
    let command = "";
    createInterface({ input: socket }).on("line", (line) => {
      if (command === "DATA" && line !== ".") return;
      command = line;
      const recipient = /^RCPT TO:<(.*)>/.exec(line)?.[1];
      if (recipient !== undefined && !deferred.has(recipient)) accepted.push(recipient);
      socket.write(`${deferred.has(recipient) ? 451 : command === "DATA" ? 354 : 250} .\r\n`);
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return { url: `smtp://127.0.0.1:${server.address().port}`, deferred, accepted };
}
