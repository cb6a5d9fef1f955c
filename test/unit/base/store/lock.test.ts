import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir, uptime } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { createLocalSystemInfo } from "../../../../main/base/store/local-system";
import { tryAcquireLock } from "../../../../main/base/store/lock";

let directory: string;
let path: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-lock-"));
  path = join(directory, "journal.lock");
});
afterEach(() => rmSync(directory, { recursive: true }));

/** Starts a process that runs until it is killed. */
async function startOtherProcess(): Promise<ChildProcess> {
  const child = spawn(process.execPath, ["-e", "console.log('up'); process.stdin.resume()"], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  await once(child.stdout, "data");
  return child;
}

function holder(pid: number, startedAt: string | null): string {
  return JSON.stringify({ host: hostname(), pid, startedAt, token: "other" });
}

function startOf(pid: number): string {
  const text = readFileSync(`/proc/${pid}/stat`, "utf8");
  return text.slice(text.lastIndexOf(")") + 2).split(" ")[19] ?? "";
}

describe("a lock", () => {
  it("has one holder at a time, names the holder, and is free after release", () => {
    const first = tryAcquireLock(path, "one");
    expect(tryAcquireLock(path, "two")).toMatchObject({ kind: "busy", by: { pid: process.pid, token: "one" } });
    if (first.kind === "held") first.release();
    expect(existsSync(path)).toBe(false);
    expect(tryAcquireLock(path, "two").kind).toBe("held");
  });

  it.skipIf(process.platform !== "linux")(
    "is respected while its process is alive, and taken over after the process is killed",
    async () => {
      const child = await startOtherProcess();
      const pid = child.pid ?? 0;
      writeFileSync(path, holder(pid, startOf(pid)));
      expect(tryAcquireLock(path, "one")).toMatchObject({ kind: "busy", by: { pid } });
      child.kill("SIGKILL");
      await once(child, "exit");
      expect(tryAcquireLock(path, "one").kind).toBe("held");
    },
  );

  it.skipIf(process.platform !== "linux")(
    "is taken over if its process is dead and the PID has been reused",
    async () => {
      const child = await startOtherProcess();
      writeFileSync(path, holder(child.pid ?? 0, "1"));
      expect(tryAcquireLock(path, "one").kind).toBe("held");
      child.kill();
    },
  );

  it("is respected if it belongs to another host or cannot be read", () => {
    writeFileSync(path, JSON.stringify({ host: "elsewhere", pid: 1, startedAt: null, token: "x" }));
    expect(tryAcquireLock(path, "one")).toMatchObject({ kind: "busy", by: { host: "elsewhere" } });
    writeFileSync(path, '{"held":"as a later version says it"}');
    expect(tryAcquireLock(path, "one")).toEqual({ kind: "busy", by: null });
  });
});

describe.skipIf(process.platform === "win32")("a lock on a system without /proc", () => {
  // `ps` reports a start time on Linux as it does on macOS. Only the hardware ID has to be supplied.
  const mac = { ...createLocalSystemInfo("darwin"), readMachineId: () => "this-mac" };
  const acquireAfter = (changed: object, system = mac) => {
    rmSync(path, { force: true });
    tryAcquireLock(path, "other", mac);
    const lock = JSON.parse(readFileSync(path, "utf8"));
    writeFileSync(path, JSON.stringify({ ...lock, uptimeSeconds: uptime() - 60, ...changed }));
    return tryAcquireLock(path, "one", system).kind;
  };

  it("is respected while its process runs, and if the start of that process cannot be read", () => {
    expect(acquireAfter({ startedAtMs: Date.now() + 60_000 })).toBe("busy");
    expect(acquireAfter({}, { ...mac, queryStartMs: () => performance.timeOrigin - 50 })).toBe("busy");
    expect(acquireAfter({ startedAtMs: 1 }, { ...mac, queryStartMs: () => null })).toBe("busy");
  });

  it("is taken over if a later process has its PID, or the computer has rebooted", () => {
    expect(acquireAfter({ startedAtMs: performance.timeOrigin - 86_400_000 })).toBe("held");
    expect(acquireAfter({ uptimeSeconds: uptime() + 3_600 })).toBe("held");
  });

  it("is taken over after the Mac changed its name, but not from another Mac", () => {
    const left = { host: "as-dhcp-named-it", pid: 2 ** 22 + 1 };
    expect(acquireAfter(left)).toBe("held");
    expect(acquireAfter({ ...left, machine: "other-mac" })).toBe("busy");
  });
});

const machine = existsSync("/etc/machine-id") ? readFileSync("/etc/machine-id", "utf8").trim() : "";
const bootPath = "/proc/sys/kernel/random/boot_id";
const boot = existsSync(bootPath) ? readFileSync(bootPath, "utf8").trim() : null;

describe.skipIf(!/^[0-9a-f]{32}$/.test(machine))("a lock on a machine with a machine ID", () => {
  it.skipIf(boot === null)(
    "is taken over when its process is dead, even if the machine was renamed since boot",
    async () => {
      const child = await startOtherProcess();
      const { pid = 0 } = child;
      const left = { host: "as-dhcp-named-it", machine, boot, pid, startedAt: startOf(pid), token: "x" };
      writeFileSync(path, JSON.stringify(left));
      expect(tryAcquireLock(path, "one")).toMatchObject({ kind: "busy", by: { host: "as-dhcp-named-it" } });
      child.kill("SIGKILL");
      await once(child, "exit");
      expect(tryAcquireLock(path, "one").kind).toBe("held");
      expect(JSON.parse(readFileSync(path, "utf8"))).toMatchObject({ machine, boot, host: hostname() });
    },
  );

  it.each(["3f6c1c56-9d0a-4f0e-8d0f-6a2b7c1d9e10", null])(
    "is respected if its host name and boot ID differ (%s), because cloned machines share a machine ID",
    (other) => {
      const left = { host: "its-clone", machine, boot: other, pid: 2 ** 22 + 1, startedAt: null, token: "x" };
      writeFileSync(path, JSON.stringify(left));
      expect(tryAcquireLock(path, "one")).toMatchObject({ kind: "busy", by: { host: "its-clone" } });
    },
  );

  it("is respected if it belongs to another machine with the same host name", () => {
    const left = { host: hostname(), machine: "0".repeat(32), pid: 2 ** 22 + 1, startedAt: null, token: "x" };
    writeFileSync(path, JSON.stringify(left));
    expect(tryAcquireLock(path, "one").kind).toBe("busy");
  });
});

it.each([
  ["empty", ""],
  ["filled with zeros", "\0".repeat(160)],
  ["cut short", '{"host":"db-desk","pid":'],
])("a lock file that a power cut left %s has no holder and is taken over", (_how, text) => {
  writeFileSync(path, text);
  const lock = tryAcquireLock(path, "one");
  expect(lock.kind).toBe("held");
  if (lock.kind === "held") lock.release();
  expect(readdirSync(directory)).toEqual([]);
});
