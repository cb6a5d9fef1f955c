import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Login } from "../../../contract/model/inventory";
import { listInvalidSshConfigLines, resolveLogin } from "../../../main/remote/ssh/config/resolve-login";
import type { ResolvedLogin } from "../../../main/remote/ssh/config/resolved-login";
import type { LocalEnvironment } from "../../../main/remote/ssh/config/local-environment";
import { readSshConfig } from "../../../main/remote/ssh/config/ssh-config";

const count = Number(process.env.EVENKEEL_SSH_CONFIGS ?? "1200");
const desktop: LocalEnvironment = { homeDirectory: homedir(), user: userInfo().username, environment: {} };

/** A seeded generator (mulberry32), so that any difference is reproducible. */
function createSeededRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

const hosts = ["db1", "db2", "DB1", "web1.example.org", "10.0.0.1"];
const patterns = ["*", "db*", "db?", "!db2", "web1.example.org", "10.0.0.*", "real-*", "*.example.org", "db1"];
const flags = ["yes", "no", "true", "false", "Yes", "FALSE"];
/** These lines come first so that no jump host is routed through itself, which would make ssh loop forever. */
const first = "IgnoreUnknown UseKeychain,made*\nHost bastion one two inner\n  ProxyJump none\nHost *\n";
const jumps = ["bastion", "ops@bastion:2200", "none", "one,two@inner", "ssh://ops@bastion:22"];
/** Each of these lines makes ssh exit with an error that gives the line number. */
const refusedLines = [
  "Hostnam 192.0.2.5",
  "User ops dba",
  "HostName",
  "Port notanumber",
  "Port 70000",
  "Port 0",
  "Port 22 23",
  "IdentitiesOnly maybe",
  "HashKnownHosts 1",
  "ConnectTimeout soon",
  "ConnectTimeout 1x",
  "ConnectTimeout 1m 2s",
  "ConnectTimeout 99999999999",
  "StrictHostKeyChecking perhaps",
  'User "open',
  "User 'open",
  "ProxyCommand nc 'open",
  "ProxyJump a:b:c",
  "ProxyJump one,,two",
  "ProxyJump one, two",
  "ProxyJump one:0",
  "Match",
  "Match host",
  "Match all host x",
  "Match host x all user y",
  "UserKnownHostsFile /a none",
  'IdentityFile ""',
  "Compression true",
  "AddressFamily ipv6",
  "NumberOfPasswordPrompts many",
  "LogLevel loud",
  'Host ""',
  "ControlMaster perhaps",
  "RequestTTY never",
  "=",
];

interface Directories {
  readonly shared: string;
}

