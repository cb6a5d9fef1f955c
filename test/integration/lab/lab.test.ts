import { execFile, execFileSync, spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { stopLab } from "../../../tools/lab/hosts/lab-supervisor";
import type { LabRecord } from "../../../tools/lab/hosts/labs";
import { startLab, checkLabRequirements, type Lab } from "../../../tools/lab/start-lab";

const runFile = promisify(execFile);
const why = checkLabRequirements();
const skipped = why !== null && process.env["CI"] !== "true";
const reason = why === null ? "" : ` (skipped: ${why})`;

async function ssh(config: string, host: string, command: string): Promise<string> {
  return (await runFile("ssh", ["-F", config, "-o", "BatchMode=yes", host, command])).stdout;
}

/** Lists the resources that a lab holds on the machine, by kind. All lists are empty after a complete cleanup. */
function listLabResources(lab: LabRecord): Readonly<Record<string, readonly string[]>> {
  const linesNaming = (what: string, program: string, ...args: readonly string[]): readonly string[] =>
    execFileSync(program, args, { encoding: "utf8" })
      .split("\n")
      .filter((line) => line.includes(what) && !line.startsWith("ssh "));
  return {
    processes: linesNaming(lab.directory, "ps", "-A", "-o", "args="),
    hostProcesses: processesInGroups(lab),
    interfaces: linesNaming(`${lab.network}.`, "ip", "-o", "addr"),
    mounts: linesNaming(lab.directory, "cat", "/proc/self/mounts"),
    loopDevices: linesNaming(lab.directory, "losetup", "--list", "--noheadings", "--output", "BACK-FILE"),
    groups: Object.values(lab.cgroups).filter((group) => existsSync(group)),
    directory: [lab.directory].filter((path) => existsSync(path)),
  };
}

function processesInGroups(lab: LabRecord): readonly string[] {
  return lab.hosts
    .map((host) => join(lab.cgroups["pids"] ?? lab.cgroups["unified"] ?? "", host.name, "cgroup.procs"))
    .flatMap((file) => (existsSync(file) ? readFileSync(file, "utf8").split("\n").filter(Boolean) : []));
}

function isClean(traces: Readonly<Record<string, readonly string[]>>): boolean {
  return Object.values(traces).every((left) => left.length === 0);
}

describe.skipIf(skipped)(`a lab${reason}`, () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab("redis-supervised");
  });
  afterAll(async () => lab.stop());

  it("gives each host its own name, address, processes, journal and memory", async () => {
    for (const host of lab.hosts) {
      expect(await ssh(lab.sshConfigPath, host.name, "id -un; hostname; hostname -I")).toBe(
        `root\n${host.name}\n${host.address} \n`,
      );
      expect(await ssh(lab.sshConfigPath, host.name, "cat /proc/1/comm; systemctl is-system-running")).toBe(
        "systemd\nrunning\n",
      );
      expect(await ssh(lab.sshConfigPath, host.name, "journalctl -b -u ssh --no-pager")).toContain(`${host.name} sshd`);
      expect(Number(await ssh(lab.sshConfigPath, host.name, "ps -A -o pid= | wc -l"))).toBeLessThan(40);
    }
  });

  it("allows admin to log in and use sudo", async () => {
    expect(await ssh(lab.adminSshConfigPath, "x1", "id -un; sudo -n id -un")).toBe("admin\nroot\n");
  });

  it("stores data on a separate disk that df shows", async () => {
    expect(await ssh(lab.sshConfigPath, "x1", "df -PT /var/lib/redis | tail -1")).toMatch(/^\/dev\/loop\d+ +ext4 /);
  });

  it("denies hosts access to the machine's clock, kernel log, modules and devices, including for commands run without SSH", async () => {
    const attempts = "date -s @1; dmesg; mknod /tmp/disk b 7 0; hostname -I >/proc/sys/kernel/hostname";
    const { stdout, stderr } = await runFile("ssh", ["-F", lab.sshConfigPath, "x1", `${attempts}; true`]);
    expect(stderr.match(/Operation not permitted|Read-only file system/g)).toHaveLength(4);
    expect(stdout).not.toContain("Linux version");
    expect((await lab.attempt("x1", "date -s @1")).stderr).toContain("Operation not permitted");
  });

  it("has no route out of the lab", async () => {
    expect(await ssh(lab.sshConfigPath, "x1", "ip route")).toBe(
      `${lab.record.network}.0/24 dev eth0 proto kernel scope link src ${lab.host("x1").address} \n`,
    );
  });

  it("runs services under Supervisor, under runit and without a service manager", async () => {
    expect(await ssh(lab.sshConfigPath, "x1", "supervisorctl status redis")).toContain("RUNNING");
    expect(await ssh(lab.sshConfigPath, "x2", "sv status redis")).toMatch(/^run: /);
    await lab.faults.kill("x3", "redis-server");
    expect((await lab.attempt("x3", "pgrep -x redis-server")).code).toBe(1);
    await lab.run("x3", "redis-by-hand");
  });

  it("runs alongside another lab with the same host names", async () => {
    const other = await startLab("redis-supervised");
    try {
      expect(other.record.network).not.toBe(lab.record.network);
      expect(await ssh(other.sshConfigPath, "x1", "hostname -I")).not.toBe(
        await ssh(lab.sshConfigPath, "x1", "hostname -I"),
      );
    } finally {
      await other.stop();
    }
    expect(await ssh(lab.sshConfigPath, "x1", "hostname")).toBe("x1\n");
  });

  it("leaves nothing behind when stopped", async () => {
    expect(
      Object.entries(listLabResources(lab.record))
        .filter(([, found]) => found.length === 0)
        .map(([name]) => name),
    ).toEqual(
      // No mounts are visible, because they exist only in the lab's own namespace.
      ["mounts"],
    );
    await lab.stop();
    expect(listLabResources(lab.record)).toSatisfy(isClean);
  });

  it("does not wait for a later lab that has claimed its directory", async () => {
    const later = await startLab("etcd");
    try {
      await expect(stopLab({ ...lab.record, directory: later.record.directory })).resolves.toBeUndefined();
    } finally {
      await later.stop();
    }
  });

  it("lists the available clusters when an unknown one is requested", async () => {
    await expect(startLab("oracle")).rejects.toThrow('there is no cluster "oracle"; there are: redis-cluster, ');
  });
});

