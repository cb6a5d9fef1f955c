import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { EmbeddedCluster } from "../../../tools/lab/embedded/embedded-cluster";
import { findServerProcesses } from "../../../tools/lab/embedded/postmaster";

export const faultyNodeName = "keel-3";

/** Injects faults into one node of a real cluster and reverts them. */
export interface FaultInjector {
  /** The path of a separate ssh_config that contains the injected connection faults. */
  readonly config: string;
  /** Adds ssh_config lines for the faulty node, which override its normal settings. */
  configure(...lines: string[]): void;
  /** Uses only this key to log in to the faulty node. */
  useKey(path: string): void;
  /** Creates a key that no node accepts and returns its path. */
  strangerKey(): string;
  /** Returns the path of a copy of the valid key, protected by the passphrase "open sesame". */
  lockedKey(): string;
  /** Records a wrong host key for the faulty node. Returns that key and the path of the known_hosts file. */
  changeHostKey(): { readonly key: string; readonly knownHosts: string };
  /** Replaces the pg_hba.conf rules of the faulty node. */
  useHostRules(text: string): void;
  /** Freezes the faulty node's server with SIGSTOP. */
  hang(): void;
  /**
   * Sets the login shell of the nodes' account. Requires root, because only then do the nodes have a dedicated account.
   */
  useShell(shell: string): void;
  /** Writes a file in the home directory of the nodes' account. */
  write(file: string, text: string): void;
  /** Registers a cleanup function that runs when the faults are reverted. */
  later(undo: () => void | Promise<void>): void;
  takeBack(): Promise<void>;
}

export function createFaultInjector(lab: EmbeddedCluster, directory: string): FaultInjector {
  const config = join(directory, "ssh_config");
  const own = lab.nodes[2];
  const undo: (() => void | Promise<void>)[] = [];
  const asItWas = (): void => writeFileSync(config, readFileSync(lab.sshConfigPath, "utf8"));
  asItWas();

  function configure(...lines: string[]): void {
    const text = readFileSync(config, "utf8");
    writeFileSync(config, `Host ${faultyNodeName}\n${lines.map((line) => `  ${line}\n`).join("")}\n${text}`);
  }

  function makeKey(name: string): string {
    const path = join(directory, name);
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", path]);
    undo.push(() => rmSync(path));
    return path;
  }

  return {
    config,
    configure,
    useKey: (path) => {
      // IdentityFile entries in ssh_config accumulate, so remove the valid key from the faulty node's block, which is
      // the last one.
      const text = readFileSync(config, "utf8");
      const from = text.lastIndexOf(`Host ${faultyNodeName}\n`);
      const block = text.slice(from).replace(`IdentityFile ${lab.identityFile}\n`, `IdentityFile ${path}\n`);
      writeFileSync(config, text.slice(0, from) + block);
    },
    strangerKey: () => makeKey("stranger"),
    lockedKey: () => {
      const path = join(directory, "locked");
      execFileSync("cp", [lab.identityFile, path]);
      undo.push(() => rmSync(path));
      execFileSync("ssh-keygen", ["-q", "-p", "-f", path, "-P", "", "-N", "open sesame"]);
      return path;
    },
    changeHostKey: () => {
      const key = readFileSync(`${makeKey("other")}.pub`, "utf8")
        .split(" ")
        .slice(0, 2)
        .join(" ");
      const name = `[${own.address}]:${own.sshPort}`;
      const lines = readFileSync(lab.knownHostsPath, "utf8").split("\n");
      const knownHosts = join(directory, "known_hosts");
      const others = lines.filter((line) => line !== "" && !line.includes(`${name} `));
      writeFileSync(knownHosts, [...others, `${name} ${key}`, ""].join("\n"));
      configure(`UserKnownHostsFile ${knownHosts}`);
      return { key, knownHosts };
    },
    useHostRules: (text) => {
      const rules = join(own.dataDirectory, "pg_hba.conf");
      const before = readFileSync(rules, "utf8");
      const put = (rulesNow: string): void => {
        writeFileSync(rules, rulesNow);
        process.kill(findServerProcesses(own.dataDirectory)?.postmaster ?? 0, "SIGHUP");
      };
      put(text);
      undo.push(() => put(before));
    },
    hang: () => {
      lab.hang(faultyNodeName);
      undo.push(() => lab.resume(faultyNodeName));
    },
    useShell: (shell) => {
      const passwd = join(lab.directory, "passwd");
      const before = readFileSync(passwd, "utf8");
      writeFileSync(passwd, before.replace(/^(keel:.*:)[^:\n]*$/m, `$1${shell}`));
      undo.push(() => writeFileSync(passwd, before));
    },
    write: (file, text) => {
      const path = join(lab.directory, "home", file);
      execFileSync("mkdir", ["-p", dirname(path)]);
      appendFileSync(path, text);
      undo.push(() => rmSync(path));
    },
    later: (one) => void undo.push(one),
    takeBack: async () => {
      asItWas();
      for (const one of undo.splice(0).reverse()) await one();
    },
  };
}
