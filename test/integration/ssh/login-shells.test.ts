import { chmodSync, existsSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { HostSshClient } from "../../../main/remote/ssh/access";
import { wrapScriptInMarkers } from "../../../main/remote/ssh/shell/launch";
import { quoteShellArgs } from "../../../main/remote/ssh/quote";
import { connectWithLogin } from "./fake-user";
import type { SshdProcess } from "../../../tools/lab/sshd";
import { canMakeAccounts, makeAccount, type TestAccount } from "./accounts";
import { isSshdMissing, getErrorKind, createSshFixture, type SshFixture } from "./real-node";
import { createArgumentGenerator } from "./hostile-arguments";

const limits = { deadlineMs: 60_000, maxBytes: 64 << 20 };
/**
 * The number of strings sent through each login shell. One thirtieth as many invalid UTF-8 byte sequences are sent too.
 */
const strings = Number(process.env.EVENKEEL_STRINGS ?? 20_000);
const wordsACommand = 2_500;
const seed = 20_261_124;

interface LoginShell {
  readonly name: string;
  readonly program: string;
  /** The startup file that the shell reads before it runs a command for sshd, or null if it reads none. */
  readonly startFile: string | null;
  readonly language: "posix" | "fish" | "csh";
}

const shells: readonly LoginShell[] = [
  { name: "dash", program: "/bin/dash", startFile: null, language: "posix" },
  { name: "bash", program: "/bin/bash", startFile: ".bashrc", language: "posix" },
  { name: "zsh", program: "/usr/bin/zsh", startFile: ".zshenv", language: "posix" },
  { name: "fish", program: "/usr/bin/fish", startFile: ".config/fish/config.fish", language: "fish" },
  { name: "tcsh", program: "/usr/bin/tcsh", startFile: ".tcshrc", language: "csh" },
  { name: "mksh", program: "/bin/mksh", startFile: null, language: "posix" },
  { name: "busybox ash", program: "/usr/bin/busybox", startFile: null, language: "posix" },
];
const present = shells.filter(({ program }) => existsSync(program));

describe.skipIf((isSshdMissing || !canMakeAccounts || present.length < shells.length) && process.env.CI !== "true")(
  "an account's login shell",
  () => {
    let ssh: SshFixture;
    let sshd: SshdProcess;
    const accounts = new Map<string, TestAccount>();

    beforeAll(async () => {
      ssh = createSshFixture();
      chmodSync(ssh.directory, 0o755);
      sshd = await ssh.sshd(["MaxStartups 200"]);
      chmodSync(sshd.directory, 0o755);
      // busybox chooses its applet from the name that it is invoked with.
      const ash = join(ssh.directory, "ash");
      symlinkSync("/usr/bin/busybox", ash);
      for (const { name, program } of shells)
        accounts.set(name, await makeAccount(name === "busybox ash" ? ash : program));
    });
    afterAll(async () => {
      await ssh.close();
      for (const account of accounts.values()) await account.remove();
    });

    const accountOf = (name: string): TestAccount => {
      const account = accounts.get(name);
      if (account === undefined) throw new Error(`no account has ${name}`);
      return account;
    };
    const nodeOf = (name: string): HostSshClient => ssh.node(ssh.login(sshd.port, { user: accountOf(name).name }));

    /** Returns the first arguments that came back changed. */
    function listMismatches(sent: readonly string[], got: string): readonly unknown[] {
      if (got === sent.map((word) => `${word}\0`).join("")) return [];
      const came = got.split("\0");
      return sent.flatMap((word, at) => (came[at] === word ? [] : [{ word, came: came[at] }])).slice(0, 3);
    }

    async function textThrough(shell: string, at: number, mark: string): Promise<readonly unknown[]> {
      const node = nodeOf(shell);
      const words = createArgumentGenerator(seed + at, mark);
      const wrong: unknown[] = [];
      for (let sent = 0; sent < strings && wrong.length === 0; sent += wordsACommand) {
        const argv = Array.from({ length: Math.min(wordsACommand, strings - sent) }, words.text);
        const { stdout, ending, droppedBytes } = await node.run(
          { argv: ["/usr/bin/printf", "%s\\0", ...argv] },
          limits,
        );
        if (ending.kind !== "exited" || ending.code !== 0 || droppedBytes > 0) wrong.push({ ending, droppedBytes });
        wrong.push(...listMismatches(argv, stdout));
      }
      return wrong;
    }

    /**
     * A string cannot hold invalid UTF-8, so each byte is quoted as one character and then passed raw to the launcher.
     */
    async function sendRawBytes(shell: string, at: number, mark: string): Promise<readonly unknown[]> {
      const words = createArgumentGenerator(seed - at, mark);
      const connection = await connectWithLogin(ssh.login(sshd.port, { user: accountOf(shell).name }));
      const wrong: unknown[] = [];
      const all = Math.ceil(strings / 30);
      for (let sent = 0; sent < all && wrong.length === 0; sent += wordsACommand) {
        const argv = Array.from({ length: Math.min(wordsACommand, all - sent) }, words.bytes);
        const channel = await connection.openShell();
        const pieces: Buffer[] = [];
        channel.on("data", (piece: Buffer) => pieces.push(piece));
        channel.stderr.resume();
        const closed = new Promise((resolve) => channel.once("close", resolve));
        channel.end(
          Buffer.from(
            wrapScriptInMarkers(`${quoteShellArgs(["/usr/bin/printf", "%s\\0", ...argv])}\n`, "mark"),
            "latin1",
          ),
        );
        await closed;
        const framedAnswer = Buffer.concat(pieces).toString("latin1");
        wrong.push(...listMismatches(argv, framedAnswer.replace(/^[^]*?\nmark\+\n/, "").replace(/\nmark- 0\n$/, "")));
      }
      connection.close();
      return wrong;
    }

    it("passes any string unchanged as an argument, in every shell", { timeout: 60_000 + strings * 2 }, async () => {
      const mark = join(ssh.directory, "was-run");
      const wrong = await Promise.all(
        shells.map(async ({ name }, at) => [
          name,
          [...(await textThrough(name, at, mark)), ...(await sendRawBytes(name, at, mark))],
        ]),
      );
      console.log(
        `strings: ${strings} and ${Math.ceil(strings / 30)} of bytes through each of ${shells.length} login shells`,
      );
      expect(wrong).toEqual(shells.map(({ name }) => [name, []]));
      expect(existsSync(mark)).toBe(false);
    });

    /** Makes every kind of request to a node and returns the responses and how they were obtained. */
    async function collectResponses(shell: string): Promise<unknown> {
      const node = nodeOf(shell);
      const output = await getErrorKind(node.ready());
      if (output !== "no error") return output;
      const read = await node.read('echo "$LC_ALL $TZ $PWD"', limits);
      const run = await node.run(
        { argv: ["bash", "-c", 'echo "$LC_ALL $TZ $PWD $(umask)"; ls / >/dev/null; echo "it\'s" >&2; exit 3'] },
        limits,
      );
      return [read.stdout.split(" ").slice(0, 2).join(" "), run.stdout, run.stderr, run.ending];
    }
    const right = (umask = "0022"): unknown => ["C UTC", `C UTC / ${umask}\n`, "it's\n", { kind: "exited", code: 3 }];

    /**
     * Each case has the startup file's content and the expected result. `others` is the result for non-POSIX shells, if
     * it differs.
     */
    const start: readonly {
      readonly title: string;
      readonly posix: string;
      readonly fish: string;
      readonly csh: string;
      readonly expected: unknown;
      readonly others?: unknown;
    }[] = [
      {
        title: "may print on both streams when it starts",
        posix: `printf 'Welcome\\n0123-  0\\n\\n\\033[31m%s' "$-"; printf 'noise\\377' >&2; echo unfinished | tr -d '\\n'\n`,
        fish: `printf 'Welcome\\n0123-  0\\n\\n\\033[31m'; printf 'noise\\377' >&2; printf unfinished\n`,
        csh: `printf 'Welcome\\n0123-  0\\n\\n\\033[31m'; sh -c 'echo noise >&2'; printf unfinished\n`,
        expected: right(),
      },
      {
        title: "may print a megabyte when it starts",
        posix: "yes noise | head -c 500000; yes noise | head -c 500000 >&2\n",
        fish: "yes noise | head -c 500000; yes noise | head -c 500000 >&2\n",
        csh: "yes noise | head -c 500000; sh -c 'yes noise | head -c 500000 >&2'\n",
        expected: right(),
      },
      {
        title: "may change the directory, umask, aliases and locale",
        posix: `cd /tmp; umask 027; alias ls='ls --color=always' sh=false printf=false echo=false; export LC_ALL=de_DE.UTF-8 LANG=ja_JP.eucJP TZ=Asia/Tokyo GREP_OPTIONS=-v\n`,
        fish: `cd /tmp; umask 027; alias ls 'ls --color=always'; function sh; false; end; set -gx LC_ALL de_DE.UTF-8; set -gx TZ Asia/Tokyo\n`,
        csh: `cd /tmp; umask 027; alias ls 'ls --color=always'; alias sh false; setenv LC_ALL de_DE.UTF-8; setenv TZ Asia/Tokyo\n`,
        expected: right("0027"),
      },
      {
        title: "may break its PATH",
        posix: "unset PATH; export PATH=.\n",
        fish: "set -e PATH; set -gx PATH .\n",
        csh: "unsetenv PATH; setenv PATH .\n",
        expected: right(),
      },
      {
        title: "may set variables that name the startup files of other shells",
        posix: "export ENV=$HOME/more BASH_ENV=$HOME/more CDPATH=/usr; set -u; set -f\n",
        fish: "set -gx ENV $HOME/more; set -gx BASH_ENV $HOME/more; set -gx CDPATH /usr\n",
        csh: "setenv ENV $HOME/more; setenv BASH_ENV $HOME/more; setenv CDPATH /usr; set noglob\n",
        expected: right(),
      },
      {
        title: "is reported as unusable if its startup file exits",
        posix: "echo this account is closed; exit 0\n",
        fish: "echo this account is closed; exit 0\n",
        csh: "echo this account is closed; exit 0\n",
        expected: "shell-unusable",
        // In these two shells, the command exits only the startup file.
        others: right(),
      },
      {
        title: "is reported as unusable if its startup file execs another program",
        posix: "exec true\n",
        fish: "exec true\n",
        csh: "exec true\n",
        expected: "shell-unusable",
      },
      {
        title: "times out instead of returning false output if another program reads its input",
        posix: "exec cat\n",
        fish: "exec cat\n",
        csh: "exec cat\n",
        expected: "deadline",
      },
    ];

    for (const { title, expected, others = expected, ...files } of start)
      it(title, async () => {
        const reported = await Promise.all(
          shells.flatMap(({ name, startFile, language }) => {
            if (startFile === null) return [];
            const account = accountOf(name);
            account.write("more", "echo more noise\nexit 1\n");
            account.write(startFile, files[language]);
            return [collectResponses(name).then((answer) => [name, answer])];
          }),
        );
        const reading = shells.filter(({ startFile }) => startFile !== null);
        expect(reported).toEqual(reading.map(({ name, language }) => [name, language === "posix" ? expected : others]));
      });

    it("works if it reads no startup file and sshd adds its own output", async () => {
      const silent = shells.filter(({ startFile }) => startFile === null);
      for (const { name } of silent) accountOf(name).write(".ssh/rc", "echo Welcome; echo noise >&2; exit 1\n");
      const reported = await Promise.all(silent.map(async ({ name }) => [name, await collectResponses(name)]));
      expect(reported).toEqual(silent.map(({ name }) => [name, right()]));
    });
  },
);