describe.skipIf(skipped)(`a lab whose parent process is killed${reason}`, () => {
  const holdLab = async (): Promise<{ pid: number; record: LabRecord }> => {
    const script = join(import.meta.dirname, "../../../tools/lab/hosts/hold-lab.ts");
    const starter = spawn(process.execPath, ["--import", "tsx", script, "etcd"], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    for await (const line of createInterface({ input: starter.stdout }))
      return { pid: starter.pid ?? -1, record: JSON.parse(line) as LabRecord };
    throw new Error("the starting process exited without output");
  };

  it("leaves nothing behind", async () => {
    const { pid, record } = await holdLab();
    expect(listLabResources(record)).not.toSatisfy(isClean);
    process.kill(pid, "SIGKILL");
    await expect.poll(() => listLabResources(record), { timeout: 20_000 }).toSatisfy(isClean);
  });

  it("is cleaned up at the next start if its supervisor is killed too", async () => {
    const { pid, record } = await holdLab();
    process.kill(record.keeper.pid, "SIGKILL");
    process.kill(pid, "SIGKILL");
    await expect.poll(() => listLabResources(record)["hostProcesses"], { timeout: 20_000 }).toEqual([]);
    await (await startLab("etcd")).stop();
    expect(listLabResources(record)).toSatisfy(isClean);
  });
});

it.skipIf(skipped)(`a stopped lab leaves its servers' logs, also those of a host that is off${reason}`, async () => {
  const lab = await startLab("redis-replication");
  const [off = "", on = ""] = lab.hosts.map(({ name }) => name);
  for (const host of [off, on]) await lab.run(host, `logger last words of ${host}; journalctl --sync`);
  await lab.faults.switchOff(off);
  await lab.stop();
  const parent = process.env["EVENKEEL_LAB_LOGS"]!;
  const saved = join(
    parent,
    readdirSync(parent).find((name) => name.endsWith("stopped-redis-replication"))!,
  );
  for (const host of [off, on]) {
    expect(readFileSync(join(saved, host, "journal.log"), "utf8")).toContain(`last words of ${host}`);
    expect(readFileSync(join(saved, host, "var_log_redis_redis-server.log"), "utf8")).toContain("Ready to accept");
  }
});
