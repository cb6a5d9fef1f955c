import { execFile, execFileSync, spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import pg from "pg";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { canMakeAccounts, makeAccount } from "../ssh/accounts";
import { isDebian } from "../../../tools/setup/debian.mjs";
import { asOrdinaryAccount, checkOrdinaryAccountRequirements } from "../../../tools/setup/isolation/ordinary-account";
import { findPostgresBinaries } from "../../../tools/lab/embedded/binaries";
import {
  startEmbeddedCluster,
  describeMissingPrerequisite,
  type EmbeddedCluster,
} from "../../../tools/lab/embedded/embedded-cluster";
import {
  hasMicromamba,
  installCondaPostgres,
  unpackDebianPostgres,
} from "../../../tools/lab/embedded/install-postgres";
import { findServerProcesses } from "../../../tools/lab/embedded/postmaster";

const runFile = promisify(execFile);
const inCi = process.env["CI"] === "true";

function ssh(cluster: EmbeddedCluster, node: string, command: string): Promise<{ stdout: string; stderr: string }> {
  return runFile("ssh", ["-F", cluster.sshConfigPath, "-o", "BatchMode=yes", node, command]);
}

/** Returns the PIDs of running processes whose command line contains the directory. Zombie processes are excluded. */
function findProcessesByDirectory(directory: string): readonly string[] {
  const listing = execFileSync("ps", ["-A", "-o", "pid=,stat=,args="], { encoding: "utf8" });
  return listing.split("\n").filter((line) => line.includes(directory) && !/^\s*\d+ Z/.test(line));
}

async function until(isSo: () => boolean, what: string): Promise<void> {
  for (let attempt = 0; attempt < 400; attempt += 1) {
    if (isSo()) return;
    await pause(50);
  }
  throw new Error(`${what} did not come to be within 20 s`);
}

const sources = [
  { binaries: "installed", missing: findPostgresBinaries("installed") === null ? "PostgreSQL is not installed" : null },
  { binaries: "debian", missing: isDebian() ? null : "this is not Debian", install: unpackDebianPostgres },
  { binaries: "conda", missing: hasMicromamba() ? null : "there is no micromamba", install: installCondaPostgres },
] as const;

for (const source of sources) {
  const { binaries, missing } = source;

  describe.skipIf(missing !== null && !inCi)(
    `embedded cluster of ${binaries} binaries${missing === null ? "" : ` (skipped: ${missing})`}`,
    () => {
      let cluster: EmbeddedCluster;
      beforeAll(async () => {
        if ("install" in source && findPostgresBinaries(binaries) === null) source.install();
        cluster = await startEmbeddedCluster({ binaries });
      }, 600_000);
      afterAll(async () => cluster.stop());

      it("has one primary that both standbys stream from", async () => {
        expect((await cluster.primary())?.name).toBe("keel-1");
        const rows = await cluster.psql(
          "keel-1",
          "SELECT application_name, state, (SELECT active FROM pg_replication_slots s WHERE s.active_pid = r.pid) AS by_slot FROM pg_stat_replication r ORDER BY 1",
        );
        expect(rows).toEqual([
          { application_name: "keel-2", state: "streaming", by_slot: true },
          { application_name: "keel-3", state: "streaming", by_slot: true },
        ]);
      });

      it("accepts logins from the system ssh client on every node, by node name and account", async () => {
        for (const node of cluster.nodes) {
          const { stdout } = await ssh(cluster, node.name, "id -un; hostname");
          const [account, hostname] = stdout.trim().split("\n");
          expect(account).toBe(node.account);
          if (cluster.seclusion !== "none") expect(hostname).toBe(node.name);
        }
      });

      it.skipIf(!canMakeAccounts)("keeps the nodes' account when another account is added to the machine", async () => {
        const passing = await makeAccount("/bin/sh");
        try {
          for (const node of cluster.nodes)
            expect((await ssh(cluster, node.name, "id -un")).stdout).toBe(`${node.account}\n`);
        } finally {
          await passing.remove();
        }
      });

      it("shows each node only the processes of its own server", async (context) => {
        if (cluster.seclusion === "none")
          context.skip("this machine forbids namespaces, so every node sees all processes");
        const { stdout } = await ssh(cluster, "keel-2", "ps -A -o args=");
        expect(stdout).toContain(`-D ${cluster.nodes[1].dataDirectory}`);
        expect(stdout).not.toContain(cluster.nodes[0].dataDirectory);
      });

      it("accepts peer authentication on the Unix socket through SSH forwarding", async () => {
        const node = cluster.nodes[1];
        const local = join(cluster.directory, "client", ".s.PGSQL.5432");
        const remote = join(node.socketDirectory, `.s.PGSQL.${node.postgresPort}`);
        const forwarding = spawn("ssh", ["-F", cluster.sshConfigPath, "-N", "-L", `${local}:${remote}`, node.name], {
          stdio: "ignore",
        });
        try {
          await until(() => existsSync(local), "the forwarded socket");
          const client = new pg.Client({
            user: "postgres",
            database: "postgres",
            host: join(cluster.directory, "client"),
            port: 5432,
          });
          await client.connect();
          const { rows } = await client.query<{ cluster_name: string }>("SHOW cluster_name");
          expect(rows).toEqual([{ cluster_name: "keel-2" }]);
          await client.end();
        } finally {
          forwarding.kill();
        }
      });

      it("suspends and resumes a server", async () => {
        cluster.hang("keel-3");
        const postmaster = findServerProcesses(cluster.nodes[2].dataDirectory)?.postmaster ?? -1;
        expect(execFileSync("ps", ["-p", String(postmaster), "-o", "stat="], { encoding: "utf8" })).toMatch(/^T/);
        cluster.resume("keel-3");
        expect(await cluster.psql("keel-3", "SELECT pg_is_in_recovery() AS standby")).toEqual([{ standby: true }]);
      });

      it("kills only the primary's server", async () => {
        const before = findServerProcesses(cluster.nodes[0].dataDirectory);
        expect(before?.children.length).toBeGreaterThan(3);
        const killed = await cluster.killPrimary();
        expect(killed.name).toBe("keel-1");
        expect(cluster.nodes.map((node) => cluster.isRunning(node.name))).toEqual([false, true, true]);
        // The stale postmaster.pid remains, as after a real kill, and must be ignored.
        expect(existsSync(join(killed.dataDirectory, "postmaster.pid"))).toBe(true);
        expect(() => cluster.kill("keel-1")).toThrow("no PostgreSQL server runs on keel-1");
        expect((await ssh(cluster, "keel-1", "echo still here")).stdout).toBe("still here\n");
      });

      it("rejoins the killed primary as a standby of the new primary if all its WAL was streamed", async () => {
        await cluster.psql("keel-2", "SELECT pg_promote(true, 30)");
        await cluster.psql("keel-2", "SELECT pg_create_physical_replication_slot('slot_keel_1', true)");
        const [old, fresh] = cluster.nodes;
        const connection = `host=${fresh.address} port=${fresh.postgresPort} user=replicator passfile=${cluster.replicationPasswordFile} application_name=keel-1`;
        const settings = [`primary_conninfo = '${connection}'`, "primary_slot_name = 'slot_keel_1'"];
        const lines = settings.map((line) => `'${line.replaceAll("'", "'\\''")}'`).join(" ");
        await ssh(
          cluster,
          "keel-1",
          `cd ${old.dataDirectory} && : > standby.signal && printf '%s\\n' ${lines} >> postgresql.auto.conf`,
        );
        await ssh(
          cluster,
          "keel-1",
          `${old.binDirectory}/pg_ctl start -w -s -D ${old.dataDirectory} -l ${old.dataDirectory}/../postgres.log`,
        );
        let state: unknown = null;
        for (let attempt = 0; attempt < 200 && state !== "streaming"; attempt += 1) {
          const rows = await cluster.psql(
            "keel-2",
            "SELECT state FROM pg_stat_replication WHERE application_name = 'keel-1'",
          );
          state = rows[0]?.["state"];
          await pause(50);
        }
        expect(state).toBe("streaming");
        expect((await cluster.primary())?.name).toBe("keel-2");
      });

      it("leaves no process and no file when stopped", async () => {
        expect(findProcessesByDirectory(cluster.directory).length).toBeGreaterThan(3);
        await cluster.stop();
        expect(existsSync(cluster.directory)).toBe(false);
        expect(findProcessesByDirectory(cluster.directory)).toEqual([]);
        await expect(cluster.stop()).resolves.toBeUndefined();
      });
    },
  );
}

describe.skipIf(describeMissingPrerequisite() !== null && !inCi)(
  "embedded cluster whose parent process is killed",
  () => {
    it("leaves no process and no file", async () => {
      const directory = mkdtempSync(join(tmpdir(), "keel-"));
      const segmentsBefore = countSharedMemorySegments();
      const script = join(import.meta.dirname, "../../../tools/lab/embedded/hold-cluster.ts");
      const starter = spawn(process.execPath, ["--import", "tsx", script, directory], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      await new Promise<void>((resolve, reject) => {
        starter.stdout.once("data", () => resolve());
        starter.once("exit", (code) => reject(new Error(`the starter ended with ${code}`)));
      });
      const pids = postmasters(directory);
      expect(pids.length).toBe(3);
      starter.removeAllListeners("exit");
      starter.kill("SIGKILL");
      await until(() => !existsSync(directory), "the removal of the directory");
      for (const pid of pids) expect(isAlive(pid)).toBe(false);
      expect(findProcessesByDirectory(directory)).toEqual([]);
      expect(countSharedMemorySegments()).toBe(segmentsBefore);
    }, 60_000);

    it("refuses a directory that is not empty", async () => {
      const directory = mkdtempSync(join(tmpdir(), "keel-"));
      execFileSync("touch", [join(directory, "kept")]);
      await expect(startEmbeddedCluster({ directory })).rejects.toThrow("is not empty");
      expect(readdirSync(directory)).toEqual(["kept"]);
      rmSync(directory, { recursive: true });
    });
  },
);

function postmasters(directory: string): readonly number[] {
  return ["keel-1", "keel-2", "keel-3"].flatMap(
    (node) => findServerProcesses(join(directory, node, "data"))?.postmaster ?? [],
  );
}

function isAlive(pid: number): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw error;
  }
}

/** Returns the number of System V shared memory segments, or null if the kernel does not list them. */
function countSharedMemorySegments(): number | null {
  const listing = "/proc/sysvipc/shm";
  return existsSync(listing) ? readFileSync(listing, "utf8").trim().split("\n").length : null;
}

describe.skipIf(describeMissingPrerequisite() !== null && !inCi).each(["openssh", "in-process"])(
  "embedded cluster without namespaces, behind %s",
  (sshServers) => {
    it.skipIf(checkOrdinaryAccountRequirements() !== null)(
      "shows Evenkeel three hosts with one server each",
      async () => {
        const [program, ...args] = asOrdinaryAccount(
          ["--import=tsx", "test/integration/lab/survey-hosts.ts", sshServers],
          "denied",
        );
        const { seclusion, members, programs, cgroups } = JSON.parse((await runFile(program, args)).stdout);
        expect(seclusion).toBe("none");
        expect(members).toEqual(["keel-1 on keel-1", "keel-2 on keel-2", "keel-3 on keel-3"]);
        expect(programs).toEqual(["postgres"]);
        // Otherwise a failover could stop the systemd unit of the terminal that runs the demo.
        expect(cgroups).toEqual([]);
      },
    );
  },
);
