import { execFileSync, spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import * as fc from "fast-check";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { createSshLeaseClient } from "../../../main/recovery/runner/execute/perform-lease";
import { quoteShellArgs } from "../../../main/remote/ssh/quote";
import { detachedCommandRunnerScript } from "../../../main/remote/ssh/shell/durable-script";
import { parseLeaseState } from "../../../main/remote/ssh/shell/lease";
import { findStuckProcessShellFunction } from "../../../main/remote/ssh/shell/lease-script";
import { awkwardText } from "../../support/arbitrary";

const shells = [["/bin/dash"], ["/bin/bash", "--posix"], ["/bin/busybox", "sh"], ["/bin/mksh"]] as const;
const isRoot = process.getuid?.() === 0;
const [one, other] = [20_101, 20_102];

/** Runs the script in local shells, as on a node, but with a temporary shared directory. */
describe("a host's lease", () => {
  let directory: string;
  let place: string;
  let base: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-lease-"));
    chmodSync(directory, 0o755);
  });
  beforeEach(() => {
    place = mkdtempSync(join(directory, "place-"));
    chmodSync(place, 0o1777);
    base = mkdtempSync(join(directory, "base-"));
    chmodSync(base, 0o777);
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  const scriptAt = (): string => detachedCommandRunnerScript.replaceAll("/var/tmp", place);
  function inputOf(call: string, effect: string): string {
    const set = { ek_script: scriptAt(), ek_effect: effect, ek_listing: "", ek_spec: "spec", ek_stdin: "" };
    const values = Object.entries(set).map(([name, value]) => `${name}=${quoteShellArgs([value])}\n`);
    return `{\n${values.join("")}eval "$ek_script"\n${findStuckProcessShellFunction}\n${call}\n}\n`;
  }
  interface By {
    readonly uid?: number;
    readonly shell?: readonly string[];
  }
  function run(call: string, { uid, shell = ["/bin/sh"] }: By = {}, effect = ":"): string {
    const [program = "", ...flags] = shell;
    const account = uid === undefined ? {} : { uid, gid: uid };
    const options = { input: inputOf(call, effect), encoding: "utf8", cwd: "/", timeout: 60_000, ...account } as const;
    return spawnSync(program, [...flags, "-s"], options)
      .stdout.replace(/ +\n/g, "\n")
      .trim();
  }
  const lease = (act: string, id: string, by: By = {}, seconds = 60): string =>
    run(`ek_lease ${act} ${id} ${seconds} who-${id} || ek_stuck\necho "$said"`, by);
  const step = (id: string, leaseId: string, effect: string, by: By = {}, seconds = 60): string =>
    run(`ek_claim ${quoteShellArgs([base, id, "20", "1000", "nonce", leaseId, String(seconds)])}`, by, effect);

  it("names its holder to another run, whatever the names contain", async () => {
    const send = ({ act, id, who }) => {
      const stdout = run(`ek_lease ${quoteShellArgs([act, id, "60", who])}\necho "$said"`);
      return Promise.resolve(parseLeaseState("a", { ending: { kind: "exited" }, stdout }));
    };
    const { ask } = createSshLeaseClient({ node: () => ({ lease: send }) });
    const shorten = (text) => [...text].slice(0, 40).join("").replaceAll("\n", " ").toWellFormed();
    const name = fc.oneof(awkwardText, fc.constant("😀".repeat(50))).filter((text) => text !== "");
    await fc.assert(
      fc.property(name, name, name, async (operator, desktop, cluster) => {
        const [id, own] = [randomUUID(), { runId: randomUUID(), action: "a".repeat(80) }];
        const holder = { ...own, operator, desktop, cluster };
        const [taken, seen] = [await ask("a", "take", id, holder), await ask("a", "take", "rival", holder)];
        await ask("a", "end", id, holder);
        const names = { operator: shorten(operator), desktop: shorten(desktop), cluster: shorten(cluster) };
        expect([taken, seen]).toMatchObject([{ kind: "held" }, { kind: "other", id, holder: { ...own, ...names } }]);
      }),
      { numRuns: 30, examples: [Array(3).fill("😀".repeat(50)), ["ann", "desk", "two\nlines"]] },
    );
  });

  for (const shell of shells)
    it.skipIf(!existsSync(shell[0]))(
      `is held by one run at a time and ends when released, under ${shell.join(" ")}`,
      () => {
        const by = { shell };
        expect(lease("keep", "a", by)).toBe("ended");
        expect([lease("take", "a", by), lease("take", "a", by), lease("keep", "a", by)]).toEqual([
          "held",
          "held",
          "held",
        ]);
        expect(lease("take", "b", by)).toMatch(/^other a \d+ \d+ \d+ \d+ who-a$/);
        const marks = join(base, "marks");
        expect(step("s1", "b", `echo ran >> ${marks}`, by)).toBe("refused lease other");
        expect(step("s2", "a", `echo ran >> ${marks}`, by)).toBe("done 0 - 0");
        expect([lease("end", "a", by), lease("keep", "a", by)]).toEqual(["held", "ended"]);
        expect(step("s3", "a", `echo ran >> ${marks}`, by)).toBe("refused lease ended");
        expect(lease("take", "b", by)).toBe("held");
        expect(readFileSync(marks, "utf8")).toBe("ran\n");
      },
    );

  it("expires permanently if not renewed in time, so a suspended instance's next step is refused", async () => {
    const marks = join(base, "marks");
    expect(lease("take", "asleep", {}, 1)).toBe("held");
    await pause(2_100);
    expect(step("late", "asleep", `echo ran >> ${marks}`)).toBe("refused lease ended");
    expect([lease("take", "next"), lease("keep", "asleep")]).toEqual(["held", expect.stringMatching(/^other next /)]);
    expect(step("later", "asleep", `echo ran >> ${marks}`)).toBe("refused lease other");
    expect(existsSync(marks)).toBe(false);
  });

  it("stays valid without Evenkeel while a command of the run is executing", async () => {
    expect(lease("take", "a")).toBe("held");
    const working = spawn("/bin/sh", ["-s"], { stdio: ["pipe", "ignore", "ignore"], cwd: "/" });
    const started = join(base, "begun");
    working.stdin.end(
      inputOf(`ek_claim ${quoteShellArgs([base, "long", "20", "1000", "nonce", "a", "1"])}`, `: > ${started}; sleep 4`),
    );
    await expect.poll(() => existsSync(started), { timeout: 10_000 }).toBe(true);
    await pause(2_100);
    expect(lease("take", "b")).toMatch(/^other a /);
    await new Promise((ended) => working.once("close", ended));
    await expect.poll(() => lease("take", "b"), { timeout: 10_000 }).toBe("held");
  });

  it.skipIf(!isRoot)(
    "is held by an unkillable command that is stuck on a dead disk, and names its process",
    async () => {
      const disk = join(directory, "disk");
      const mount = join(directory, "dead");
      mkdirSync(mount);
      execFileSync("truncate", ["-s", "8M", disk]);
      execFileSync("mkfs.ext4", ["-q", disk]);
      execFileSync("mount", ["-o", "loop", disk, mount]);
      execFileSync("fsfreeze", ["-f", mount]);
      const late = join(mount, "late");
      const working = spawn("/bin/sh", ["-s"], { stdio: ["pipe", "ignore", "ignore"], cwd: "/" });
      try {
        expect(lease("take", "a")).toBe("held");
        const started = join(base, "begun");
        working.stdin.end(
          inputOf(
            `ek_claim ${quoteShellArgs([base, "stuck", "1", "1000", "nonce", "a", "1"])}`,
            `: > ${started}; touch ${late}; sleep 60`,
          ),
        );
        await expect.poll(() => existsSync(started), { timeout: 10_000 }).toBe(true);
        // The command's deadline has passed, SIGTERM and SIGKILL were sent, and Evenkeel disconnected long ago.
        for (const { shell } of [{ shell: ["/bin/dash"] }, { shell: ["/bin/bash", "--posix"] }])
          await expect
            .poll(() => lease("take", "b", { shell }), { timeout: 100_000 })
            .toMatch(/^other a 0 \d+ \d+ \d+ who-a \d+ \d+ touch$/);
      } finally {
        execFileSync("fsfreeze", ["-u", mount]);
      }
      await new Promise((ended) => working.once("close", ended));
      // The command still changed the disk long after it was killed, which is why no later run may start while it
      // exists.
      expect(existsSync(late)).toBe(true);
      await expect.poll(() => lease("take", "b"), { timeout: 10_000 }).toBe("held");
      execFileSync("umount", [mount]);
    },
  );

  it("is ignored if it claims a lifetime of years", () => {
    expect(lease("take", "a", {}, 100_000_000)).toBe("held");
    expect(lease("take", "b")).toBe("held");
  });

  it.skipIf(!isRoot)("is shared by all accounts: root and two other users exclude each other", () => {
    for (const [holder, others] of [
      [0, [one, other]],
      [one, [0, other]],
      [other, [0, one]],
    ] as const) {
      expect(lease("take", "a", { uid: holder })).toBe("held");
      for (const uid of others) expect(lease("take", "b", { uid })).toMatch(new RegExp(`^other a ${holder} `));
      for (const uid of others) expect(lease("keep", "a", { uid })).toMatch(/^other a /);
      expect(lease("end", "a", { uid: holder })).toBe("held");
    }
  });

  it.skipIf(!isRoot)(
    "does not trust another user's file, follows no symbolic link, and reports the obstructing path",
    () => {
      const victim = join(directory, "victim");
      writeFileSync(victim, "untouched");
      // Another user has already created a directory with root's name that contains a symbolic link.
      mkdirSync(join(place, "evenkeel.0"));
      symlinkSync(victim, join(place, "evenkeel.0", "lease"));
      execFileSync("chown", ["-hR", `${one}:${one}`, join(place, "evenkeel.0")]);
      expect(lease("take", "a")).toBe("unable place");
      expect(readFileSync(victim, "utf8")).toBe("untouched");
      expect(lease("take", "b", { uid: other })).toBe("held");
      rmSync(join(place, "evenkeel.0"), { recursive: true });
      symlinkSync(directory, join(place, "evenkeel.0"));
      expect(lease("end", "b", { uid: other })).toBe("held");
      expect(lease("take", "a")).toBe("unable place");
      rmSync(join(place, "evenkeel.0"));
      chmodSync(place, 0o777);
      expect(lease("take", "a")).toBe("unable place");
      expect(step("s", "a", ":")).toBe("refused lease place");
    },
  );

  it.skipIf(!isRoot)("never evaluates content that another user wrote", () => {
    const mine = join(place, `evenkeel.${one}`);
    mkdirSync(mine);
    const boot = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
    const trap = join(directory, "trap");
    for (const until of [`a[$(touch ${trap})]`, "$(touch x)", "9999999999999999999999", "08", "*", ""])
      for (const shell of shells.slice(0, 2).filter(([program]) => existsSync(program))) {
        writeFileSync(join(mine, "lease"), `x ${boot} ${until} ${until} who\n`);
        execFileSync("chown", ["-R", `${one}:${one}`, mine]);
        expect(lease("take", "a", { shell })).toMatch(/^held$|^other x /);
        lease("end", "a", { shell });
      }
    expect(existsSync(trap)).toBe(false);
  });

  it("from before a reboot is expired", () => {
    expect(lease("take", "a")).toBe("held");
    const entry = join(place, `evenkeel.${process.getuid?.() ?? 0}`, "lease");
    // The test cannot reboot the machine, so it edits the entry to look as if it came from an earlier boot.
    const boot = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
    writeFileSync(entry, readFileSync(entry, "utf8").replace(boot, "00000000-0000-0000-0000-000000000000"));
    expect([lease("keep", "a"), lease("take", "b")]).toEqual(["ended", "held"]);
  });

  it.skipIf(!isRoot)("cannot be acquired on a full disk, but can be renewed there", () => {
    const mount = join(directory, "full");
    mkdirSync(mount);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=64k,mode=1777", "tmpfs", mount]);
    try {
      place = mount;
      expect(lease("take", "a", { uid: one })).toBe("held");
      spawnSync("dd", ["if=/dev/zero", `of=${join(mount, "fill")}`, "bs=4096"]);
      expect(lease("keep", "a", { uid: one })).toBe("held");
      expect(lease("end", "a", { uid: one })).toBe("held");
      expect(lease("take", "b", { uid: other })).toBe("unable room");
    } finally {
      execFileSync("umount", ["-l", mount]);
    }
  });

  it("has one winner when many try to acquire it at once", () => {
    const script = join(directory, "take.sh");
    writeFileSync(script, `${scriptAt()}\nek_lease take "$1" 60 who\necho "$said"\n`);
    for (let round = 0; round < 5; round += 1) {
      const racing = `for n in 1 2 3 4 5 6 7 8; do sh ${script} r${round}.$n & done; wait`;
      const output = execFileSync("/bin/sh", ["-c", racing], { encoding: "utf8" }).trim().split("\n");
      expect(output.filter((line) => line === "held")).toHaveLength(1);
      const [winner = ""] = /r\d\.\d/.exec(output.find((line) => line.startsWith("other")) ?? "") ?? [];
      expect(output.filter((line) => line.startsWith(`other ${winner} `))).toHaveLength(7);
      expect(lease("end", winner)).toBe("held");
    }
  });
});
