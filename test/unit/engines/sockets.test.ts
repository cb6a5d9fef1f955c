import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { createTcpConnectionsProbe } from "../../../main/engines/shared/hadoop/connections";

it.each(["/bin/sh", "/bin/bash"])("%s finds every connection to a port without another program", async (shell) => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  const clients = [1, 2, 3].map(() => connect(port, "127.0.0.1"));
  onTestFinished(() => {
    for (const client of clients) client.destroy();
    server.close();
  });
  await Promise.all(clients.map((client) => once(client, "connect")));
  const { ask, parse } = createTcpConnectionsProbe("hdfs", port);
  const output = execFileSync(shell, ["-c", ask.script], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
    env: { PATH: "/none" },
  });
  expect(output.match(/^to /gm)).toHaveLength(3);
  expect(parse(output)).toContain("127.0.0.1");
});
