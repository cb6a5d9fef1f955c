import { Client, type ClientChannel, type ConnectConfig } from "ssh2";
import { buildShellFunctionDefinition } from "../../main/remote/ssh/shell/launch";
import { measure, type Measurement } from "./measure";

type BareLogin = Pick<ConnectConfig, "port" | "username" | "privateKey">;

interface BareShell {
  readonly client: Client;
  readonly channel: ClientChannel;
}

/**
 * Measures sweeps over plain ssh2 connections, with one shell per address and no Evenkeel code: first with the host
 * metrics script, then with a single echo. This is the lower bound for the cost of a sweep in this process.
 */
export async function benchBare(
  addresses: readonly string[],
  login: BareLogin,
  script: string,
  sweeps: number,
): Promise<readonly Measurement[]> {
  const shells = await Promise.all(addresses.map((host) => openBareShell({ ...login, host })));
  const sweep = (line: string) => (): Promise<unknown> =>
    Promise.all(shells.map(({ channel }) => sendAndWait(channel, line)));
  const measureSweeps = async (name: string, line: string): Promise<Measurement> => {
    for (let warm = 0; warm < 100; warm += 1) await sweep(line)();
    return measure(name, sweeps, sweep(line));
  };
  try {
    for (const { channel } of shells) channel.write(buildShellFunctionDefinition("pulse", script));
    const hostMetrics = await measureSweeps("bare ssh2, the same host metrics script", "pulse; echo done\n");
    return [hostMetrics, await measureSweeps("bare ssh2, one line echoed", "echo done\n")];
  } finally {
    for (const { client } of shells) client.destroy();
  }
}

function openBareShell(login: ConnectConfig): Promise<BareShell> {
  return new Promise((resolve, reject) => {
    const client = new Client();
    client.on("error", reject);
    client.once("connect", () => client.setNoDelay(true));
    client.once("ready", () =>
      client.exec("exec /bin/sh -s", (error, channel) => {
        if (error) return reject(error);
        channel.stderr.resume();
        resolve({ client, channel });
      }),
    );
    // The same cipher that Evenkeel negotiates with this server.
    client.connect({ ...login, readyTimeout: 0, algorithms: { cipher: ["aes128-gcm@openssh.com"] } });
  });
}

function sendAndWait(channel: ClientChannel, line: string): Promise<void> {
  return new Promise((resolve) => {
    let output = "";
    const onData = (chunk: Buffer): void => {
      output += chunk.toString("latin1");
      if (!output.endsWith("done\n")) return;
      channel.off("data", onData);
      resolve();
    };
    channel.on("data", onData);
    channel.write(line);
  });
}
