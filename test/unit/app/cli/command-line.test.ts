import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it, vi } from "vitest";
import { runCommand } from "../../../../main/app/cli/command";
import { findCliCommand } from "../../../../main/app/cli/commands";
import { readCase } from "../../../../tools/record/case";
import { writeRecord } from "../../../../tools/lab/saved-state";

/**
 * Checks what a monitoring system receives from a command that does no work: the exit code and a first line that it can
 * display.
 */
describe("the command line with no saved clusters", () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-cli-"));
  mkdirSync(join(directory, "data"));
  afterAll(() => rmSync(directory, { recursive: true }));

  async function evenkeel(...argv: readonly string[]): Promise<{ code: number; out: string[]; err: string[] }> {
    const out: string[] = [];
    const err: string[] = [];
    const code = await runCommand([...argv, "--data", join(directory, "data")], {
      version: "1.2.3",
      defaultDirectory: directory,
      out: (line) => void out.push(line),
      err: (line) => void err.push(line),
    });
    return { code, out, err };
  }

  it.each([["--help"], ["-h"], ["help"]])(
    "%s lists the usual commands, and with --all the exit codes, in both languages",
    async (asked) => {
      for (const language of ["en", "zh-CN"]) {
        const { code, out } = await evenkeel(asked, "--language", language);
        expect(code).toBe(0);
        for (const command of [
          "add",
          "check",
          "may-stop",
          "report",
          "list",
          "login",
          "import",
          "automatic",
          "maintenance",
          "watch",
          "verify-audit",
          "--version",
        ])
          expect(out.join("\n")).toContain(command);
        expect((await evenkeel(asked, "--all", "--language", language)).out.join("\n")).toContain(
          language === "en" ? "exit 0 ok, 1 warning, 2 critical, 3 unknown" : "退出码 0 正常",
        );
      }
    },
  );

  it("--version prints only the version", async () => {
    expect(await evenkeel("--version")).toEqual({ code: 0, out: ["1.2.3"], err: [] });
  });

  it.each([
    ["no command", [], /^EVENKEEL UNKNOWN - Invalid command line\. Run evenkeel --help/],
    ["an unknown command", ["chekc", "db"], /^EVENKEEL UNKNOWN - Invalid command line/],
    ["an unknown option", ["check", "db", "--loud"], /^EVENKEEL UNKNOWN - Invalid command line/],
    ["no host named", ["may-stop"], /^EVENKEEL UNKNOWN - Invalid command line/],
    ["nothing to check", ["check"], /^EVENKEEL UNKNOWN - No cluster has been added/],
    ["in Chinese", ["may-stop", "--language", "zh-CN"], /^EVENKEEL UNKNOWN - 命令行有误/],
    ["an unknown language", ["check", "db", "--language", "de"], /^EVENKEEL UNKNOWN - There is no language de\./],
    ["an unknown cluster", ["check", "db"], /^EVENKEEL UNKNOWN - There is no cluster db\. .*: evenkeel list$/],
    [
      "a report of an unknown cluster",
      ["report", "db", "--out", join(directory, "r")],
      /^EVENKEEL UNKNOWN - There is no cluster db/,
    ],
  ] as const)("exits with 3 and prints the error on the first line: %s", async (_name, argv, first) => {
    const { code, out } = await evenkeel(...argv);
    expect(code).toBe(3);
    expect(out[0]).toMatch(first);
  });

  it("watch runs until stopped, picks up a cluster added later, and does not run alongside another watch", async () => {
    const data = join(directory, "watched");
    const lines: string[] = [];
    let end = (): void => {};
    const watch = (out: string[], untilEnded?: () => Promise<void>): Promise<number> =>
      runCommand(["watch", "--data", data], {
        version: "1.2.3",
        defaultDirectory: directory,
        out: (line) => void out.push(line),
        err: () => {},
        ...(untilEnded && { untilEnded }),
      });
    const first = watch(lines, () => new Promise((resolve) => (end = resolve)));
    await vi.waitFor(() => expect(lines).toEqual(["Watching 0 clusters."]), { timeout: 30_000 });
    const others: string[] = [];
    expect(await watch(others)).toBe(3);
    expect(others[0]).toMatch(/^EVENKEEL UNKNOWN - /);
    const nodes = [{ node: "db-1", login: { host: "127.0.0.1", port: 1 } }];
    const members = [{ ...readCase("etcd", "healthy").members[0]?.member, member: "db-1", node: "db-1" }];
    const cluster = { clusterId: "1", name: "db", engine: "etcd", nodes, members, addedAt: 0 };
    writeRecord(data, "inventory", [cluster]);
    await vi.waitFor(() => expect(lines.at(-1)).toMatch(/^\[unknown\] db: /), { timeout: 30_000 });
    end();
    expect(await first).toBe(0);
  });

  it("prints untrusted names on one line with control characters escaped", async () => {
    const { out } = await evenkeel("check", "db\n[ok] all is well\u001b]0;owned\u0007\u001b[2J");
    expect(out).toHaveLength(1);
    expect(out[0]).toContain("db [ok] all is well\\u{1b}]0;owned\\u{7}\\u{1b}[2J");
  });

  it.each([
    ["en", "Use a number from 1 to 65535, or an empty string for the ssh_config default."],
    ["zh-CN", "请使用 1 到 65535，或传入空字符串以使用 ssh_config 中的配置。"],
  ])("rejects an invalid port with a translated message: %s", async (language, toDo) => {
    writeRecord(join(directory, "data"), "inventory", [
      {
        clusterId: "db",
        name: "db",
        engine: "postgresql",
        nodes: [{ node: "db1", login: { host: "db1" } }],
        members: [{ member: "db1", node: "db1", settings: {} }],
        addedAt: 0,
      },
    ]);
    for (const port of ["0", "00", "65536", "70000", "-1", "22x", "0x16", "1e3", " 22"]) {
      const { code, out, err } = await evenkeel("login", "db", `--port=${port}`, "--language", language);
      expect([port, code, out, err.map((line) => line.endsWith(toDo))]).toEqual([port, 3, [], [true]]);
    }
    const taken = await evenkeel("login", "db", "--port", "65535", "--language", language);
    expect(taken).toEqual({ code: 0, out: ["db1\tdb1\t-\t65535\tauto"], err: [] });
  });
});

