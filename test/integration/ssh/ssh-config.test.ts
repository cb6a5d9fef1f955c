import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Login } from "../../../contract/model/inventory";
import {
  listInvalidSshConfigLines,
  listSshConfigHosts,
  resolveLogin,
} from "../../../main/remote/ssh/config/resolve-login";
import type { ResolvedLogin } from "../../../main/remote/ssh/config/resolved-login";
import type { LocalEnvironment } from "../../../main/remote/ssh/config/local-environment";
import { readSshConfig } from "../../../main/remote/ssh/config/ssh-config";
import { SshError } from "../../../main/remote/ssh/ssh-error";
import { buildLoginArgs } from "../../../main/remote/ssh/system/system-ssh-config";

const desktop: LocalEnvironment = { homeDirectory: homedir(), user: userInfo().username, environment: {} };

function needOf({ needsSystemSsh: need }: ResolvedLogin): string | null {
  return need?.kind === "setting" ? need.keyword : null;
}

describe("ssh_config", () => {
  let directory: string;

  /**
   * Returns the arguments with which ssh would invoke itself for the jump host: the earlier hops and the host. The test
   * makes it run `false` instead.
   */
  function getSshJumpArguments(text: string, host: string): readonly string[] {
    const path = join(directory, "jumps");
    writeFileSync(path, text);
    const bin = mkdtempSync(join(directory, "bin-"));
    writeFileSync(join(bin, "ssh"), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
    const ssh = execFileSync("/bin/sh", ["-c", "command -v ssh"], { encoding: "utf8" }).trim();
    const { stderr } = spawnSync(ssh, ["-v", "-F", path, "--", host, "true"], {
      argv0: "ssh",
      env: { ...process.env, PATH: bin, LC_ALL: "C" },
      encoding: "utf8",
    });
    const [, through = "", to = ""] =
      /Setting implicit ProxyCommand from ProxyJump: ssh (-J \S+)? ?-F .* (\S+)$/m.exec(stderr) ?? [];
    return [through, to];
  }
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-ssh-config-"));
    mkdirSync(join(directory, "more.d"));
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  const resolve = async (text: string, login: Login): Promise<ResolvedLogin> => {
    const path = join(directory, "config");
    writeFileSync(path, text);
    return resolveLogin(await readSshConfig(path, desktop), login);
  };

  it.each([
    ["its name", "Host p1\n HostName 10.0.0.99\n User ops\n", "10.0.0.1"],
    ["its address, if its name has none", "Host 10.0.0.*\n User ops\n", "10.0.0.1"],
    ["its address, if that is an alias", "Host p*\n User nobody\nHost gate\n HostName 10.0.0.1\n User ops\n", "gate"],
  ])("gives an imported host the settings for %s, in both clients", async (_, text, host) => {
    const login = { host, alias: "p1" };
    const resolved = await resolve(text, login);
    expect(resolved).toMatchObject({ hostName: "10.0.0.1", user: "ops" });
    const args = ["-F", join(directory, "config"), "-G", ...buildLoginArgs(login, resolved.configName)];
    const lines = execFileSync("ssh", args, { encoding: "utf8", stdio: "pipe" }).split("\n");
    expect(lines).toEqual(expect.arrayContaining(["hostname 10.0.0.1", "user ops"]));
  });

  it("refuses only the hosts that an invalid line applies to, and reports the file and line number", async () => {
    const path = join(directory, "config");
    const summarize = async (text: string): Promise<unknown> => {
      writeFileSync(path, text);
      const config = await readSshConfig(path, desktop);
      return Object.fromEntries(
        listSshConfigHosts(config).map(({ alias, hostName, problem }) => [alias, problem?.facts ?? hostName]),
      );
    };
    const refused = (line: number, problem: string, facts: object): object => ({
      node: "",
      where: `${path}:${line}`,
      problem,
      ...facts,
    });
    const web = "Host web\n  HostName 192.0.2.6\n";
    expect(await summarize(`${web}Host db1\n  Hostnam 192.0.2.5\n`)).toEqual({
      web: "192.0.2.6",
      db1: refused(4, "ssh/config.keyword-unknown", { keyword: "hostnam" }),
    });
    expect(await summarize(`${web}Host db1\n  HostName 192.0.2.5\n  Port 70000\n`)).toEqual({
      web: "192.0.2.6",
      db1: refused(5, "ssh/config.value-wrong", { keyword: "port", value: "70000" }),
    });
    expect(await summarize(`${web}  ProxyJump web\nHost db1\n  HostName 192.0.2.5\n`)).toEqual({
      web: refused(3, "ssh/config.jump-loop", { jump: "web" }),
      db1: "192.0.2.5",
    });
    const mark = refused(1, "ssh/config.byte-order-mark", {});
    expect(await summarize(`\ufeff${web}Host db1\n`)).toEqual({ db1: mark });
    writeFileSync(join(directory, "more.d", "wide"), "\ufeffUser ops\r\nPort 2222\r\n", "utf16le");
    expect((await summarize(`${web}Host db1\n  Include ${directory}/more.d/wide\n`)).db1).toMatchObject({
      problem: "ssh/config.utf-16",
    });
    // Including a file that other users can write would let them control the login.
    writeFileSync(join(directory, "more.d", "theirs"), "User theirs\n", { mode: 0o666 });
    chmodSync(join(directory, "more.d", "theirs"), 0o666);
    expect(await summarize(`${web}Host db1\n  Include ${directory}/more.d/theirs\n`)).toEqual({
      web: "192.0.2.6",
      db1: { node: "", where: join(directory, "more.d", "theirs"), problem: "ssh/config.others-write" },
    });
  });

  it("limits recursive Include to the same depth as ssh", async () => {
    const path = join(directory, "itself");
    writeFileSync(path, `Include ${path}\nInclude ${path}\nHost db1\n`);
    const [first, ...more] = listInvalidSshConfigLines(await readSshConfig(path, desktop));
    expect([first?.problem, first?.at, more]).toEqual(["ssh/config.include-deep", { file: path, line: 1 }, []]);
  });

  it("delegates to the system ssh if only that client can evaluate the config", async () => {
    const needs = async (text: string, host = "db1"): Promise<string | null> => needOf(await resolve(text, { host }));
    expect(await needs('Match host db1 exec "test -e /at-work"\n  ProxyJump bastion\n')).toBe("Match exec");
    expect(await needs('Match host db1 !exec "test -e /at-work"\n  ProxyJump bastion\n')).toBe("Match exec");
    expect(await needs('Match exec "true" host web*\n  ProxyJump bastion\n')).toBeNull();
    expect(await needs("Match localnetwork 10.0.0.0/8\n  User ops\n")).toBe("Match localnetwork");
    expect(await needs("CanonicalizeHostname yes\n")).toBe("CanonicalizeHostname");
    expect(await needs("Match final all\n  User ops\n")).toBeNull();
  });

  it("reports the location of a setting that only the system ssh supports", async () => {
    const place = async (text: string): Promise<unknown> => {
      const { needsSystemSsh: need } = await resolve(text, { host: "db1" });
      return need?.kind === "setting" ? `${need.keyword} ${need.file}:${need.line}` : null;
    };
    const [path, more] = [join(directory, "config"), join(directory, "more.d", "place.conf")];
    writeFileSync(more, "\nPKCS11Provider /usr/lib/opensc-pkcs11.so\n");
    expect(await place("Host db1\n  ProxyCommand nc %h %p\n")).toBe(`ProxyCommand ${path}:2`);
    expect(await place('# first\nHost x\nMatch exec "true"\n  User ops\n')).toBe(`Match exec ${path}:3`);
    expect(await place(`Host db*\n  Include ${more}\n`)).toBe(`PKCS11Provider ${more}:2`);
    expect(await place("Host b\n  KnownHostsCommand /bin/x\nHost db1\n  ProxyJump b\n")).toBe(
      `KnownHostsCommand ${path}:2`,
    );
  });

  it("reaches each jump host in a list through the previous one, regardless of its own config", async () => {
    const text = "Host b\n  ProxyJump c\nHost d\n  ProxyCommand false\nHost t\n  ProxyJump a,b,d\n";
    const resolved = await resolve(text, { host: "t" });
    expect([resolved.jumps.map(({ host }) => host), resolved.needsSystemSsh]).toEqual([["a", "b", "d"], null]);
    // ssh confirms the route: it passes `-J a,b` on the command line for the last hop, which overrides the config.
    expect(getSshJumpArguments(text, "t")).toEqual(["-J a,b", "d"]);
    const first = await resolve("Host a\n  ProxyJump c\nHost t\n  ProxyJump a,b\n", { host: "t" });
    expect(first.jumps.map(({ host }) => host)).toEqual(["c", "a", "b"]);
  });

  it("refuses a jump host that is routed through itself, which would make ssh loop, and reports the line", async () => {
    const refusal = async (text: string, host: string): Promise<unknown> =>
      resolve(text, { host }).then(
        ({ jumps }) => jumps.map((jump) => jump.host),
        (error: unknown) => (error instanceof SshError ? [error.kind, error.facts] : String(error)),
      );
    const path = join(directory, "config");
    const loop = ["config-unreadable", { where: `${path}:4`, problem: "ssh/config.jump-loop", jump: "bastion" }];
    const everywhere = "Host bastion\n  Port 1\nHost *\n  ProxyJump bastion\n";
    for (const host of ["db1", "bastion"]) expect(await refusal(everywhere, host)).toEqual(loop);
    expect(await refusal(`Host bastion\n  ProxyJump none\n${everywhere}`, "db1")).toEqual(["bastion"]);
    expect(await refusal("Host *\n  ProxyJump bastion\nMatch all\n", "db1")).toEqual([
      "config-unreadable",
      { where: `${path}:2`, problem: "ssh/config.jump-loop", jump: "bastion" },
    ]);
    expect(await refusal("Host one\n  ProxyJump two\nHost two\n  ProxyJump one\n", "one")).toEqual([
      "config-unreadable",
      { where: `${path}:4`, problem: "ssh/config.jump-loop", jump: "one" },
    ]);
    // Each ssh process would start another for the same jump host. The test's substitute program stops the recursion.
    expect(getSshJumpArguments(everywhere, "bastion")).toEqual(["", "bastion"]);
  });
});
