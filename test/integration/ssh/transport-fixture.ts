import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { closeSync, constants, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import type { PromptResponse, Login } from "../../../contract/model/inventory";
import { systemClock } from "../../../main/base/clock";
import type { SshConnectionPool, HostSshClient } from "../../../main/remote/ssh/access";
import type { Prompter } from "../../../main/remote/ssh/prompter";
import { hostKeyCheck } from "../../../main/remote/ssh/host-keys/host-keys";
import { hasKerberosTicket } from "../../../main/remote/ssh/keys/kerberos-ticket";
import { createSshConnectionPool } from "../../../main/remote/ssh/pool";
import { resolveLogin } from "../../../main/remote/ssh/config/resolve-login";
import { readSshConfig } from "../../../main/remote/ssh/config/ssh-config";
import { requireSystemSshForFido } from "../../../main/remote/ssh/keys/security-keys";
import { SshError } from "../../../main/remote/ssh/ssh-error";
import { createSystemSsh } from "../../../main/remote/ssh/system/system-ssh";
import { findFreePort } from "../../../tools/lab/free-port";
import { startSshd, type SshdProcess } from "../../../tools/lab/sshd";

export type Transport = "built-in" | "system" | "auto";
type PromptRequest = Parameters<Prompter["ask"]>[0];

export interface TestConnection {
  readonly node: HostSshClient;
  readonly access: SshConnectionPool;
  readonly asked: PromptRequest[];
}

/** The servers, relays and keys that all cases share. `scratch` gives each case its own directory. */
export interface TransportFixture {
  readonly directory: string;
  readonly servers: Readonly<Record<ServerName, SshdProcess>>;
  /** An echo service that replies in 64 KiB chunks, over TCP and over a Unix socket. */
  readonly echo: { readonly port: number; readonly path: string };
  /** A script that blocks without using CPU until the fixture is closed. */
  readonly blocking: string;
  readonly key: (name: KeyName) => string;
  /** Creates a uniquely named directory and returns its path. */
  scratch(): string;
  /** Connects to the host that these ssh_config lines define under the alias `node`. */
  reach(transport: Transport, config: readonly string[], options?: ReachOptions): TestConnection;
  /** Closes every connection that was opened. */
  closeAll(): Promise<void>;
  close(): Promise<void>;
}

export interface ReachOptions {
  readonly answer?: (asked: PromptRequest) => PromptResponse;
  /** A custom prompt handler, used instead of `answer`. */
  readonly ask?: Prompter["ask"];
  readonly platform?: NodeJS.Platform;
  readonly login?: Omit<Login, "host">;
  readonly environment?: Readonly<Record<string, string>>;
}

export const serverNames = ["plain", "noisy", "single", "ending", "old", "other", "hardened"] as const;
export type ServerName = (typeof serverNames)[number];
export const keyNames = ["id", "locked", "stranger", "ecdsa", "rsa"] as const;
export type KeyName = (typeof keyNames)[number];

const serverConfigs: Readonly<Record<ServerName, readonly string[]>> = {
  plain: [],
  noisy: [`ForceCommand /bin/sh -c 'echo "Welcome, $USER"; echo noise >&2; eval "$SSH_ORIGINAL_COMMAND"'`],
  single: ["MaxSessions 1"],
  ending: ["ForceCommand /bin/sh -c 'echo this account is closed >&2; exit 1'"],
  old: ["KexAlgorithms diffie-hellman-group1-sha1"],
  other: [],
  hardened: ["DisableForwarding yes"],
};

export async function createTransportFixture(): Promise<TransportFixture> {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-both-"));
  for (const name of keyNames) {
    const type = name === "ecdsa" || name === "rsa" ? name : "ed25519";
    const passphrase = name === "locked" ? "open sesame" : "";
    execFileSync("ssh-keygen", ["-q", "-t", type, "-N", passphrase, "-a", "4", "-f", join(directory, name)]);
  }
  const publicKey = (name: KeyName): string => readFileSync(join(directory, `${name}.pub`), "utf8").trim();
  const authorizedKeys = keyNames.filter((name) => name !== "stranger").map(publicKey);
  const servers: Partial<Record<ServerName, SshdProcess>> = {};
  for (const name of serverNames)
    servers[name] = await startSshd({
      directory: join(directory, name),
      address: "127.0.0.1",
      port: await findFreePort(["127.0.0.1"]),
      authorizedKeys,
      config: serverConfigs[name],
    });
  const echo = await startEcho(join(directory, "echo.sock"));
  const gate = join(directory, "gate");
  execFileSync("mkfifo", [gate]);
  const opened: SshConnectionPool[] = [];
  let lastScratch = 0;

  const closeAll = async (): Promise<void> => void (await Promise.all(opened.map((access) => access.close())));
  const scratch = (): string => {
    lastScratch += 1;
    const path = join(directory, `scratch-${lastScratch}`);
    mkdirSync(path);
    return path;
  };
  return {
    directory,
    servers: servers as Record<ServerName, SshdProcess>,
    echo,
    blocking: `read -r line <${gate}`,
    key: (name) => join(directory, name),
    scratch,
    reach: (transport, config, options = {}) => {
      const configPath = join(scratch(), "config");
      const standard = [
        "Host *",
        `  User ${userInfo().username}`,
        "  IdentitiesOnly yes",
        "  IdentityAgent none",
        ...(options.login?.identityFile === undefined ? [`  IdentityFile ${join(directory, "id")}`] : []),
        "  StrictHostKeyChecking accept-new",
        `  UserKnownHostsFile ${join(directory, "known_hosts")}`,
        "  GlobalKnownHostsFile none",
        "  ConnectTimeout 5",
      ];
      writeFileSync(configPath, `${[...config, ...standard].join("\n")}\n`);
      const environment = { ...process.env, ...options.environment };
      const desktop = { homeDirectory: directory, user: userInfo().username, environment };
      const asked: PromptRequest[] = [];
      const answer = options.answer ?? ((): PromptResponse => ({ kind: "refuse" }));
      const access = createSshConnectionPool({
        clock: systemClock,
        random: () => 0.5,
        newNonce: randomUUID,
        prompter: { ask: options.ask ?? ((question) => (asked.push(question), Promise.resolve(answer(question)))) },
        hostKeys: hostKeyCheck,
        resolve: async (login) =>
          requireSystemSshForFido(resolveLogin(await readSshConfig(configPath, desktop), login)),
        hasTicket: () => hasKerberosTicket(environment),
        systemSsh: createSystemSsh({
          configFiles: [configPath],
          runtimeDirectory: directory,
          environment,
          platform: options.platform ?? process.platform,
        }),
      });
      opened.push(access);
      access.know("node", { host: "node", transport, ...options.login });
      return { node: access.node("node"), access, asked };
    },
    closeAll,
    close: async () => {
      await closeAll();
      // Opening and closing the FIFO gives blocked readers an end of file.
      closeSync(openSync(gate, constants.O_RDWR));
      echo.close();
      for (const server of Object.values(servers)) await server.stop();
      rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

/** Builds the ssh_config lines that point `node` at one of the servers. */
export function buildHostConfig(
  world: TransportFixture,
  server: ServerName,
  lines: readonly string[] = [],
  alias = "node",
): string[] {
  return [
    `Host ${alias}`,
    "  HostName 127.0.0.1",
    `  Port ${world.servers[server].port}`,
    ...lines.map((line) => `  ${line}`),
  ];
}

export function getErrorKind(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => "no error",
    (error: unknown) => (error instanceof SshError ? error.kind : String(error)),
  );
}

async function startEcho(path: string): Promise<TransportFixture["echo"] & { close(): void }> {
  const sockets: Socket[] = [];
  const serve = (): Server =>
    createServer({ allowHalfOpen: true }, (socket) => {
      sockets.push(socket);
      socket.on("error", () => socket.destroy());
      socket.pipe(socket);
    });
  const [overTcp, overUnix] = [serve(), serve()];
  await new Promise<void>((resolve) => overTcp.listen(0, "127.0.0.1", resolve));
  await new Promise<void>((resolve) => overUnix.listen(path, resolve));
  const bound = overTcp.address();
  return {
    port: bound !== null && typeof bound === "object" ? bound.port : 0,
    path,
    close: () => {
      for (const socket of sockets) socket.destroy();
      overTcp.close();
      overUnix.close();
    },
  };
}
