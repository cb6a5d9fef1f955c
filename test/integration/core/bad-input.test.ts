import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import type { HealthLevel } from "../../../contract/model/health";
import type { UserPrompt } from "../../../contract/model/inventory";
import type { Report } from "../../../contract/model/history/report";
import type { SecretName } from "../../../contract/model/ssh/secrets";
import { runCommand } from "../../../main/app/cli/command";
import { createCore } from "../../../main/app/core/core";
import { postgresql } from "../../../main/engines/postgresql/replication";
import { buildMemberConfig } from "../../../main/fleet/inventory/gather";
import { createSecretVault } from "../../../main/base/store/secrets";
import { createFakeKeyStorage } from "../../support/fake-key-storage";
import {
  startEmbeddedCluster,
  describeMissingPrerequisite,
  type EmbeddedCluster,
} from "../../../tools/lab/embedded/embedded-cluster";
import { findFreePort } from "../../../tools/lab/free-port";
import { startSshd, getSshdPath } from "../../../tools/lab/sshd";
import { makeAccount } from "../ssh/accounts";
import { createFaultInjector, faultyNodeName, type FaultInjector } from "./fault-injector";
import "../../../tools/setup/all-engines";

const cannotRun = (describeMissingPrerequisite() !== null || getSshdPath() === null) && process.env.CI !== "true";

/** How one fault is expected to be reported, in both languages and in the data sent to the UI. */
interface ExpectedReport {
  readonly en: RegExp;
  readonly zh: RegExp;
  /** The code of the reason, or of the finding if the fault is confirmed. */
  readonly code: string;
  readonly level: HealthLevel;
  /** Whether the node's host can still be read. */
  readonly isHostRead: boolean;
}

/**
 * Each test breaks one node of a real cluster. The command line and the UI must name the problem, and the other nodes
 * must stay readable.
 */
