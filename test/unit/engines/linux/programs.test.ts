import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { parseProcessTable, processCountersScript } from "../../../../main/engines/linux/reading/process-counters";
import { measurePrograms } from "../../../../main/engines/linux/activity/programs";

/** Two readings, ten seconds apart, in which the host used two processors. */
function measure(before: string, now: string) {
  const programs = measurePrograms(
    parseProcessTable(`boot b\nuptime 100.00\ncpu  0 0 0 0 0 0 0 0\npage 64\n${before}`),
    parseProcessTable(`boot b\nuptime 110.00\ncpu  2000 0 0 900 900 0 0 0\npage 64\n${now}`),
  );
  return Object.fromEntries(programs.map((one) => [one.program ?? "rest", one]));
}

describe.skipIf(!existsSync("/proc/self/io"))("reading this machine's processes", () => {
  it.each(["/bin/sh", "/bin/bash"])("needs only the builtins of %s, and keeps an odd name as text", async (shell) => {
    const name = "a) 1 * $(b) (";
    const child = spawn("/bin/sh", ["-c", 'printf %s "$0" >/proc/self/comm; echo; read -r _', name]);
    onTestFinished(() => void child.kill());
    await once(child.stdout, "data");
    // Only the child is read, so that a busy machine cannot cut the list short.
    const script = processCountersScript.replace("/proc/[0-9]*", `/proc/0 /proc/${child.pid}`);
    const { processes } = parseProcessTable(
      execFileSync(shell, ["-c", script], { encoding: "utf8", env: { PATH: "" } }),
    );
    expect([...processes.values()]).toMatchObject([
      { program: name, parentPid: process.pid, diskBytes: expect.any(Number) },
    ]);
  });
});

describe("what each program used", () => {
  it("adds up its processes, and leaves the rest of the host's CPU unexplained", () => {
    expect(
      measure("5 1 9 100 0 1 0+0 postgres", "5 1 9 600 0 1 40+60 postgres\n6 5 10500 250 0 2 0+100 postgres"),
    ).toMatchObject({
      postgres: { cpuCores: 0.75, diskBytesPerSecond: 20, memoryBytes: 3 * 65_536 },
      rest: { cpuCores: 1.25 },
    });
  });

  it("does not count the whole life of a session when it ends", () => {
    const { postgres } = measure(
      "5 1 9 0 0 1 0+0 postgres\n6 5 20 9000 0 1 5000+0 postgres",
      "5 1 9 0 9100 1 5010+0 postgres",
    );
    expect(postgres).toMatchObject({ cpuCores: 0.1, diskBytesPerSecond: 1 });
  });

  it("names a short-lived program instead of the shell that repeats it", () => {
    const { dd, sh } = measure("5 1 9 0 0 1 0+0 sh\n6 5 9990 5 0 1 0+10 dd", "5 1 9 1 505 1 0+9010 sh");
    expect(dd).toMatchObject({ cpuCores: 0.5, diskBytesPerSecond: 900 });
    expect(sh.diskBytesPerSecond).toBe(0);
  });

  it("tells a reused process ID from its predecessor, and unreadable disk traffic from none", () => {
    expect(measure("5 1 9 900 0 1 - tar", "5 1 10100 100 0 1 - tar").tar).toMatchObject({
      cpuCores: 0.1,
      diskBytesPerSecond: null,
    });
  });

  it("charges nothing to an old process that an incomplete list left out", () => {
    const { java, sh } = measure("4 1 9 0 0 1 0+0 sh\ncut", "4 1 9 0 7000 1 9+9 sh\n5 1 9 90000 0 1 9+9 java");
    expect([java.cpuCores, sh.cpuCores, sh.diskBytesPerSecond]).toEqual([0, 0, null]);
  });
});
