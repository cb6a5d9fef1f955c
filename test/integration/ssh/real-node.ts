import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { systemClock } from "../../../main/base/clock";
import type { SshConnectionPool, HostSshClient } from "../../../main/remote/ssh/access";
import type { PrompterResult } from "../../../main/remote/ssh/prompter";
import { hostKeyCheck } from "../../../main/remote/ssh/host-keys/host-keys";
import { createSshConnectionPool } from "../../../main/remote/ssh/pool";
import type { ResolvedLogin } from "../../../main/remote/ssh/config/resolved-login";
import { SshError } from "../../../main/remote/ssh/ssh-error";
import { findFreePort } from "../../../tools/lab/free-port";
import { startSshd, getSshdPath, type SshdProcess } from "../../../tools/lab/sshd";

export const isSshdMissing = getSshdPath() === null && process.env.CI !== "true";

/** A temporary directory with an SSH key, and real OpenSSH servers that accept the key. */
export interface SshFixture {
  readonly directory: string;
  readonly key: string;
  sshd(config?: readonly string[]): Promise<SshdProcess>;
  login(port: number, change?: Partial<ResolvedLogin>): ResolvedLogin;
  /** Creates a separate SSH access with one node named `node`, or with several nodes that share the login. */
  access(
    login: ResolvedLogin,
    answer?: PrompterResult,
    nodes?: readonly string[],
  ): { access: SshConnectionPool; asked: string[] };
  node(login: ResolvedLogin, answer?: PrompterResult): HostSshClient;
  close(): Promise<void>;
}

export function createSshFixture(): SshFixture {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-ssh-"));
  const key = join(directory, "id");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  const servers: SshdProcess[] = [];
  const opened: SshConnectionPool[] = [];

  const login: SshFixture["login"] = (port, change = {}) => ({
    host: "node",
    hostName: "127.0.0.1",
    port,
    user: userInfo().username,
    identityFiles: [key],
    areIdentitiesNamed: true,
    certificateFiles: [],
    identitiesOnly: true,
    identityAgent: null,
    userKnownHostsFiles: [join(directory, "known_hosts")],
    globalKnownHostsFiles: [],
    revokedHostKeysFiles: [],
    hostKeyAlias: null,
    strictHostKeyChecking: "accept-new",
    hashKnownHosts: true,
    mayUseTicket: false,
    connectTimeoutMs: 5_000,
    jumps: [],
    needsSystemSsh: null,
    ...change,
  });
  const access: SshFixture["access"] = (resolved, answer = { kind: "refuse" }, nodes = ["node"]) => {
    const asked: string[] = [];
    const made = createSshConnectionPool({
      clock: systemClock,
      random: Math.random,
      newNonce: randomUUID,
      prompter: { ask: (question) => (asked.push(question.kind), Promise.resolve(answer)) },
      hostKeys: hostKeyCheck,
      resolve: () => Promise.resolve(resolved),
    });
    opened.push(made);
    for (const node of nodes) made.know(node, { host: node });
    return { access: made, asked };
  };
  return {
    directory,
    key,
    login,
    access,
    sshd: async (config = []) => {
      const sshd = await startSshd({
        address: "127.0.0.1",
        authorizedKeys: [readFileSync(`${key}.pub`, "utf8").trim()],
        directory: join(directory, `sshd-${servers.length}`),
        port: await findFreePort(["127.0.0.1"]),
        config,
      });
      servers.push(sshd);
      return sshd;
    },
    node: (resolved, answer) => access(resolved, answer).access.node("node"),
    close: async () => {
      await Promise.all(opened.map((one) => one.close()));
      await Promise.all(servers.map((one) => one.stop()));
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

export const getErrorKind = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => "no error",
    (error: unknown) => (error instanceof SshError ? error.kind : String(error)),
  );
