import { describe, expect, it } from "vitest";
import { postgresql } from "../../main/engines/postgresql/replication";
import { summarizeFindings, summarizeRun } from "../../tools/lab/console";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import {
  cleanUps,
  console,
  data,
  has,
  isHealthy,
  lab,
  listCandidates,
  password,
  queryPrimaries,
  sql,
  unit,
  useCluster,
} from "./postgresql/cluster";
import { createCaseRecorder } from "./record-case";

const why = checkLabRequirements();
const record = createCaseRecorder(postgresql, "PostgreSQL 15", () => ({ lab, console }), "recovery", password);

/** Returns the blockers of a refused plan, or else its risk and warnings, each with its parameters. */
async function describePlan(action: string, target: string): Promise<string> {
  const answer = await console.plan(`postgresql/${action}`, target);
  return answer.state === "planned"
    ? `${answer.plan.risk} ${JSON.stringify(answer.plan.warnings)}`
    : `refused ${JSON.stringify(answer.objections)}`;
}

const etc = "/etc/postgresql/15/main";
const signalServer = (signal: string) =>
  `p=$(head -1 ${data}/postmaster.pid); kill -${signal} $p $(cat /proc/$p/task/$p/children)`;
const recover = async (action: string, target: string) =>
  summarizeRun(await console.recover(`postgresql/${action}`, target));