describe.skipIf(cannotRun)("reporting a fault on one node", () => {
  let lab: EmbeddedCluster;
  let directory: string;
  let data: string;
  let trouble: FaultInjector;

  beforeAll(async () => {
    lab = await startEmbeddedCluster();
    directory = mkdtempSync(join(tmpdir(), "evenkeel-bad-"));
    data = join(directory, "data");
    trouble = createFaultInjector(lab, directory);
    expect(await evenkeel("add", "keel-1", "--name", "demo")).toMatchObject({ code: 0 });
  });
  afterAll(async () => {
    await lab.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  afterEach(() => trouble.takeBack());

  async function evenkeel(...words: string[]): Promise<{ readonly code: number; readonly said: string }> {
    const lines: string[] = [];
    const print = (line: string): void => void lines.push(line);
    const code = await runCommand([...words, "--data", data, "--ssh-config", trouble.config], {
      version: "0.0.0",
      defaultDirectory: data,
      out: print,
      err: print,
    });
    return { code, said: lines.join("\n") };
  }

  async function seen(): Promise<Assessment> {
    const path = join(directory, "report.json");
    const { code, said } = await evenkeel("report", "demo", "--format", "json", "--out", path);
    expect([code, said]).toEqual([0, expect.stringContaining(path)]);
    return (JSON.parse(readFileSync(path, "utf8")) as { readonly report: Report }).report.assessment;
  }

  /** Expects the other nodes to be read completely, and the unreadable node to show no healthy level and no values. */
  function expectRestReadable(assessment: Assessment, isHostRead: boolean): void {
    for (const { node, reachability, figures } of assessment.nodes) {
      const isRead = node !== faultyNodeName || isHostRead;
      expect([node, reachability.state === "reachable"]).toEqual([node, isRead]);
      if (isRead) expect(figures.some(({ figure }) => figure.state === "known")).toBe(true);
      else expect(figures.filter(({ figure }) => figure.state === "known")).toEqual([]);
    }
    for (const { node, level, role, figures } of assessment.members) {
      if (node !== faultyNodeName) {
        expect([node, role.state]).toEqual([node, "known"]);
        continue;
      }
      expect(level).not.toBe("ok");
      // Values that other members report about the node are allowed; values attributed to the node itself are not.
      const own = figures.filter(
        ({ figure }) => figure.state === "known" && figure.evidence.startsWith(`${faultyNodeName}/`),
      );
      if (!isHostRead) expect(own).toEqual([]);
      expect(figures.some(({ figure }) => figure.state === "missing")).toBe(true);
    }
    expect(assessment.level).not.toBe("ok");
  }

  async function expectReported(told: ExpectedReport): Promise<void> {
    const { code, said } = await evenkeel("check", "demo");
    const assessment = await seen();
    expectSeen(assessment, told);
    const [first = "", ...lines] = said.split("\n").filter((line) => /^(?:EVENKEEL|\[)/.test(line));
    expect(first).toMatch(/^EVENKEEL (?:WARNING|CRITICAL|UNKNOWN) - demo: /);
    // The worst finding is in the first line, and is not repeated.
    expect([first, ...lines.filter((line) => line.startsWith(`[${told.level}] `))].join("\n")).toMatch(told.en);
    // An unrelated problem on the test machine, such as a full disk, may have a worse level.
    const levels = assessment.findings.map(({ level }) => level);
    const expected = levels.includes("critical") ? 2 : levels.includes("degraded") ? 1 : 3;
    expect([code, first.split(" ")[1]]).toEqual([expected, ["", "WARNING", "CRITICAL", "UNKNOWN"][expected]]);
    // A monitoring plugin shows only the first line, so that line must agree with the level in the window.
    expect(assessment.level === "unknown").toBe(expected === 3);
    const doubts = levels.filter((level) => level === "unknown").length;
    expect(first.includes(`(${doubts} ${doubts === 1 ? "check" : "checks"} unknown)`)).toBe(doubts > 0);
    if (
      levels.filter((level) => level === "critical" || level === "degraded").length <=
      (told.level === "unknown" ? 0 : 1)
    )
      expect(first).toMatch(told.en);
    expect((await evenkeel("check", "demo", "--language", "zh-CN")).said).toMatch(told.zh);
  }

  function expectSeen(
    assessment: Assessment,
    { code, level, isHostRead }: Pick<ExpectedReport, "code" | "level" | "isHostRead">,
  ): void {
    const own = assessment.findings.filter(
      ({ subject }) =>
        (subject.kind === "member" && subject.member === faultyNodeName) ||
        (subject.kind === "node" && subject.node === faultyNodeName),
    );
    expect(own.filter((one) => one.level === level).map((one) => one.reason?.code ?? one.code)).toContain(code);
    // An unreachable host counts as one problem, not as one for the host and another for its member.
    const doubts = own.filter(({ reason, explainedBy }) => reason !== undefined && explainedBy === null);
    if (!isHostRead) expect(doubts.map(({ subject }) => subject.kind)).toEqual(["node"]);
    const reachability = assessment.nodes.find(({ node }) => node === faultyNodeName)?.reachability;
    expect(reachability).toMatchObject(
      isHostRead ? { state: "reachable" } : { state: "unreachable", reason: { code, facts: { node: faultyNodeName } } },
    );
    expectRestReadable(assessment, isHostRead);
  }

  /** Polls interactively and answers every password prompt wrongly. Expects that no wrong secret is saved. */
  async function seenWithWrongAnswers(): Promise<Assessment> {
    const { assessment, kept } = await seenWithAnswers("wrong");
    expect(kept).toEqual([]);
    return assessment;
  }

  /** Answers every prompt with `secret` and asks to save it. Returns the assessment and the secrets that were saved. */
  async function seenWithAnswers(
    secret: string,
  ): Promise<{ readonly assessment: Assessment; readonly kept: readonly SecretName[] }> {
    const storage = createFakeKeyStorage("me");
    const core = createCore({
      userDataDirectory: data,
      version: "0.0.0",
      electron: "none",
      shell: {
        keyStorage: storage,
        chooseSavePath: () => Promise.resolve(null),
        chooseOpenPath: () => Promise.resolve(null),
        printPdf: null,
      },
      sshConfigPath: trouble.config,
      interactive: true,
      mayRecover: false,
      watch: false,
    });
    core.onEvent((name, payload) => {
      if (name !== "question:raised") return;
      const { questionId } = payload as UserPrompt;
      void core.handle("question:answer", { questionId, answer: { kind: "secret", secret, keep: true } });
    });
    try {
      const fleet = await core.handle("fleet:read", undefined);
      const clusterId = (fleet.ok ? fleet.value[0]?.clusterId : undefined) ?? "";
      await core.handle("cluster:refresh", { clusterId });
      const read = await core.handle("cluster:read", { clusterId });
      if (!read.ok || read.value === null) throw new Error(`nothing was read: ${JSON.stringify(read)}`);
      await core.close();
      const vault = createSecretVault({ path: join(data, "secrets.json"), storage, nowMs: () => 0 });
      const { kept } = await vault.read();
      await vault.forget(null);
      return { assessment: read.value, kept: kept.map(({ name }) => name) };
    } finally {
      await core.close();
    }
  }

  it("reports a host that refuses the connection", async () => {
    trouble.configure("Port 1");
    await expectReported({
      en: /127\.0\.0\.\d+ refused the connection on port 1\. Check that sshd is running on keel-3/,
      zh: /拒绝了端口 1 上的连接。请检查 keel-3 上的 sshd/,
      code: "ssh/connection-refused",
      level: "unknown",
      isHostRead: false,
    });
    const path = join(directory, "report.html");
    expect(await evenkeel("report", "demo", "--format", "html", "--out", path)).toMatchObject({ code: 0 });
    const html = readFileSync(path, "utf8");
    expect(html).not.toContain("{{");
    // The reason appears with the finding, below both metric tables and next to each member view, but not in every
    // cell.
    const expected = html.slice(0, html.indexOf("<details>")).split("refused the connection on port 1").length - 1;
    expect(expected).toBeLessThan(10);
  });

  it("saves a new cluster without a host that refuses the connection, and reports the omission", async () => {
    trouble.configure("Port 1");
    for (const [language, expected] of [
      [
        "en",
        /Added part-en \(PostgreSQL\): keel-1, keel-2\n.*shapes.*\n.*refused the connection.*\npart-en may be incomplete/,
      ],
      ["zh-CN", /已添加 part-zh-CN（PostgreSQL）：keel-1、keel-2\n.*shapes.*\n.*拒绝了端口.*\npart-zh-CN 可能不完整/],
    ] as const) {
      const { code, said } = await evenkeel("add", "keel-1", "--name", `part-${language}`, "--language", language);
      expect([code, said]).toEqual([1, expect.stringMatching(expected)]);
    }
  });

  it("reports a host name that does not resolve", async () => {
    trouble.configure("HostName keel-3.invalid");
    await expectReported({
      en: /Could not resolve the host name keel-3\.invalid for keel-3.*Check HostName/,
      zh: /无法解析 keel-3 的名称 keel-3\.invalid。请检查/,
      code: "ssh/unresolvable",
      level: "unknown",
      isHostRead: false,
    });
  });

  it("reports an SSH key that the host rejects", async () => {
    trouble.useKey(trouble.strangerKey());
    await expectReported({
      en: /Authentication failed for \S+ on keel-3\. Allowed methods: publickey.*Check the user name, authorized_keys/,
      zh: /\S+ 在 keel-3 上认证失败。允许的认证方式：publickey.*请检查/,
      code: "ssh/login-refused",
      level: "unknown",
      isHostRead: false,
    });
  });

  it("reports a missing or wrong passphrase for an SSH key", async () => {
    trouble.useKey(trouble.lockedKey());
    await expectReported({
      en: /Could not log in to keel-3: no passphrase was entered for the key \S*locked\. Choose Ask again .* or add the key to the SSH agent/,
      zh: /无法登录 keel-3：未输入密钥 \S*locked 的口令。请在/,
      code: "ssh/passphrase-missing",
      level: "unknown",
      isHostRead: false,
    });
    expect((await evenkeel("check", "demo")).said).toMatch(/The SSH key for keel-3 requires a passphrase/);

    expectSeen(await seenWithWrongAnswers(), { code: "ssh/passphrase-wrong", level: "unknown", isHostRead: false });
  });

  it.skipIf(process.getuid?.() !== 0)("reports a password that the host rejects", async () => {
    const { address } = lab.nodes[2];
    const account = await makeAccount("/bin/sh", "right");
    trouble.later(() => account.remove());
    const sshd = await startSshd({
      directory: join(directory, "by-password"),
      address,
      port: await findFreePort([address]),
      authorizedKeys: [],
      config: ["PasswordAuthentication yes", "PubkeyAuthentication no"],
    });
    trouble.later(() => sshd.stop());
    const known = join(directory, "known_by_password");
    writeFileSync(known, `[${address}]:${sshd.port} ${sshd.hostKeys[0] ?? ""}\n`);
    trouble.configure(`Port ${sshd.port}`, `User ${account.name}`, `UserKnownHostsFile ${known}`);
    await expectReported({
      en: /Password login for \S+ was not attempted on keel-3, because .* a prompt was not answered/,
      zh: /登录提示未得到响应，因此未在 keel-3 上尝试 \S+ 的密码登录/,
      code: "ssh/password-stopped",
      level: "unknown",
      isHostRead: false,
    });
    expect((await evenkeel("check", "demo")).said).toMatch(
      /keel-3 requires an SSH password.*Set up SSH key authentication/,
    );
    expectSeen(await seenWithWrongAnswers(), { code: "ssh/password-stopped", level: "unknown", isHostRead: false });
    expect(sshd.log().split("Failed password for").length - 1).toBe(2);
  });

  it("reports a changed host key", async () => {
    const { key, knownHosts } = trouble.changeHostKey();
    await expectReported({
      en: /The host key of keel-3 has changed\..*did not connect\. Verify the new key on the host itself/,
      zh: /keel-3 的主机密钥已改变。.*未建立连接。请先在该主机上核实新密钥/,
      code: "ssh/host-key-changed",
      level: "unknown",
      isHostRead: false,
    });
    expect(readFileSync(knownHosts, "utf8")).toContain(key);
  });

  /** The server reloads its authentication rules asynchronously. */
  const waitForOutput = (pattern: RegExp): Promise<void> =>
    expect
      .poll(async () => (await evenkeel("check", "demo")).said, { timeout: 60_000, interval: 500 })
      .toMatch(pattern);

  it("reports a PostgreSQL server that rejects the login", async () => {
    trouble.useHostRules("local all all reject\nhost all all all reject\n");
    await waitForOutput(/keel-3 rejected the login/);
    await expectReported({
      en: /PostgreSQL on keel-3 rejected the login of \S+: pg_hba\.conf rejects .*\. Check the user name, the password and/,
      zh: /keel-3 上的 PostgreSQL 拒绝 \S+ 登录：pg_hba\.conf rejects .*请检查用户名/,
      code: "wire/login-refused",
      level: "unknown",
      isHostRead: true,
    });
  });

  it("reports a missing or wrong PostgreSQL password", async () => {
    trouble.useHostRules("local all all scram-sha-256\nhost all all all scram-sha-256\n");
    await waitForOutput(/PostgreSQL on keel-3 requires a password/);
    await expectReported({
      en: /PostgreSQL on keel-3 requires a password for \S+\. .*choose Ask again/,
      zh: /keel-3 上的 PostgreSQL 需要 \S+ 的密码。请在/,
      code: "wire/password-missing",
      level: "unknown",
      isHostRead: true,
    });
    expectSeen(await seenWithWrongAnswers(), { code: "wire/login-refused", level: "unknown", isHostRead: true });
    const { assessment, kept } = await seenWithAnswers(await passwordOfReader());
    expect(assessment.members.find(({ node }) => node === faultyNodeName)?.role.state).toBe("known");
    expect(kept).toMatchObject([{ kind: "engine-password", node: faultyNodeName }]);
  });

  /** Sets a password for the monitoring account until the fault is reverted. */
  async function passwordOfReader(): Promise<string> {
    const primary = (await lab.primary())?.name ?? "";
    const [row] = await lab.psql(primary, "SELECT rolname FROM pg_roles WHERE rolsuper AND rolname <> 'postgres'");
    const name = `"${String(row?.rolname)}"`;
    await lab.psql(primary, `ALTER ROLE ${name} PASSWORD 'right'`);
    trouble.later(async () => void (await lab.psql(primary, `ALTER ROLE ${name} PASSWORD NULL`)));
    const isThere = `SELECT rolpassword IS NOT NULL AS is FROM pg_authid WHERE rolname = '${String(row?.rolname)}'`;
    await expect.poll(() => lab.psql(faultyNodeName, isThere)).toEqual([{ is: true }]);
    return "right";
  }

  it("a password in primary_conninfo never leaves the server, in any syntax", async () => {
    const member = { member: "keel-1", node: "keel-1", settings: { host: "", dataDirectory: "", binDirectory: "" } };
    const statement = postgresql.open((opened) => {
      const ask = opened.reading.probes(buildMemberConfig(opened, member))["state"]?.ask;
      return ask?.kind === "postgres" ? ask.statement : "";
    });
    const written = [
      [String.raw`host=p1 password='it\'s hunter2 xyz' user=rep`, "host=p1 user=rep"],
      [String.raw`user=rep sslpassword = hunter2\ x\'y  PassWord=hunter2 host = 'p 1'`, "user=rep host='p 1'"],
      ["application_name='x password=y' host=p1", "application_name='x password=y' host=p1"],
      [
        "postgresql://rep:it's-hunter2@p1:5432/db?sslpassword=hunter2&sslmode=prefer",
        "postgresql://rep@p1:5432/db?sslpassword=&sslmode=prefer",
      ],
      ["", ""],
    ] as const;
    for (const [connection, shown] of written) {
      await lab.psql("keel-1", `ALTER SYSTEM SET primary_conninfo = '${connection.replaceAll("'", "''")}'`);
      await lab.psql("keel-1", "SELECT pg_reload_conf()");
      const read = async (): Promise<unknown> => {
        const [row] = await lab.psql("keel-1", statement);
        expect(JSON.stringify(row)).not.toContain("hunter2");
        return [row?.["primary_connection"], row?.["has_password"]];
      };
      await expect.poll(read).toEqual([shown, connection !== "" && !connection.startsWith("application")]);
    }
  });

  it("polls a server frozen by SIGSTOP a second time before reporting it as hung", async () => {
    trouble.hang();
    await expectReported({
      en: /PostgreSQL on keel-3 is hung: the process \(PID \d+\) exists but shows no activity\./,
      zh: /keel-3 上的 PostgreSQL 已挂起：进程（PID \d+）存在但没有任何活动。/,
      code: "postgresql/ServerHung",
      level: "degraded",
      isHostRead: true,
    });
  });

  it("a single check of a frozen primary returns a confirmed finding", async () => {
    lab.hang("keel-1");
    trouble.later(() => lab.resume("keel-1"));
    const { code, said } = await evenkeel("check", "demo");
    expect([code, said]).toEqual([2, expect.stringMatching(/^EVENKEEL CRITICAL - demo: No server accepts writes/)]);
    expect(said).not.toContain("One missed response");
  });

  describe.skipIf(process.getuid?.() !== 0)("faults in the account's login shell", () => {
    const noisy = "echo noise of a start file\n";
    const isMissing = (shell: string): boolean => !existsSync(shell) && process.env.CI !== "true";
    // When given a command, fish 3.6 and tcsh 6.24 continue after an `exit` in their startup file.
    it.for([
      ["bash", "/bin/bash", ".bashrc", noisy],
      ["fish", "/usr/bin/fish", ".config/fish/config.fish", `${noisy}exit 0\n`],
      ["tcsh", "/usr/bin/tcsh", ".tcshrc", `${noisy}exit 0\n`],
    ] as const)(
      "reads a host normally under %s, whose startup file prints and exits",
      async ([, shell, file, text], { skip }) => {
        skip(isMissing(shell), `${shell} is not installed`);
        trouble.useShell(shell);
        trouble.write(file, text);
        const { members, nodes } = await seen();
        expect(nodes.map(({ reachability }) => reachability.state)).toEqual(["reachable", "reachable", "reachable"]);
        expect(members.map(({ role }) => role.state)).toEqual(["known", "known", "known"]);
      },
    );

    it("reports a shell whose startup file prints endlessly", async () => {
      trouble.useShell("/bin/bash");
      trouble.write(".bashrc", `[ "$(hostname)" = ${faultyNodeName} ] && yes a start file that prints and prints\n`);
      await expectReported({
        en: /The login shell on keel-3 printed \S+ MiB without starting .* Check for a command that prints endlessly/,
        zh: /keel-3 的登录 shell .*已输出 \S+ MiB 且仍未停止.*请检查/,
        code: "ssh/shell-floods",
        level: "unknown",
        isHostRead: false,
      });
    });

    it.for([
      ["bash, by exit", "/bin/bash", ".bashrc", `[ "$(hostname)" = ${faultyNodeName} ] && exit 0\n`],
      [
        "fish, by exec",
        "/usr/bin/fish",
        ".config/fish/config.fish",
        `if test (hostname) = ${faultyNodeName}\n  exec /bin/false\nend\n`,
      ],
      ["tcsh, by exec", "/usr/bin/tcsh", ".tcshrc", `if (\`hostname\` == ${faultyNodeName}) exec /bin/false\n`],
    ] as const)("reports a shell that exits in its startup file: %s", async ([, shell, file, text], { skip }) => {
      skip(isMissing(shell), `${shell} is not installed`);
      trouble.useShell(shell);
      trouble.write(file, text);
      await expectReported({
        en: /The login shell on keel-3 exited before \/bin\/sh could start: the shell printed no output\. .*Check for exit or exec in/,
        zh: /keel-3 的登录 shell 在 \/bin\/sh 启动之前就退出了：shell 没有任何输出。.*请检查/,
        code: "ssh/shell-unusable",
        level: "unknown",
        isHostRead: false,
      });
    });
  });
});
