import { execFileSync, spawn, spawnSync } from "node:child_process";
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
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { quoteShellArgs } from "../../../main/ssh/quote";
import { durableScript } from "../../../main/ssh/shell/durable-script";
import { stuckProcessShellFunction } from "../../../main/ssh/shell/lease-script";

const shells = [["/bin/dash"], ["/bin/bash", "--posix"], ["/bin/busybox", "sh"], ["/bin/mksh"]] as const;
const isRoot = process.getuid?.() === 0;
const [one, other] = [20_101, 20_102];

/** The script run by shells of this machine, as on a node, but with a shared folder of the test's own. */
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

  const scriptAt = (): string => durableScript.replaceAll("/var/tmp", place);
  function inputOf(call: string, effect: string): string {
    const set = { ek_script: scriptAt(), ek_effect: effect, ek_listing: "", ek_spec: "spec", ek_stdin: "" };
    const values = Object.entries(set).map(([name, value]) => `${name}=${quoteShellArgs([value])}\n`);
    return `{\n${values.join("")}eval "$ek_script"\n${stuckProcessShellFunction}\n${call}\n}\n`;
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

  for (const shell of shells)
    it.skipIf(!existsSync(shell[0]))(
      `is one run's at a time, and ends when it is given back, under ${shell.join(" ")}`,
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

  it("that was not renewed in time is over for good: the next step of a desktop that slept is refused", async () => {
    const marks = join(base, "marks");
    expect(lease("take", "asleep", {}, 1)).toBe("held");
    await pause(2_100);
    expect(step("late", "asleep", `echo ran >> ${marks}`)).toBe("refused lease ended");
    expect([lease("take", "next"), lease("keep", "asleep")]).toEqual(["held", expect.stringMatching(/^other next /)]);
    expect(step("later", "asleep", `echo ran >> ${marks}`)).toBe("refused lease other");
    expect(existsSync(marks)).toBe(false);
  });

  it("lives on without its desktop while a command of the run is at work", async () => {
    expect(lease("take", "a")).toBe("held");
    const working = spawn("/bin/sh", ["-s"], { stdio: ["pipe", "ignore", "ignore"], cwd: "/" });
    const begun = join(base, "begun");
    working.stdin.end(
      inputOf(`ek_claim ${quoteShellArgs([base, "long", "20", "1000", "nonce", "a", "1"])}`, `: > ${begun}; sleep 4`),
    );
    await expect.poll(() => existsSync(begun), { timeout: 10_000 }).toBe(true);
    await pause(2_100);
    expect(lease("take", "b")).toMatch(/^other a /);
    await new Promise((ended) => working.once("close", ended));
    await expect.poll(() => lease("take", "b"), { timeout: 10_000 }).toBe("held");
  });

  it.skipIf(!isRoot)(
    "is kept by a command stuck on a dead disk, which SIGKILL does not end, and names its process",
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
        const begun = join(base, "begun");
        working.stdin.end(
          inputOf(
            `ek_claim ${quoteShellArgs([base, "stuck", "1", "1000", "nonce", "a", "1"])}`,
            `: > ${begun}; touch ${late}; sleep 60`,
          ),
        );
        await expect.poll(() => existsSync(begun), { timeout: 10_000 }).toBe(true);
        // Its deadline is over, TERM and KILL were sent, and the desktop has long been gone.
        for (const { shell } of [{ shell: ["/bin/dash"] }, { shell: ["/bin/bash", "--posix"] }])
          await expect
            .poll(() => lease("take", "b", { shell }), { timeout: 100_000 })
            .toMatch(/^other a 0 \d+ \d+ \d+ who-a \d+ \d+ touch$/);
      } finally {
        execFileSync("fsfreeze", ["-u", mount]);
      }
      await new Promise((ended) => working.once("close", ended));
      // Why no later run may go on beside it: killed long before, it has changed the disk all the same.
      expect(existsSync(late)).toBe(true);
      await expect.poll(() => lease("take", "b"), { timeout: 10_000 }).toBe("held");
      execFileSync("umount", [mount]);
    },
  );

  it("that claims to live for years is none", () => {
    expect(lease("take", "a", {}, 100_000_000)).toBe("held");
    expect(lease("take", "b")).toBe("held");
  });

  it.skipIf(!isRoot)("is one for all accounts: root and two others meet in one place", () => {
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

  it.skipIf(!isRoot)("takes no stranger's file for its own, follows no link, and says what is in the way", () => {
    const victim = join(directory, "victim");
    writeFileSync(victim, "untouched");
    // A stranger who was there first, with a folder in root's name and a link in it.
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
  });

  it.skipIf(!isRoot)("computes with nothing that a stranger wrote", () => {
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

  it("of an earlier start of the host is over", () => {
    expect(lease("take", "a")).toBe("held");
    const entry = join(place, `evenkeel.${process.getuid?.() ?? 0}`, "lease");
    // A fake: no restart can be had here, so the entry is made what one leaves behind.
    const boot = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
    writeFileSync(entry, readFileSync(entry, "utf8").replace(boot, "00000000-0000-0000-0000-000000000000"));
    expect([lease("keep", "a"), lease("take", "b")]).toEqual(["ended", "held"]);
  });

  it.skipIf(!isRoot)("is refused on a full disk, and one that is held is renewed there", () => {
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

  it("has one winner when many take it at once", () => {
    const script = join(directory, "take.sh");
    writeFileSync(script, `${scriptAt()}\nek_lease take "$1" 60 who\necho "$said"\n`);
    for (let round = 0; round < 5; round += 1) {
      const racing = `for n in 1 2 3 4 5 6 7 8; do sh ${script} r${round}.$n & done; wait`;
      const said = execFileSync("/bin/sh", ["-c", racing], { encoding: "utf8" }).trim().split("\n");
      expect(said.filter((line) => line === "held")).toHaveLength(1);
      const [winner = ""] = /r\d\.\d/.exec(said.find((line) => line.startsWith("other")) ?? "") ?? [];
      expect(said.filter((line) => line.startsWith(`other ${winner} `))).toHaveLength(7);
      expect(lease("end", winner)).toBe("held");
    }
  });
});