/** Generates a config whose `Host` and `Match` blocks repeatedly set the login options. */
function configText(random: () => number, included: Directories | null): string {
  const of = <T>(all: readonly T[]): T => all[Math.floor(random() * all.length)] as T;
  const some = <T>(all: readonly T[]): readonly T[] =>
    Array.from({ length: 1 + Math.floor(random() * 2) }, () => of(all));
  const settings: readonly (() => string)[] = [
    () => `HostName ${of(["real-%h", "REAL.example.org", "10.0.0.9", "%h.example.org", "db2", '"db2"'])}`,
    () => `User ${of(["ops", "root", '"a b"', "admin", "'c d'", 'e" f"g', "h\\ i", '"j\\"k"'])}`,
    () => `Port${of([" ", "=", " = ", "\t"])}${of([22, 2222, 2200, "ssh", '"2022"'])}`,
    () => `IdentityFile ${of(["~/.ssh/one", "/keys/two", '"/keys/three of us"', "none", "~/.ssh/%h"])}`,
    () => `IdentityFile2 /keys/old`,
    () => `CertificateFile ${of(["~/.ssh/one-cert.pub", "/keys/two-cert.pub", "none", "/keys/%h-cert.pub"])}`,
    () => `IdentitiesOnly ${of(flags)}`,
    () => `HostKeyAlias ${of(["same", "other"])}`,
    () => `UserKnownHostsFile ${of(["~/.ssh/kh", "/kh1 /kh2", '"/kh one"', "none"])}`,
    () => `GlobalKnownHostsFile ${of(["/g1", "/g1 /g2"])}`,
    () => `RevokedHostKeys ${of(["/revoked", "/etc/ssh/revoked.krl", "none"])}`,
    () => `ConnectTimeout ${of(["5", "30", "1m", "1h30m", "90s", "2M", "1W", "none", "0", "1m30", "1H2m3S"])}`,
    () => `StrictHostKeyChecking ${of(["yes", "accept-new", "ask", "true", "false", "no", "off", "Accept-New"])}`,
    () => `HashKnownHosts ${of(flags)}`,
    () => `IdentityAgent ${of(["~/.ssh/%h.sock", '"/run/agent of us"', "none", "SSH_AUTH_SOCK"])}`,
    () => `GSSAPIAuthentication ${of(flags)}`,
    () => `ProxyJump ${of(jumps)}`,
    () => `ProxyCommand ${of(["none", "nc %h %p", 'sh -c "nc # %h"'])}`,
    () =>
      of(["ForwardAgent no", "UseKeychain yes", "MadeUp by nobody", "Protocol 2", "  ", "# a 'remark", "User late\f"]),
  ];
  const criteria: readonly (() => string)[] = [
    () => `host ${some(patterns).join(",")}`,
    () => `host="${some(patterns).join(",")}"`,
    () => `originalhost ${some(patterns).join(",")}`,
    () => `user ${of(["ops", "root,admin", "!root,*"])}`,
    () => `!host ${of(patterns)}`,
    () => `localuser ${of([userInfo().username, "nobody"])}`,
    // Only ssh can evaluate `exec`. A condition that is always false has no effect in either parser.
    () => 'exec "false"',
    () => "final",
    () => "canonical",
    () => "!final",
  ];
  const heads: readonly (() => string)[] = [
    () => `Host ${some(patterns).join(" ")}`,
    () => `Host="${of(patterns)}"`,
    () =>
      `Match ${some(criteria)
        .map((one) => one())
        .join(" ")}`,
    () => `Match ${of(["all", "final all", "ALL # why"])}`,
  ];
  /** No comment is added after ProxyJump, because ssh 9.2 reads `none # why` as a host named none. */
  const maybeAddComment = (line: string): string =>
    random() < 0.2 && !line.startsWith("ProxyJump") && !line.endsWith("\f") ? `${line}  # why` : line;
  const includable = ["*/conf", "a*/c*", "[ab]/conf", "[!a]/conf", "?/conf", ".hidden/conf", "none/*", "a/conf b/conf"];
  const lines = random() < 0.5 ? some(settings).map((one) => one()) : [];
  for (let block = 0; block < 4; block += 1) {
    lines.push(of(heads)(), ...some(settings).map((one) => `  ${maybeAddComment(one())}`));
    if (included !== null && random() < 0.4) {
      const named = of(includable)
        .split(" ")
        .map((one) => join(included.shared, one));
      lines.push(`  Include ${named.join(" ")}`, `  ${of(settings)()}`);
    }
  }
  return `${lines.join(of(["\n", "\n", "\r\n"]))}\n`;
}

interface Case {
  readonly seed: number;
  readonly directory: string;
  readonly login: Login;
}

/** Some generated configs contain lines that ssh rejects. Evenkeel must report the same line numbers. */
function makeCase(seed: number, root: string): Case {
  const random = createSeededRandom(seed);
  const directory = join(root, String(seed));
  for (const name of ["a", "b", ".hidden"]) {
    mkdirSync(join(directory, name), { recursive: true });
    writeFileSync(join(directory, name, "conf"), configText(random, null));
  }
  const lines = (first + configText(random, { shared: directory })).split("\n");
  for (let bad = random() < 0.3 ? 1 + Math.floor(random() * 2) : 0; bad > 0; bad -= 1) {
    const line = refusedLines[Math.floor(random() * refusedLines.length)] ?? "";
    lines.splice(1 + Math.floor(random() * (lines.length - 1)), 0, line);
  }
  writeFileSync(join(directory, "config"), lines.join("\n"));
  const login: Login = {
    host: hosts[Math.floor(random() * hosts.length)] ?? "db1",
    ...(random() < 0.2 && { user: "root" }),
    ...(random() < 0.2 && { port: 2022 }),
  };
  return { seed, directory, login };
}

/** One shell runs ssh for all cases, because spawning a process from Node takes longer than ssh itself. */
function runSshForCases(cases: readonly Case[]): void {
  const lines = cases.map(({ directory, login: { user, port, host } }) =>
    [
      directory,
      ...(user === undefined ? [] : ["-l", user]),
      ...(port === undefined ? [] : ["-p", port]),
      "--",
      host,
    ].join(" "),
  );
  const script =
    'while read -r at words; do ssh -G -F "$at/config" $words >"$at/out" 2>"$at/err" </dev/null; echo $? >"$at/code"; done';
  execFileSync("/bin/sh", ["-c", script], { input: `${lines.join("\n")}\n`, env: { ...process.env, LC_ALL: "C" } });
}

/** Key types that OpenSSH has dropped or does not build by default. */
const unused = /\/id_(?:xmss|dsa)$/;
const expanded = (path: string, host: string): string => path.replace(/^~/, homedir()).replaceAll("%h", host);

/**
 * `ssh -G` prints each setting as `keyword value`, with one IdentityFile line per file. It omits settings whose default
 * is `none`.
 */