describe.skipIf(why !== null)(`PostgreSQL's safety rules on the lab ${why ?? ""}`, { timeout: 120_000 }, () => {
  useCluster();
  const connect = async () => {
    if (!console.hasCluster()) await console.findAndKeep("p1", "postgresql");
    return console.until(isHealthy);
  };

  it("refuses to stop a server that its edited files would keep from starting", { tags: ["core"] }, async () => {
    expect(summarizeFindings(await connect()).filter((one) => one.includes(" safety/"))).toEqual([]);
    await record("healthy-with-settings", "Nothing; the settings and the rules of pg_hba.conf were read too.");
    await lab.run(
      "p2",
      `cd ${data}; for name in old new; do
      runuser -u postgres -- openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=p2 -keyout $name-key -out $name-cert 2>&1; done
      install -o postgres -m 644 new-key open-key`,
    );
    for (const [file, line, expected] of [
      ["postgresql.conf", "shared_buffers = 20MB", /^R2/],
      ["pg_hba.conf", "hostssl all nobody 10.9.9.0/24 md5", /^R2/],
      ["postgresql.conf", "shared_buffers = 20QB", /^refused.*shared_buffers/],
      ["postgresql.conf", "work_mem == 4MB", /^refused.*postgresql.conf:/],
      ["postgresql.conf", "max_prepared_transactions = 3", /^refused.*= 3 < 20/],
      ["postgresql.conf", "wal_level = minimal", /^refused.*max_wal_senders/],
      ["postgresql.conf", "timezone = Nowhere", /^refused.*Nowhere/],
      ["postgresql.conf", "shared_preload_libraries = absent", /^refused.*absent.so/],
      ["postgresql.conf", "ssl = on\nssl_cert_file = absent", /^refused.*ssl_cert_file/],
      ["postgresql.conf", "ssl = on\nssl_cert_file = new-cert\nssl_key_file = new-key", /^R2/],
      ["postgresql.conf", "ssl = on\nssl_cert_file = new-cert\nssl_key_file = old-key", /^refused.*mismatch/],
      ["postgresql.conf", "ssl = on\nssl_cert_file = new-cert\nssl_key_file = open-key", /^refused.*644 > 600/],
      ["postgresql.conf", "port = 5544", /^refused.*setting-disrupts.*port = 5544/],
      ["postgresql.conf", "listen_addresses = localhost", /^refused.*setting-disrupts.*listen_addresses/],
      ["postgresql.conf", "hot_standby = off", /^refused.*setting-disrupts.*hot_standby/],
      ["postgresql.conf", "data_directory = '\"'/tmp'\"'", /^refused.*setting-disrupts.*data_directory/],
      ["pg_hba.conf", "host all all 10.9.9.0/24 md6", /^refused.*pg_hba.conf:/],
    ] as const) {
      await lab.run("p2", `cp ${etc}/${file} /tmp/intact; echo '${line}' >>${etc}/${file}`);
      expect.soft(await describePlan("restart-server", "p2"), line).toMatch(expected);
      if (line.endsWith("md6")) await record("configuration-broken", "A mistyped line was added to pg_hba.conf on p2.");
      await lab.run("p2", `cat /tmp/intact >${etc}/${file}`);
    }
  });

  it("names the session at the head of a lock queue, and a database at its connection limit", async () => {
    await connect();
    await sql("p1", "create table queue (n int); alter database postgres connection limit 3");
    cleanUps.push(() =>
      sql(
        "p1",
        "alter database postgres connection limit -1; select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'report'",
      ),
    );
    const send = (name: string, statement: string) =>
      lab.run(
        "p1",
        `cd /; PGAPPNAME=${name} setsid runuser -u postgres -- psql -c '${statement}' >/dev/null 2>&1 </dev/null &
        until runuser -u postgres -- psql -Atc 'select application_name from pg_stat_activity join pg_locks using (pid)' | grep -qx ${name}; do sleep 0.1; done`,
      );
    await send("report", "select count(*), pg_sleep(100) from queue");
    await send("migration", "alter table queue add m int");
    for (const name of ["first", "second"]) await send(name, "insert into queue values (1)");
    const { findings } = await console.until((seen) =>
      summarizeFindings(seen).includes("degraded postgresql/QueuedBehindLock"),
    );
    expect(Object.fromEntries(findings.map(({ code, facts }) => [code, facts]))).toMatchObject({
      "postgresql/QueuedBehindLock": { waiting: 3, session: "postgres@postgres, report, active" },
      "postgresql/ConnectionLimitReached": { limits: "DATABASE postgres" },
    });
    await record(
      "lock-queue",
      "Two inserts wait for an ALTER TABLE, which waits for a long query. The database allows three connections.",
    );
    const { pid, chain } = findings.find(({ code }) => code === "postgresql/QueuedBehindLock")!.facts;
    expect(chain).toMatch(new RegExp(`^\\d+ → \\d+ → ${pid}$`));
    expect(await recover("end-session", `${pid} (p1)`)).toBe("done");
    expect(await sql("p1", "select count(*), count(m) from queue")).toBe("2|0\n");
  });

  it("cancels the long statements of one client, and leaves its session connected", async () => {
    await connect();
    await lab.run(
      "p1",
      "cd /; PGAPPNAME=export setsid runuser -u postgres -- psql -Atc 'select pg_sleep(100)' -c 'select 42' >/tmp/export 2>&1 </dev/null &",
    );
    await console.until(({ recoveries }) =>
      recoveries.some(({ action, targets }) => action === "postgresql/cancel-statements" && targets.length > 0),
    );
    expect(await recover("cancel-statements", "postgres/export (p1)")).toBe("done");
    await expect.poll(() => lab.run("p1", "cat /tmp/export"), { timeout: 20_000 }).toMatch(/due to user request\s+42/);
  });

  it("kills and starts a hung standby", async () => {
    await connect();
    await lab.run("p3", signalServer("STOP"));
    await console.until(has("postgresql/ServerHung"));
    expect(await recover("restart-server", "p3")).toBe("done");
  });

  it("starts a crashed standby whose PID another process of its account has taken", async () => {
    await connect();
    // When systemd stops the failed unit, pg_ctlcluster removes the file. After a power cut it would still be there.
    await lab.run(
      "p3",
      `cp -p ${data}/postmaster.pid /var/tmp/postmaster.pid; ${signalServer("KILL")}
      until systemctl is-failed -q ${unit}; do sleep 0.2; done
      systemd-run -q -u squatter --uid postgres bash -c 'exec -a postgres-client sleep 600'
      cp -p /var/tmp/postmaster.pid ${data}/postmaster.pid
      sed -i "1c $(systemctl show -p MainPID --value squatter)" ${data}/postmaster.pid`,
    );
    await console.until(has("postgresql/ServerStopped"));
    expect(await recover("start-standby", "p3")).toBe("done");
    await lab.run("p3", "systemctl is-active squatter && systemctl stop squatter");
  });

  it("gives the writes back if the standby cannot be asked to promote", async () => {
    await connect();
    await lab.run("p2", `chmod 500 ${data}`);
    cleanUps.push(() => lab.run("p2", `chmod 700 ${data}`));
    expect(await recover("switchover", "p2")).not.toBe("done");
    expect(await queryPrimaries()).toEqual(["p1"]);
  });

  it.each(["", "p2"])("withdraws a promotion that hangs, with the synchronous standbys '%s'", async (names) => {
    await connect();
    const configure = async (value: string) => {
      await sql("p1", `alter system set synchronous_standby_names = '${value}'`);
      await sql("p1", "select pg_reload_conf()");
    };
    await configure(names);
    // The real request is made while the startup process cannot act on it.
    const pgCtl = "/usr/lib/postgresql/15/bin/pg_ctl";
    const startup = (await sql("p2", "select pid from pg_stat_activity where backend_type = 'startup'")).trim();
    await lab.run(
      "p2",
      `mv ${pgCtl} ${pgCtl}.real; install /dev/stdin ${pgCtl} <<'END'
#!/bin/sh
[ "$1" != promote ] || { kill -STOP ${startup}; set -- "$@" -t 1; }
exec ${pgCtl}.real "$@"
END`,
    );
    cleanUps.push(
      () => lab.run("p2", `mv ${pgCtl}.real ${pgCtl}`),
      () => configure(""),
    );
    const run = await console.recover("postgresql/switchover", "p2");
    expect(run.state, JSON.stringify(summarizeRun(run))).toBe("undone");
    await sql("p1", `create table after_withdrawal_${names} ()`);
    if (names === "") expect(await recover("start-standby", "p2")).toBe("done");
    expect(await queryPrimaries()).toEqual(["p1"]);
  });

  it("does not start a primary that is empty or was restored from a snapshot", async () => {
    await connect();
    await lab.run("p1", `${signalServer("STOP")}; cp -a ${data} /var/tmp/snapshot; ${signalServer("CONT")}`);
    await sql("p1", "create table after_snapshot ()");
    await lab.run("p1", `systemctl stop ${unit}; mv ${data} ${data}.intact; install -d -o postgres -m 700 ${data}`);
    expect.soft(await describePlan("start-primary", "p1")).toMatch(/^refused.*would-overwrite/);
    await record("primary-emptied", "The primary was stopped, and its data directory was replaced by an empty one.");
    await lab.run("p1", `rmdir ${data}; ln -s /var/tmp/snapshot ${data}`);
    expect.soft(await describePlan("start-primary", "p1")).toMatch(/^refused.*would-overwrite/);
    await lab.run("p1", `rm -r ${data} /var/tmp/snapshot; mv ${data}.intact ${data}`);
    expect(await recover("start-primary", "p1")).toBe("done");
  });

  it(
    "reads a dead primary's unsent commits and configuration without having seen it run",
    { tags: ["core"] },
    async () => {
      await connect();
      await lab.run(
        "p1",
        `echo 'host shop app 10.9.9.0/24 ldap ldapserver=x ldapbasedn=y ldapbindpasswd=hidden' >>${etc}/pg_hba.conf
      printf '%s\\n' 'archive_mode = on' "archive_command = 'test -n hidden'" >${etc}/conf.d/archive.conf`,
      );
      const senders = await sql("p1", "select string_agg(pid::text, ' ') from pg_stat_replication");
      await lab.run("p1", `kill -STOP ${senders}`);
      for (const table of ["unsent_1", "unsent_2"]) await sql("p1", `create table ${table} ()`);
      await lab.run("p1", signalServer("KILL"));
      await console.restart();
      const [target = ""] = await listCandidates();
      const plan = await describePlan("failover", target);
      for (const expected of [
        /^R2/,
        /salvage.planned-count[^}]*"count":2/,
        /no-archive/,
        '"rules":"host shop app 10.9.9.0/24 ldap"',
      ])
        expect.soft(plan).toMatch(expected);
      expect.soft(plan).not.toMatch(/hidden|not-compared|successor.setting/);
      expect(await recover("start-primary", "p1")).toBe("done");
      await console.until((seen) => isHealthy(seen) && has("safety/SuccessorDiffers")(seen));
      await record("successors-differ", "Only the primary archives WAL and has the application's line in pg_hba.conf.");
    },
  );
});
