import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { detachedRunnerScriptSha256 } from "../../../main/remote/ssh/shell/durable-run";
import { detachedCommandRunnerScript } from "../../../main/remote/ssh/shell/durable-script";
import { quoteShellArgs } from "../../../main/remote/ssh/quote";

/** The shells that may be /bin/sh on a node. */
const shells = [["/bin/dash"], ["/bin/bash", "--posix"], ["/bin/busybox", "sh"], ["/bin/mksh"]] as const;
const isRoot = process.getuid?.() === 0;

/** Runs the script in a local shell, as the launcher does on a node, but with a temporary base directory. */
describe("the script that runs a command once", () => {
  let directory: string;
  beforeAll(() => (directory = mkdtempSync(join(tmpdir(), "evenkeel-durable-"))));
  afterAll(() => {
    // If the supervising process is killed, its reader is left waiting for a command that never starts.
    for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name)))
      if (commandLineOf(pid).includes(directory)) process.kill(Number(pid), "SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  });

  function ask(
    act: string,
    words: readonly string[],
    script = detachedCommandRunnerScript,
    shell: readonly string[] = ["/bin/sh"],
  ): string {
    const set = Object.entries({ ek_script: script, ek_effect: effect, ek_listing: "", ek_spec: "spec", ek_stdin: "" });
    const input = `{\n${set.map(([name, value]) => `${name}=${quoteShellArgs([value])}\n`).join("")}eval "$ek_script"\nek_${act} ${quoteShellArgs(words)}\n}\n`;
    const [program = "", ...flags] = shell;
    return spawnSync(program, [...flags, "-s"], { input, encoding: "utf8", timeout: 60_000 }).stdout.replaceAll(
      / +\n/g,
      "\n",
    );
  }
  let effect = "";
  const claim = (base: string, id: string, script?: string, shell?: readonly string[]): string =>
    ask("claim", [base, id, "20", "1000", "nonce"], script, shell);
  const newBase = (): string => mkdtempSync(join(directory, "base-"));
  const countIn = (path: string): number => (existsSync(path) ? readFileSync(path, "utf8").split("\n").length - 1 : 0);

  for (const shell of shells)
    it.skipIf(!existsSync(shell[0]))(`behaves the same under ${shell.join(" ")}`, () => {
      const base = newBase();
      const marks = join(base, "marks");
      effect = `echo ran >> ${marks}; echo out; exit 3`;
      expect(claim(base, "a", undefined, shell)).toBe("done 3 - 0\nout\n");
      expect(claim(base, "a", undefined, shell)).toBe("done 3 - 0\nout\n");
      expect(ask("withdraw", [base, "b"], undefined, shell)).toBe("refused withdrawn\n");
      expect(claim(base, "b", undefined, shell)).toBe("refused withdrawn\n");
      expect(ask("report", [base, "c"], undefined, shell)).toBe("none\n");
      effect = "kill -TERM $$";
      expect(claim(base, "d", undefined, shell)).toMatch(/^done 143 - 0\n/);
      expect(countIn(marks)).toBe(1);
    });

  it("runs the command at most once and reports no false outcome, at whichever line the script is killed", () => {
    const lines = detachedCommandRunnerScript.split("\n");
    const bodies = ["ek_claim() {", "ek_keep() {", "ek_effect() {"];
    let cut = 0;
    let ran = 0;
    for (const [at] of lines.entries()) {
      const owner = lines.slice(0, at).findLast((line) => /^ek_\w+\(\) \{$/.test(line)) ?? "";
      if (!bodies.includes(owner) || lines[at] === "}" || isInBackgroundBlock(lines, at)) continue;
      const killed = [...lines.slice(0, at), "kill -9 $$", ...lines.slice(at)].join("\n");
      // A kill cannot be inserted in the middle of a statement, so such lines are skipped.
      if (spawnSync("/bin/sh", ["-n"], { input: killed }).status !== 0) continue;
      const base = newBase();
      const marks = join(base, "marks");
      effect = `echo ran >> ${marks}; exit 3`;
      cut += 1;
      const first = claim(base, "a", killed);
      const before = countIn(marks);
      const state = ask("report", [base, "a"]).split("\n")[0] ?? "";
      expect([
        at,
        first === "" || /^done (3|137) -/.test(first) || /^(dead|claimed|refused|alive)/.test(first) || first,
      ]).toEqual([at, true]);
      if (state.startsWith("done"))
        expect([at, state, before]).toEqual([at, expect.stringMatching(/^done (3|137) -/), expect.any(Number)]);
      if (state.startsWith("done 3")) expect([at, before]).toEqual([at, 1]);
      if (/^(none|refused)/.test(state)) expect([at, state, before]).toEqual([at, state, 0]);
      // Simulates a second Evenkeel instance with the unmodified script. A claimed command must never start again.
      if (state !== "none") claim(base, "a");
      expect([at, countIn(marks) <= 1]).toEqual([at, true]);
      if (state !== "none") expect([at, countIn(marks)]).toEqual([at, before]);
      ran += before;
      rmSync(base, { recursive: true, force: true });
    }
    console.log(`killed before ${cut} lines: the command had run ${ran} times, twice never`);
    expect(cut).toBeGreaterThan(40);
  }, 240_000);

  it.skipIf(!isRoot)(
    "runs nothing if the disk fills up at any point",
    () => {
      const mount = join(directory, "full");
      mkdirSync(mount);
      const marks = join(directory, "full-marks");
      effect = `echo ran >> ${marks}`;
      let refused = 0;
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=200k,nr_inodes=40", "tmpfs", mount]);
      try {
        for (let left = 0; left <= 40; left += 1) {
          rmSync(marks, { force: true });
          for (const name of readdirSync(mount)) rmSync(join(mount, name), { recursive: true, force: true });
          // Fills all but `left` pages. Each file needs one page, so each value makes a different write fail.
          writeFileSync(join(mount, "fill"), Buffer.alloc(4096 * Math.max(0, 50 - left)));
          const output = claim(mount, "a").split("\n")[0] ?? "";
          if (output.startsWith("refused")) {
            refused += 1;
            expect([left, output, countIn(marks)]).toEqual([left, output, 0]);
          } else
            expect([left, output, countIn(marks)]).toEqual([left, expect.stringMatching(/^done 0 - (\d+|held)$/), 1]);
        }
      } finally {
        execFileSync("umount", ["-l", mount]);
      }
      console.log(`full disk: refused at ${refused} of 41 sizes, nothing ran at any of them`);
      expect(refused).toBeGreaterThan(3);
      expect(refused).toBeLessThan(40);
    },
    120_000,
  );

  it.skipIf(!isRoot)("runs nothing if its records cannot be written", () => {
    const mount = join(directory, "read-only");
    mkdirSync(mount);
    const marks = join(directory, "read-only-marks");
    effect = `echo ran >> ${marks}`;
    execFileSync("mount", ["-t", "tmpfs", "-o", "ro", "tmpfs", mount]);
    try {
      expect(claim(mount, "a")).toMatch(/^refused base .*Read-only file system/);
      expect(claim(join(mount, "deeper"), "a")).toMatch(/^refused base /);
    } finally {
      execFileSync("umount", ["-l", mount]);
    }
    expect(countIn(marks)).toBe(0);
  });

  it("flushes its own files, and never every disk", () => {
    const base = newBase();
    const log = join(base, "flushed");
    const spies = `sync() { echo "every disk" >>${log}; }\ndd() { echo "$*" >>${log}; command dd "$@"; }\n`;
    effect = "true";
    expect(claim(base, "a", spies + detachedCommandRunnerScript)).toBe("done 0 - 0\n");
    const calls = readFileSync(log, "utf8");
    expect(calls).not.toContain("every disk");
    for (const file of ["effect", "started", "rc.tmp"]) expect(calls).toContain(`of=${file} conv=notrunc,fsync\n`);
  });

  it("has one winner when many claim the same id at once", async () => {
    const base = newBase();
    const marks = join(base, "marks");
    effect = `echo ran >> ${marks}`;
    const script = join(directory, "claim.sh");
    const set = Object.entries({
      ek_script: detachedCommandRunnerScript,
      ek_effect: effect,
      ek_listing: "",
      ek_spec: "s",
      ek_stdin: "",
    });
    const text = set.map(([name, value]) => `${name}=${quoteShellArgs([value])}\n`).join("");
    writeFileSync(script, `${text}eval "$ek_script"\nek_claim ${base} "$1" 20 1000 nonce\n`);
    for (let round = 0; round < 5; round += 1) {
      execFileSync("/bin/sh", ["-c", `for n in 1 2 3 4 5 6 7 8; do sh ${script} r${round} >/dev/null & done; wait`]);
      expect(countIn(marks)).toBe(round + 1);
    }
    await Promise.resolve();
  });

  it("matches the checksum in the documentation, and is short enough to review", () => {
    const page = readFileSync(join(import.meta.dirname, "../../../docs/development/formats.md"), "utf8");
    expect(page).toContain(detachedRunnerScriptSha256);
    expect(Buffer.byteLength(detachedCommandRunnerScript)).toBeLessThanOrEqual(9 << 10);
  });
});

/**
 * Returns true if the line is in a background block of ek_keep. There `$$` is the supervising process's PID, which may
 * have been reused by the time of the kill.
 */
function isInBackgroundBlock(lines: readonly string[], at: number): boolean {
  const opened = lines.slice(0, at).lastIndexOf("  {");
  return opened >= 0 && lines.findIndex((line, index) => index > opened && /^ {2}\} .*&$/.test(line)) >= at;
}

function commandLineOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    // The process has already exited.
    return "";
  }
}