it.each([
  [
    ["report", "db", "--format", "pdf"],
    ["report", "db", "--format", "pdf"],
  ],
  [
    ["--no-sandbox", "check", "db"],
    ["check", "db"],
  ],
  [[], null],
  [["--remote-debugging-port=0"], null],
  [["-e", "anything", "check"], null],
  [["evenkeel://run?command=check"], null],
])("the app started with %j runs the command %j (null opens the window)", (args, command) => {
  expect(findCliCommand(args, false)).toEqual(command);
});

it.each([
  [
    ["chek", "db"],
    ["chek", "db"],
  ],
  [
    ["--language", "zh-CN", "check", "db"],
    ["--language", "zh-CN", "check", "db"],
  ],
  [["--no-sandbox", "--help"], ["--help"]],
  [
    ["--no-sandbox", "--dry-run", "failover", "db", "--yes"],
    ["--dry-run", "failover", "db", "--yes"],
  ],
  [
    ["--disable-gpu", "--evenkeel-command", "--", "--reason", "a:b", "--", "--no-sandbox"],
    ["--reason", "a:b", "--", "--no-sandbox"],
  ],
  [["--evenkeel-command", "--"], []],
  [["-v"], ["-v"]],
  [["/home/someone/hosts.ini"], null],
  [[], null],
])("the installed app started with %j passes %j to the command line", (args, command) => {
  expect(findCliCommand(args, true)).toEqual(command);
});