function parseSshOutput(printed: string): object {
  const output = new Map<string, string[]>();
  for (const line of printed.split("\n")) {
    const [keyword = "", ...rest] = line.split(" ");
    output.set(keyword, [...(output.get(keyword) ?? []), rest.join(" ")]);
  }
  const one = (keyword: string): string => output.get(keyword)?.[0] ?? "";
  const host = one("hostname");
  const jump = one("proxyjump");
  const files = (keyword: string, between: RegExp): readonly string[] =>
    one(keyword) === "none" || one(keyword) === ""
      ? []
      : one(keyword)
          .split(between)
          .map((file) => expanded(file, host));
  const seconds = Number(one("connecttimeout"));
  return {
    hostName: host,
    user: one("user"),
    port: Number(one("port")),
    identityFiles: (output.get("identityfile") ?? [])
      .filter((file) => file !== "none" && !unused.test(file))
      .map((file) => expanded(file, host)),
    certificateFiles: (output.get("certificatefile") ?? [])
      .filter((file) => file !== "none")
      .map((file) => expanded(file, host)),
    identitiesOnly: one("identitiesonly") === "yes",
    identityAgent: ["", "none", "SSH_AUTH_SOCK"].includes(one("identityagent")) ? null : one("identityagent"),
    hostKeyAlias: output.get("hostkeyalias")?.[0] ?? null,
    userKnownHostsFiles: files("userknownhostsfile", /(?<!\/kh) /),
    globalKnownHostsFiles: files("globalknownhostsfile", / /),
    revokedHostKeysFiles: files("revokedhostkeys", / /),
    strictHostKeyChecking: one("stricthostkeychecking").replace("true", "yes").replace("false", "ask"),
    hashKnownHosts: one("hashknownhosts") === "yes",
    mayUseTicket: one("gssapiauthentication") === "yes",
    // Evenkeel's connect timeout defaults to ten seconds and is capped at one day.
    connectTimeoutMs: seconds > 0 ? Math.min(seconds * 1000, 86_400_000) : 10_000,
    hops: jump === "" || jump === "none" ? 0 : jump.split(",").length,
    proxyCommand: ["", "none"].includes(one("proxycommand")) ? null : one("proxycommand"),
  };
}

function byEvenkeel(login: ResolvedLogin): object {
  const { hostName, user, port, identityFiles, certificateFiles, identitiesOnly, identityAgent, hostKeyAlias } = login;
  const { userKnownHostsFiles, globalKnownHostsFiles, revokedHostKeysFiles } = login;
  const { strictHostKeyChecking, hashKnownHosts } = login;
  const { mayUseTicket, connectTimeoutMs, jumps: hops } = login;
  return {
    hostName,
    user,
    port,
    identityFiles,
    certificateFiles,
    identitiesOnly,
    identityAgent,
    hostKeyAlias,
    userKnownHostsFiles,
    globalKnownHostsFiles,
    revokedHostKeysFiles,
    strictHostKeyChecking,
    hashKnownHosts,
    mayUseTicket,
    connectTimeoutMs,
    hops: hops.length,
    proxyCommand: login.proxyCommand?.template ?? null,
  };
}

/**
 * Parses errors such as `/…/config line 12: Bad port '0'.` and `/…/config: line 3: Bad configuration option: hostnam`.
 */
function parseRejectedLines(output: string): readonly number[] {
  const reportedLines = [...output.matchAll(/config:? line (\d+):/g)].map((found) => Number(found[1]));
  return [...new Set(reportedLines)];
}

let root: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "evenkeel-ssh-configs-"));
});
afterAll(() => rmSync(root, { recursive: true }));

it("Evenkeel resolves a config as ssh -G does, and reports the same lines that ssh rejects", async () => {
  const cases = Array.from({ length: count }, (_, at) => makeCase(at + 1, root));
  runSshForCases(cases);
  let refused = 0;
  const differing: unknown[] = [];
  for (const { seed, directory, login } of cases) {
    const read = (name: string): string => readFileSync(join(directory, name), "utf8");
    const config = await readSshConfig(join(directory, "config"), desktop);
    const broken = listInvalidSshConfigLines(config).map(({ at }) => at.line);
    const isRefused = broken.length > 0 || read("code") !== "0\n";
    const ours = isRefused ? broken : byEvenkeel(resolveLogin(config, login));
    const theirs = isRefused ? parseRejectedLines(read("err")) : parseSshOutput(read("out"));
    if (isRefused) refused += 1;
    if (!isDeepStrictEqual(ours, theirs))
      differing.push({ seed, login, ours, theirs, files: ["err", "config", "a/conf", "b/conf"].map(read) });
  }
  console.log(
    `${cases.length} configs read as ssh -G reads them, ${differing.length} differ; ${refused} of them it refuses`,
  );
  expect(differing.slice(0, 3)).toEqual([]);
  expect([cases.length, refused > count / 10]).toEqual([count, true]);
});
