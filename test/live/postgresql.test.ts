import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import type { RunRecord } from "../../contract/model/recovery";
import { postgresql } from "../../main/engine/postgresql";
import { shouldRecordCase, openRecorder } from "../../tools/record/recorder";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  summarizeFindings,
  type LabConsole,
} from "../../tools/lab/console";

const why = checkLabRequirements();
const all = ["p1", "p2", "p3"];
const unit = "postgresql@15-main";
const password = "of the lab";
const data = "/var/lib/postgresql/15/main";

describe.skipIf(why !== null)(`PostgreSQL on the lab ${why ?? ""}`, { timeout: 400_000 }, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];

  shareCluster({
    start: async () => {
      lab = await startLab("postgresql");
      // Both sides notice a broken link only after a timeout, so the timeouts are set below the default of one minute.
      await sql("p1", `alter role postgres password '${password}'`);
      for (const host of all) {
        await sql(host, "alter system set wal_receiver_timeout = '5s'");
        await sql(host, "alter system set wal_sender_timeout = '5s'");
        await sql(host, "select pg_reload_conf()");
        await lab.run(host, `echo '*:*:*:postgres:${password}' >> /var/lib/postgresql/.pgpass`);
      }
      console = openLabConsole(lab.sshConfigPath, password);
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(isWell, 180_000);
    },
  });

  /** Lists the findings, except host findings. */
  const listEngineFindings = (seen: Assessment): readonly string[] =>
    summarizeFindings(seen).filter((one) => one.includes(" postgresql/"));
  /** Lists the unreadable members, including those whose finding is grouped under a finding about their host. */
  const listUnreadable = (seen: Assessment): readonly string[] =>
    seen.findings
      .filter(({ code }) => code === "postgresql/ServerNotRead")
      .map(({ code, level }) => `${level} ${code}`);
  const isWell = (seen: Assessment): boolean => listEngineFindings(seen).length === 0 && primary(seen) !== "";
  const inRole = (seen: Assessment, role: string): readonly string[] =>
    seen.members
      .filter((one) => one.role.state === "known" && one.role.value === `postgresql/role.${role}`)
      .map(({ member }) => member);
  const primary = (seen: Assessment): string => inRole(seen, "primary")[0] ?? "";
  const others = (name: string): string[] => all.filter((one) => one !== name);
  const has =
    (code: string) =>
    (seen: Assessment): boolean =>
      summarizeFindings(seen).some((one) => one.endsWith(` ${code}`));
  const waitForHealthyPrimary = async (): Promise<string> => primary(await console.until(isWell));
  const sql = (host: string, statement: string): Promise<string> =>
    lab.run(host, `cd / && runuser -u postgres -- psql -qAtX -c "${statement}"`);
  const knownOf = ({ figures }: Assessment["members"][number]): ReadonlySet<string> =>
    new Set(
      figures
        .filter(({ figure }) => figure.state === "known")
        .map(({ name }) => name.replace("postgresql/figure.", "")),
    );
  /** Lists the failover candidates after every server has been read, because an unread server might be a primary. */
  const listCandidates = async (): Promise<readonly string[]> =>
    offered(await console.until((seen) => offered(seen, "failover").length > 0), "failover");
  const offered = (seen: Assessment, action: string): readonly string[] =>
    seen.recoveries
      .filter((one) => one.action === `postgresql/${action}` && one.objections.length === 0)
      .flatMap(({ targets }) => targets.filter(({ objections }) => objections.length === 0))
      .map(({ target }) => target);

  /** Returns the upstream server that a standby reports. */
  const getUpstream = (seen: Assessment, standby: string): unknown => {
    const rows = seen.consistency.tables.find(({ name }) => name === "postgresql/table.replicas")?.rows ?? [];
    const cell = rows.find(({ subject }) => subject === standby)?.cells[0];
    return cell?.state === "known" ? cell.value : null;
  };

  const stepsOf = ({ steps }: RunRecord): readonly string[] =>
    steps.map(({ step }) => step.title.code.replace("postgresql/step.", ""));

  async function recordCase(name: string, what: string, betweenLooks?: () => Promise<unknown>): Promise<void> {
    if (!shouldRecordCase("postgresql", name)) return;
    await openRecorder(lab.sshConfigPath, password).record(postgresql, console.cluster(), name, {
      what,
      version: "PostgreSQL 15",
      origin: "three Debian 12 hosts of the lab",
      ...(betweenLooks !== undefined && {
        withPrevious: true,
        betweenLooks: async () => void (await betweenLooks()),
      }),
    });
  }

  /**
   * Writes to a primary that has no connected standbys and then kills it, so that its WAL diverges from the rest of the
   * cluster.
   */
  async function divergeAndKill(old: string): Promise<void> {
    await lab.faults.partition([old], others(old));
    cleanUps.push(() => lab.faults.healPartitions());
    await sql(old, "create table lost_in_the_cut as select 1 as one");
    await sql(old, "checkpoint");
    await lab.faults.kill(old, unit);
    cleanUps.push(() =>
      lab.run(old, `rm -f /run/systemd/system/${unit}.service.d/90-kept-dead.conf; systemctl daemon-reload`),
    );
    await lab.faults.healPartitions();
  }

  /** Writes more WAL than `member` retains for an inactive slot. */
  async function overflowSlot(first: string, member: string): Promise<void> {
    await sql(first, "create table filler as select 1 as one");
    for (let count = 0; count < 10; count += 1) {
      await sql(first, "insert into filler values (2)");
      await sql(first, "select pg_switch_wal()");
    }
    await sql(first, "drop table filler");
    await sql(first, "checkpoint");
    if (member === first) return;
    const upTo = (await sql(first, "select pg_current_wal_lsn()")).trim();
    await waitForReplay(member, upTo);
    await sql(member, "checkpoint");
  }

  /** Waits until a standby has replayed up to the given WAL position. */
  const waitForReplay = (standby: string, upTo: string): Promise<string> =>
    lab.run(
      standby,
      `until [ "$(cd / && runuser -u postgres -- psql -qAtXc "select pg_last_wal_replay_lsn() >= '${upTo}'")" = t ]; do sleep 0.1; done`,
    );

  it("live: postgresql / A: finds all servers from a standby, and asks for their password once", async () => {
    // A named user connects over TCP. The installation scenarios cover peer authentication.
    const service = { user: "postgres", certFile: "", keyFile: "" };
    const found = await console.ask("discovery:start", { discoveryId: "live", login: { host: "p2" }, service });
    expect(found.problems).toEqual([]);
    const [cluster] = found.clusters;
    expect(cluster?.members.map(({ member }) => member)).toEqual(all);
    expect(cluster?.members[0]?.settings).toMatchObject({
      socketDirectory: "",
      host: lab.host("p1").address,
      port: 5432,
      dataDirectory: data,
      configFile: "/etc/postgresql/15/main/postgresql.conf",
      binDirectory: "/usr/lib/postgresql/15/bin",
      account: "postgres",
      control: `systemd:${unit}.service`,
      user: "postgres",
    });
    await console.keep(cluster!, "postgresql");
    await console.until(isWell);
    expect(console.asked.map((one) => one.kind)).toEqual(["engine-password"]);
  });

  it("live: postgresql / local-only: discovers a server that listens only on localhost, as in Debian's default", async () => {
    const [standby = ""] = others(await waitForHealthyPrimary());
    const listen = (where: string): Promise<string> =>
      lab.run(
        standby,
        `cd / && runuser -u postgres -- psql -qc "alter system set listen_addresses = '${where}'" && systemctl restart ${unit}`,
      );
    cleanUps.push(() => listen("*"));
    await listen("localhost");
    const { clusters, problems } = await console.discover(standby);
    const found = clusters.flatMap(({ members }) => members).find(({ node }) => node === standby);
    expect([problems, found?.settings.host]).toEqual([[], "localhost"]);
  });

  it("live: postgresql / virtual-address: a primary that a standby reaches through a virtual address is discovered once, as that standby's upstream", async () => {
    const { address } = lab.host("p1");
    const virtual = address.replace(/\d+$/, "200");
    const device = (await lab.run("p1", `ip -o -4 address show | awk '$4 ~ "^${address}/" { print $2 }'`)).trim();
    await lab.run("p1", `ip address add ${virtual}/16 dev ${device}`);
    cleanUps.push(() => lab.run("p1", `ip address del ${virtual}/16 dev ${device}`));
    const connection = (await sql("p3", "show primary_conninfo")).trim();
    const pointAt = async (one: string): Promise<void> => {
      await sql("p3", `alter system set primary_conninfo = '${one.replaceAll("'", "''")}'`);
      await sql("p3", "select pg_reload_conf()");
    };
    cleanUps.push(() => pointAt(connection));
    await pointAt(connection.replace(/host=\S+/, `host=${virtual}`));
    const seen = await console.until((now) => getUpstream(now, "p3") === virtual || getUpstream(now, "p3") === "p1");
    expect(getUpstream(seen, "p3")).toBe("p1");
    for (const from of ["p1", "p2"]) {
      const { clusters, problems } = await console.discover(from);
      expect([from, problems, clusters[0]?.members.map(({ member }) => member)]).toEqual([from, [], all]);
    }
  });

  it("live: postgresql / over-socket: reads a server over its Unix socket if only network connections need a password", async () => {
    const file = (await sql("p1", "show hba_file")).trim();
    const reload = (): Promise<string> => sql("p1", "select pg_reload_conf()");
    await lab.run("p1", `cp -p ${file} ${file}.before`);
    cleanUps.push(async () => {
      await lab.run("p1", `mv ${file}.before ${file}`);
      await reload();
    });
    await lab.run("p1", `sed -i '1i local all postgres trust\\nhost all postgres all scram-sha-256' ${file}`);
    await reload();
    const found = await console.discover("p1");
    expect(found.problems).toEqual([]);
    const settings = found.clusters[0]?.members.find(({ node }) => node === "p1")?.settings;
    expect(settings).toMatchObject({ socketDirectory: "/var/run/postgresql", user: "postgres" });
  });

  it("live: postgresql / B: a healthy cluster has no findings", async () => {
    const seen = await console.until(isWell);
    expect([primary(seen), inRole(seen, "standby")]).toEqual(["p1", ["p2", "p3"]]);
    expect(seen.unknowns).toBe(0);
  });

  it("live: postgresql / C: shows each server's share of connections, bytes and writes", async () => {
    const isKnown = ({ balances }: Assessment): boolean =>
      balances.every(({ shares }) => shares.every(({ amount }) => amount.state === "known"));
    const { balances } = await console.until(isKnown);
    expect(balances.map(({ measure }) => measure)).toEqual([
      "postgresql/balance.connections",
      "postgresql/balance.databaseBytes",
      "postgresql/balance.walRate",
    ]);
    expect(balances.map(({ shares }) => shares.length)).toEqual([3, 3, 3]);
  });

  it("live: postgresql / D: all servers agree on the primary, timeline and system identifier", async () => {
    const { consistency } = await console.until(isWell);
    expect(consistency.witnesses.map(({ claim, verdict: said }) => [claim, said])).toEqual(
      ["primary", "timeline", "systemIdentifier"].map((claim) => [`postgresql/claim.${claim}`, "holds"]),
    );
    expect(consistency.tables.map(({ rows }) => rows.length).slice(0, 2)).toEqual([2, 2]);
  });

  it("live: postgresql / E: two servers may fail", async () => {
    const { tolerances } = await console.until(isWell);
    expect(tolerances.map(({ has: serving, tolerates }) => [serving, tolerates])).toEqual([[3, 2]]);
  });

  it("live: postgresql / H: shows the buffer hit ratio, connections with their limit, lock waits and open transactions", async () => {
    const first = await waitForHealthyPrimary();
    // A server's counters update at most once a second, and a ratio needs them to change. Not all servers' counters
    // change between the same two polls.
    const hit = new Set<string>();
    const { members } = await console.until(({ members: now }) => {
      for (const one of now) if (knownOf(one).has("hitRatio")) hit.add(one.member);
      return hit.size === all.length;
    });
    for (const one of members)
      for (const name of ["connections", "connectionLimit", "lockWaits", "idleInTransaction", "commitWaits"])
        expect([...knownOf(one)]).toContain(name);
    await sql(first, "create table queue (id int)");
    cleanUps.push(() => sql(first, "drop table queue"));
    const endHolder = (): Promise<string> =>
      sql(first, "select pg_terminate_backend(pid) from pg_stat_activity where state = 'idle in transaction'");
    cleanUps.push(endHolder);
    const asPostgres = "cd / && setsid -f runuser -u postgres -- sh -c";
    await lab.run(
      first,
      `${asPostgres} "(echo 'begin; lock table queue;'; sleep 200) | psql -qX" >/dev/null 2>&1
      until [ "$(cd / && runuser -u postgres -- psql -qAtXc "select count(*) from pg_locks where relation = 'queue'::regclass and granted and mode = 'AccessExclusiveLock'")" = 1 ]; do sleep 0.1; done
      ${asPostgres} "psql -qXc 'select * from queue'" >/dev/null 2>&1`,
    );
    const value = (seen: Assessment, name: string): unknown => {
      const figure = seen.members
        .find(({ member }) => member === first)
        ?.figures.find((one) => one.name === `postgresql/figure.${name}`)?.figure;
      return figure?.state === "known" ? figure.value : figure?.state;
    };
    const seen = await console.until((now) => value(now, "lockWaits") === 1);
    expect(value(seen, "idleInTransaction")).toBe(1);
    expect(value(seen, "longestTransaction")).toBeGreaterThan(0);
    await endHolder();
    await console.until((now) => value(now, "lockWaits") === 0 && value(now, "idleInTransaction") === 0);
  });

  it("live: postgresql / switchover: promotes the chosen standby, all servers follow it, and no data is lost", async () => {
    const old = await waitForHealthyPrimary();
    const [next = ""] = others(old);
    await sql(old, "create table kept as select generate_series(1, 1000) as n");
    expect(summarizeRun(await console.recover("postgresql/switchover", next))).toBe("done");
    const seen = await console.until(isWell);
    expect([primary(seen), [...inRole(seen, "standby")].sort()]).toEqual([next, others(next)]);
    for (const one of all) expect(await sql(one, "select count(*) from kept")).toBe("1000\n");
  });

  it("live: postgresql / restart-server: systemd restarts a standby, and it streams again", async () => {
    const [standby = ""] = others(await waitForHealthyPrimary());
    const started = await lab.run(standby, `systemctl show -P ActiveEnterTimestampMonotonic ${unit}`);
    expect(summarizeRun(await console.recover("postgresql/restart-server", standby))).toBe("done");
    expect(await lab.run(standby, `systemctl show -P ActiveEnterTimestampMonotonic ${unit}`)).not.toBe(started);
  });

  it("live: postgresql / sudo: an account without privileges is shown sudoers lines, which are enough to restart a standby", async () => {
    const [standby = ""] = others(await waitForHealthyPrimary());
    const allowed = "/etc/sudoers.d/admin-of-the-test";
    await lab.run(standby, "mkdir /etc/sudoers.aside && mv /etc/sudoers.d/* /etc/sudoers.aside/");
    const asAdmin = openLabConsole(lab.adminSshConfigPath, password);
    try {
      await asAdmin.keep(console.cluster(), "postgresql");
      await asAdmin.until(isWell);
      const refused = await asAdmin.plan("postgresql/restart-server", standby);
      const objections = refused.state === "refused" ? refused.objections : [];
      expect(objections.map(({ code }) => code)).toEqual(["control/sudo-missing"]);
      const lines = String(objections[0]?.facts.sudoers).split("\n");
      await lab.run(standby, `cat >${allowed} <<'END'\n${lines.join("\n")}\nEND`);
      expect(summarizeRun(await asAdmin.recover("postgresql/restart-server", standby))).toBe("done");
      expect(lines).toEqual([
        expect.stringMatching(/^admin ALL=\(root\) NOPASSWD: \S*systemctl stop postgresql@15-main.service$/),
        expect.stringMatching(/^admin ALL=\(root\) NOPASSWD: \S*systemctl start postgresql@15-main.service$/),
      ]);
    } finally {
      await asAdmin.close();
      await lab.run(standby, `rm -f ${allowed}; mv /etc/sudoers.aside/* /etc/sudoers.d/; rmdir /etc/sudoers.aside`);
    }
  });

  it("live: postgresql / closed-directory: with an unreadable data directory, ignores another cluster's hung server, and offers nothing if Patroni is running", async () => {
    const first = await waitForHealthyPrimary();
    const [standby = ""] = others(first);
    const asAdmin = openLabConsole(lab.adminSshConfigPath, password);
    cleanUps.push(() => asAdmin.close());
    await asAdmin.keep(console.cluster(), "as admin");
    expect(offered(await asAdmin.until(isWell), "restart-server")).toContain(standby);
    await lab.run(
      first,
      `printf 'scope: other\nname: a\nrestapi: {listen: 127.0.0.1:8008, connect_address: 127.0.0.1:8008}\netcd3: {host: 127.0.0.1:1}\npostgresql: {listen: 127.0.0.1:5498, connect_address: 127.0.0.1:5498, data_dir: /tmp/none, authentication: {}}\n' >/tmp/patroni.yml
systemd-run -q --unit=patroni-that-waits --uid=postgres patroni /tmp/patroni.yml`,
    );
    cleanUps.push(() => lab.run(first, "systemctl stop patroni-that-waits"));
    const beside = await asAdmin.until(({ recoveries }) =>
      recoveries.every(({ objections }) => objections.some(({ code }) => code === "postgresql/may-be-kept-by-patroni")),
    );
    expect(beside.recoveries[0]?.objections[0]?.facts).toEqual({ members: first });
    expect(offered(await console.read(), "restart-server")).toContain(standby);
    const old = `${data}-old`;
    await lab.run(
      standby,
      `cd / && runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb -D ${old} >/dev/null
runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl -D ${old} -o '-c port=5499' -l /dev/null -w start >/dev/null
kill -STOP $(head -1 ${old}/postmaster.pid)`,
    );
    cleanUps.push(() => lab.run(standby, `kill -KILL $(head -1 ${old}/postmaster.pid); rm -r ${old}`));
    await lab.faults.kill(standby, unit);
    cleanUps.push(() => lab.faults.revive(standby, unit));
    const seen = await asAdmin.until((now) => !inRole(now, "standby").includes(standby));
    expect(inRole(seen, "hung")).toEqual([]);
  });

  it("live: postgresql / leader-killed: the host confirms that a killed primary is down, and a failover is offered", async () => {
    const old = await waitForHealthyPrimary();
    await lab.faults.kill(old, unit);
    cleanUps.push(() => lab.faults.revive(old, unit));
    const seen = await console.until((now) => listEngineFindings(now).includes("critical postgresql/NoPrimary"));
    expect(listEngineFindings(seen)).toEqual(["critical postgresql/NoPrimary"]);
    expect(seen.findings.find(({ code }) => code === "postgresql/NoPrimary")?.facts).toMatchObject({ gone: old });
    expect(offered(seen, "switchover")).toEqual([]);
    expect(offered(seen, "failover")).not.toEqual([]);
  });

  /** Lists the primaries by querying each server directly, without Evenkeel. */
  const queryPrimaries = async (): Promise<readonly string[]> => {
    const told = await Promise.all(
      all.map((one) =>
        lab.attempt(one, `cd / && timeout 20 runuser -u postgres -- psql -qAtXc 'select pg_is_in_recovery()'`),
      ),
    );
    return all.filter((_, at) => told[at]?.stdout.trim() === "f");
  };

  it.each([
    { how: "crashed", restart: "30s", watchMs: 33_000 },
    { how: "hung", restart: "100ms", watchMs: 5_000 },
  ] as const)(
    "live: postgresql / kept-down: an old primary that $how stays fenced despite a unit restart after $restart and repeated manual starts",
    async ({ how, restart, watchMs }) => {
      const old = await waitForHealthyPrimary();
      const folder = `/run/systemd/system/${unit}.service.d`;
      await lab.run(
        old,
        `mkdir -p ${folder}; printf '[Service]\nRestart=on-failure\nRestartSec=${restart}\n' >${folder}/on-failure.conf; systemctl daemon-reload`,
      );
      cleanUps.push(() => lab.run(old, `rm -f ${folder}/on-failure.conf; systemctl daemon-reload`));
      await sql(old, "drop table if exists acknowledged");
      await sql(old, "create table acknowledged as select generate_series(1, 500) as n");
      if (how === "crashed") await lab.run(old, `systemctl kill -s KILL ${unit}`);
      else await lab.faults.hang(old, unit);
      const [heir = ""] = await listCandidates();
      const run = console.recover("postgresql/failover", heir);
      expect(summarizeRun(await run)).toBe("done");
      await lab.run(
        old,
        `systemd-run -q --unit=colleague sh -c 'while :; do systemctl reset-failed ${unit}; systemctl start ${unit}; sleep 0.5; done'`,
      );
      for (const until = Date.now() + watchMs; Date.now() < until; await pause(1_000))
        expect(await queryPrimaries()).toEqual([heir]);
      await lab.run(old, "systemctl stop colleague");
      await lab.attempt(old, `systemctl stop ${unit}`);
      expect(await sql(heir, "select count(*) from acknowledged")).toBe("500\n");
      await console.until((now) => inRole(now, "stopped").includes(old));
      expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", old))).toBe("done");
    },
  );

  it("live: postgresql / leader-restarts: a failover that races with the restart of a crashed primary leaves one primary", async () => {
    for (const delaySeconds of [0.1, 5]) {
      const old = await waitForHealthyPrimary();
      const restartsAt = await lab.faults.crash(old, unit, delaySeconds);
      cleanUps.push(() =>
        lab.attempt(old, `rm /run/systemd/system/${unit}.service.d/90-kept-dead.conf; systemctl daemon-reload`),
      );
      const seen = await console.until((now) => primary(now) !== "" || offered(now, "failover").length > 0);
      const [heir] = offered(seen, "failover");
      // The primary may be back before the approval, in which case the plan is refused.
      const run = heir === undefined ? null : await console.recover("postgresql/failover", heir).catch(String);
      await pause(Math.max(0, restartsAt - Date.now()) + 3_000);
      const replaced = typeof run === "object" && run?.state === "done";
      expect(await queryPrimaries()).toEqual([replaced ? heir : old]);
      if (replaced) expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", old))).toBe("done");
    }
  });

  it("live: postgresql / switchover: if the replication link failed silently, no standby is promoted and the primary continues with all commits", async () => {
    const old = await waitForHealthyPrimary();
    const [next = ""] = others(old);
    const timeout = async (host: string, name: string, value: string): Promise<void> => {
      await sql(host, `alter system set ${name} = '${value}'`);
      await sql(host, "select pg_reload_conf()");
    };
    for (const one of others(old)) await timeout(one, "wal_receiver_timeout", "60s");
    await timeout(old, "wal_sender_timeout", "20s");
    cleanUps.push(async () => {
      for (const one of others(old)) await timeout(one, "wal_receiver_timeout", "5s");
      await timeout(old, "wal_sender_timeout", "5s");
    });
    await lab.faults.partition([old], others(old));
    cleanUps.push(() => lab.faults.healPartitions());
    await sql(old, "create table behind_the_cut as select generate_series(1, 500) as n");
    const run = await console.recover("postgresql/switchover", next);
    expect([run.state, run.steps.map(({ state }) => state).filter((state) => state !== "skipped")]).toEqual([
      "undone",
      ["kept", "kept", "kept", "kept", "kept"],
    ]);
    expect(stepsOf(run).slice(0, 4)).toEqual(["checkpoint", "stop", "lock", "promote"]);
    expect(run.steps[3]?.reason?.code).toBe("postgresql/not-received-all");
    expect(stepsOf(run).slice(-2)).toEqual(["unlock", "start"]);
    expect(await queryPrimaries()).toEqual([old]);
    expect(await sql(old, "select count(*) from behind_the_cut")).toBe("500\n");
  });

  it("live: postgresql / switchover: if the target's host loses power midway, the old primary is restored", async () => {
    const old = await waitForHealthyPrimary();
    const [next = ""] = others(old);
    await sql(old, "create table before_the_cut as select generate_series(1, 500) as n");
    const runId = await console.begin("postgresql/switchover", next);
    while ((await console.run(runId)).steps[1]?.state !== "sent") await pause(20);
    await lab.faults.switchOff(next);
    cleanUps.push(() => lab.faults.switchOn(next));
    const run = await console.ended(runId);
    expect([run.state, run.verdict?.code, run.steps[3]?.state]).toEqual(["undone", "recovery/taken-back", "skipped"]);
    expect(await sql(old, "select count(*) from before_the_cut where not pg_is_in_recovery()")).toBe("500\n");
  });

  it("live: postgresql / switchover: detects from its downstream standby that an unreachable standby was promoted externally, and keeps the old primary down", async () => {
    const old = await waitForHealthyPrimary();
    const [next = "", third = ""] = others(old);
    const runId = await console.begin("postgresql/switchover", next);
    while ((await console.run(runId)).steps[1]?.state !== "sent") await pause(20);
    await lab.faults.partition(["desktop"], [next]);
    cleanUps.push(() => lab.faults.healPartitions());
    while ((await console.run(runId)).steps[1]?.state === "sent") await pause(20);
    await lab.run(next, `runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl promote -w -D ${data}`);
    const slot = (await sql(third, "show primary_slot_name")).trim();
    await sql(next, `select pg_create_physical_replication_slot('${slot}', true)`);
    const connection = (await sql(third, "show primary_conninfo")).trim();
    const moved = connection.replace(/host=\S+/, `host=${lab.host(next).address}`).replaceAll("'", "''");
    await sql(third, `alter system set primary_conninfo = '${moved}'`);
    await sql(third, "select pg_reload_conf()");
    const run = await console.ended(runId);
    expect([run.state, run.verdict?.code]).toEqual(["failed", "recovery/way-back-ended"]);
    await lab.faults.healPartitions();
    const seen = await console.until((now) => primary(now) === next && inRole(now, "standby").length === 1);
    expect(inRole(seen, "stopped")).toEqual([old]);
    expect((await console.run(runId)).undoObstacle?.code).toBe("recovery/way-back-ended");
    expect(summarizeRun(await console.recover("postgresql/rejoin-as-standby", old))).toBe("done");
  });

  it("live: postgresql / switchover: changes nothing if a host's disk is too full to record a command", async () => {
    const old = await waitForHealthyPrimary();
    const [next = ""] = others(old);
    const records = "/var/lib/evenkeel";
    const startedAt = (): Promise<string> => lab.run(old, `systemctl show -P ActiveEnterTimestampMonotonic ${unit}`);
    const before = await startedAt();
    await lab.run(
      next,
      `mkdir -p ${records}; mount -t tmpfs -o size=64k tmpfs ${records}; dd if=/dev/zero of=${records}/full bs=1k 2>/dev/null || true`,
    );
    cleanUps.push(() => lab.run(next, `umount ${records}`));
    await expect(console.recover("postgresql/switchover", next)).rejects.toThrow("ssh/no-room");
    expect([await queryPrimaries(), await startedAt()]).toEqual([[old], before]);
  });

  it("live: postgresql / failover: the most advanced standby takes over and the other follows it", async () => {
    const old = await waitForHealthyPrimary();
    await lab.faults.kill(old, unit);
    cleanUps.push(() =>
      lab.run(old, `rm -f /run/systemd/system/${unit}.service.d/90-kept-dead.conf; systemctl daemon-reload`),
    );
    const [heir = ""] = await listCandidates();
    expect(summarizeRun(await console.recover("postgresql/failover", heir))).toBe("done");
    const left = (seen: Assessment): readonly string[] =>
      listEngineFindings(seen).filter((one) => !one.includes("Slot"));
    const seen = await console.until((now) => primary(now) === heir && !left(now).join().includes("unknown"));
    expect(left(seen)).toEqual(["degraded postgresql/ServerStopped"]);
    expect(summarizeRun(await console.recover("postgresql/rejoin-as-standby", old))).toBe("done");
  });

  it("live: postgresql / start-primary: restarts a killed primary with its unreplicated commits, and the standbys follow it", async () => {
    const old = await waitForHealthyPrimary();
    await divergeAndKill(old);
    const seen = await console.until((now) => offered(now, "start-primary").length > 0);
    expect([offered(seen, "start-primary"), offered(seen, "failover").length > 0]).toEqual([[old], true]);
    expect(summarizeRun(await console.recover("postgresql/start-primary", old))).toBe("done");
    expect(primary(await console.until(isWell))).toBe(old);
    await waitForReplay(others(old)[0] ?? "", (await sql(old, "select pg_current_wal_lsn()")).trim());
    for (const one of [old, others(old)[0] ?? ""]) expect(await sql(one, "select * from lost_in_the_cut")).toBe("1\n");
    await sql(old, "drop table lost_in_the_cut");
  });

  it("live: postgresql / start-primary: after a failover, refuses to start the old primary but starts the new primary after a crash", async () => {
    const old = await waitForHealthyPrimary();
    await lab.faults.kill(old, unit);
    const [heir = ""] = await listCandidates();
    expect(summarizeRun(await console.recover("postgresql/failover", heir))).toBe("done");
    await expect(console.recover("postgresql/start-primary", old)).rejects.toThrow("is-the-primary-now");
    await lab.faults.kill(heir, unit);
    cleanUps.push(() =>
      Promise.all(
        [old, heir].map((one) =>
          lab.run(one, `rm -f /run/systemd/system/${unit}.service.d/90-kept-dead.conf; systemctl daemon-reload`),
        ),
      ),
    );
    const seen = await console.until((now) => offered(now, "start-primary").length > 0);
    expect(offered(seen, "start-primary")).toEqual([heir]);
    expect(summarizeRun(await console.recover("postgresql/start-primary", heir))).toBe("done");
    expect(await queryPrimaries()).toEqual([heir]);
    expect(summarizeRun(await console.recover("postgresql/rejoin-as-standby", old))).toBe("done");
  });

  it("live: postgresql / start-standby: a killed standby is started again, also while there is no primary", async () => {
    const old = await waitForHealthyPrimary();
    const [standby = ""] = others(old);
    for (const host of [standby, old]) {
      await lab.faults.kill(host, unit);
      cleanUps.push(() => lab.faults.revive(host, unit));
    }
    await console.until((now) => offered(now, "start-standby").length > 0 && offered(now, "start-primary").length > 0);
    expect(summarizeRun(await console.recover("postgresql/start-standby", standby))).toBe("done");
    expect(summarizeRun(await console.recover("postgresql/start-primary", old))).toBe("done");
    expect(primary(await console.until(isWell))).toBe(old);
  });

  it("live: postgresql / rejoin-as-standby: an old primary that has not diverged rejoins without a rewind", async () => {
    const old = await waitForHealthyPrimary();
    const [next = ""] = others(old);
    expect(summarizeRun(await console.recover("postgresql/switchover", next))).toBe("done");
    await lab.run(old, `systemctl stop ${unit}`);
    await console.until(has("postgresql/ServerStopped"));
    expect(summarizeRun(await console.recover("postgresql/rejoin-as-standby", old))).toBe("done");
  });

  it("live: postgresql / rewind-to-primary: a diverged old primary is rewound and streams again", async () => {
    const old = await waitForHealthyPrimary();
    await divergeAndKill(old);
    const [heir = ""] = await listCandidates();
    expect(summarizeRun(await console.recover("postgresql/failover", heir))).toBe("done");
    await sql(heir, "create table after_the_cut as select 2 as two");
    await recordCase("old-primary-stopped", "A primary that had written alone was killed; a standby was promoted.");
    const run = await console.recover("postgresql/rewind-to-primary", old);
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps.map(({ output }) => output).join("\n")).toContain("Done!");
    expect(await sql(old, "select to_regclass('lost_in_the_cut') is null, two from after_the_cut")).toBe("t|2\n");
  });

  it("live: postgresql / rewind-to-primary: a failed rewind is not mistaken for an earlier successful one", async () => {
    const first = await waitForHealthyPrimary();
    const [standby = ""] = others(first);
    const stop = async (): Promise<unknown> => {
      await lab.run(standby, `systemctl stop ${unit}`);
      return console.until(has("postgresql/ServerStopped"));
    };
    await stop();
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", standby))).toBe("done");
    await stop();
    await lab.run(standby, "mv /var/lib/postgresql/.pgpass /var/lib/postgresql/.pgpass-aside");
    cleanUps.push(() => lab.attempt(standby, `systemctl start ${unit}`));
    cleanUps.push(() => lab.attempt(standby, "mv /var/lib/postgresql/.pgpass-aside /var/lib/postgresql/.pgpass"));
    const failed = await console.recover("postgresql/rewind-to-primary", standby);
    await lab.run(standby, "mv /var/lib/postgresql/.pgpass-aside /var/lib/postgresql/.pgpass");
    expect([failed.state, failed.steps.map(({ state }) => state)]).toEqual(["failed", ["kept", "broken", "skipped"]]);
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", standby))).toBe("done");
  });

  it("live: postgresql / leader-hung: an unresponsive primary is reported as hung, not down; it is killed and a standby is promoted", async () => {
    const old = await waitForHealthyPrimary();
    await lab.faults.hang(old, unit);
    cleanUps.push(() => lab.attempt(old, `systemctl kill -s CONT ${unit}`));
    const seen = await console.until(
      (now) => listEngineFindings(now).includes("critical postgresql/NoPrimary"),
      90_000,
    );
    expect(inRole(seen, "hung")).toEqual([old]);
    expect(listEngineFindings(seen)).toEqual(["critical postgresql/NoPrimary"]);
    const [heir = ""] = await listCandidates();
    expect(summarizeRun(await console.recover("postgresql/failover", heir))).toBe("done");
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", old))).toBe("done");
  });

  it("live: postgresql / split-view: reports two primaries caused by a network partition within one poll", async () => {
    const old = await waitForHealthyPrimary();
    const [second = "", third = ""] = others(old);
    await lab.faults.partition([old], [second, third]);
    cleanUps.push(() => lab.faults.healPartitions());
    await lab.run(second, `runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl promote -w -D ${data}`);
    // Waits for the first poll that reads all three servers.
    const seen = await console.until((now) => listUnreadable(now).length === 0);
    expect(listEngineFindings(seen)).toContain("critical postgresql/TwoPrimaries");
    expect(seen.findings.find(({ code }) => code === "postgresql/TwoPrimaries")?.facts).toEqual({
      members: [old, second].sort().join(", "),
    });
    for (const action of ["switchover", "failover", "point-at-primary", "rewind-to-primary", "drop-slot"])
      expect(offered(seen, action)).toEqual([]);
    await lab.run(old, `systemctl stop ${unit}`);
    await lab.faults.healPartitions();
    await console.until((now) => primary(now) === second && inRole(now, "stopped").includes(old));
    await console.until(has("postgresql/StandbyNotStreaming"));
    await sql(second, "checkpoint");
    expect(summarizeRun(await console.recover("postgresql/point-at-primary", third))).toBe("done");
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", old))).toBe("done");
  });

  it("live: postgresql / point-at-primary: a standby that was pointed elsewhere is pointed at the primary again", async () => {
    const [standby = ""] = others(await waitForHealthyPrimary());
    const before = await sql(standby, "show primary_conninfo");
    await sql(standby, "alter system set primary_conninfo = 'host=127.0.0.1 port=1 user=replicator'");
    await sql(standby, "select pg_reload_conf()");
    const seen = await console.until(has("postgresql/StandbyNotStreaming"));
    expect(offered(seen, "point-at-primary")).toEqual([standby]);
    expect(summarizeRun(await console.recover("postgresql/point-at-primary", standby))).toBe("done");
    expect(await sql(standby, "show primary_conninfo")).not.toBe(before.replace(/host=\S+/, "host=127.0.0.1"));
  });

  it("live: postgresql / point-at-primary: repoints a cascading standby whose upstream is down, although its slot on the primary was invalidated", async () => {
    const first = await waitForHealthyPrimary();
    const [standby = "", middle = ""] = others(first);
    const slot = `slot_${standby}`;
    const lostOn = ({ findings }: Assessment): readonly unknown[] =>
      findings.filter(({ code }) => code === "postgresql/SlotLost").map(({ facts }) => [facts.member, facts.slot]);
    await sql(middle, `select pg_create_physical_replication_slot('${slot}', true)`);
    // A slot on a standby must be dropped manually.
    cleanUps.push(() => sql(middle, `select pg_drop_replication_slot('${slot}')`));
    cleanUps.push(() => lab.attempt(middle, `systemctl start ${unit}`));
    const direct = (await sql(standby, "show primary_conninfo")).trim();
    const cascaded = direct.replace(/host=\S+/, `host=${lab.host(middle).address}`);
    await sql(standby, `alter system set primary_conninfo = '${cascaded.replaceAll("'", "''")}'`);
    await sql(standby, "select pg_reload_conf()");
    await console.until(has("postgresql/SlotInactive"));
    await lab.run(
      middle,
      `until [ "$(cd / && runuser -u postgres -- psql -qAtXc "select count(*) from pg_stat_replication where state = 'streaming'")" = 1 ]; do sleep 0.1; done`,
    );
    await overflowSlot(first, first);
    await waitForReplay(standby, (await sql(first, "select pg_current_wal_lsn()")).trim());
    expect(lostOn(await console.until(has("postgresql/SlotLost")))).toEqual([[first, slot]]);
    await lab.run(middle, `systemctl stop ${unit}`);
    await console.until(has("postgresql/StandbyNotStreaming"));
    await recordCase(
      "cascade-upstream-gone",
      "A standby received from another; its slot on the primary was lost; the other was stopped.",
    );
    expect(await console.plan("postgresql/point-at-primary", standby)).toMatchObject({
      state: "planned",
      plan: { warnings: [{}, { code: "postgresql/warning.lost-slot-left-over", facts: { slot, primary: first } }] },
    });
    const run = await console.recover("postgresql/point-at-primary", standby);
    expect(summarizeRun(run)).toBe("done");
    expect(stepsOf(run)).toEqual(["dropSlot", "createSlot", "pointAt"]);
    expect(run.undoObstacle).toBe(null);
    await lab.run(middle, `systemctl start ${unit}`);
    await console.until((now) => primary(now) === first && inRole(now, "standby").length === 2);
    // The standby's former slot on the primary is now inactive.
    await overflowSlot(first, middle);
    const seen = await console.until(has("postgresql/SlotLost"));
    expect(lostOn(seen)).toEqual([[middle, slot]]);
    await recordCase(
      "slot-of-standby-lost",
      "A standby kept a slot of one that no longer receives from it, and lost it.",
    );
  });

  it("live: postgresql / minority-partition: reports an isolated standby, and reports nothing about the primary", async () => {
    const first = await waitForHealthyPrimary();
    const [cut = ""] = others(first);
    await lab.faults.partition([cut], others(cut));
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(has("postgresql/StandbyNotStreaming"));
    expect([primary(seen), seen.level]).toEqual([first, "degraded"]);
    expect(offered(seen, "failover")).toEqual([]);
  });

  it("live: postgresql / majority-partition: servers beyond the partition are unreachable, not down, and failover is refused while a standby still streams", async () => {
    const first = await waitForHealthyPrimary();
    const [near = "", far = ""] = others(first);
    await lab.faults.partition(["desktop"], [first, far]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until((now) => listUnreadable(now).length === 2, 90_000);
    expect(listEngineFindings(seen).filter((one) => !one.startsWith("unknown"))).toEqual([]);
    expect(listEngineFindings(seen)).toContain("unknown postgresql/NoPrimary");
    expect(await console.plan("postgresql/failover", near)).toMatchObject({ state: "refused" });
    // Until the SSH connection times out, the primary's host counts as responding, and the failover is refused for that
    // reason too.
    const refusal = (now: Assessment): string =>
      now.recoveries.find(({ action }) => action === "postgresql/failover-on-attestation")?.objections[0]?.code ?? "";
    await console.until((now) => refusal(now) === "postgresql/standby-still-receives", 90_000);
    expect(await console.plan("postgresql/failover-on-attestation", near)).toMatchObject({ state: "refused" });
  });

  /**
   * Expects that no server is reported as down, and that no recovery can kill or replace a server without an operator's
   * attestation.
   */
  async function expectNoFailoverOffered(seen: Assessment, first: string): Promise<void> {
    expect(listEngineFindings(seen).filter((one) => /^critical|Stopped|Hung/.test(one))).toEqual([]);
    expect([inRole(seen, "stopped"), inRole(seen, "hung")]).toEqual([[], []]);
    for (const action of ["failover", "failover-on-attestation"]) expect(offered(seen, action)).toEqual([]);
    expect(await console.plan("postgresql/failover", others(first)[0] ?? "")).toMatchObject({ state: "refused" });
  }

  it("live: postgresql / leader-slow: a primary that blocks new connections but serves writes is not reported as hung, and no failover is offered", async () => {
    const first = await waitForHealthyPrimary();
    await sql(first, "drop table if exists at_work; create table at_work (n int)");
    const busy = "/run/at-work";
    await lab.run(first, `touch ${busy}`);
    const fed = (statements: string): Promise<string> =>
      lab.run(first, `cd /; { ${statements}; } | runuser -u postgres -- psql -qX`);
    const written = fed(
      `n=0; while [ -e ${busy} ]; do n=$((n+1)); echo "insert into at_work values ($n);"; sleep 0.1; done; echo "select max(n) = count(*) and count(*) > 100 from at_work; drop table at_work;"`,
    );
    // The writer must be connected before the lock keeps new clients out.
    await expect.poll(() => sql(first, "select count(*) > 0 from at_work"), { timeout: 60_000 }).toBe("t\n");
    // Locks pg_database as VACUUM FULL would, so every new connection waits, on the standbys too.
    const held = fed(
      `echo "begin; lock table pg_database in access exclusive mode;"; while [ -e ${busy} ]; do sleep 0.2; done; echo "commit;"`,
    );
    const over = async (): Promise<string> => {
      await lab.run(first, `rm -f ${busy}`);
      return (await Promise.all([written, held]))[0];
    };
    cleanUps.push(over);
    // A standby answers until it has replayed the lock, and a poll in that gap reports the primary as feeding it (silent.feeds).
    const isBlocked = "cd /; timeout 1 runuser -u postgres -- psql -qXc ''; pgrep -f 'startup [w]aiting'";
    for (const host of all)
      await expect.poll(async () => (await lab.attempt(host, isBlocked)).code, { timeout: 60_000 }).toBe(0);
    const reasons = new Set<unknown>();
    const atWork = "postgresql/silent.works";
    for (const until = Date.now() + 90_000; !reasons.has(atWork) && Date.now() < until;) {
      const seen = await console.read();
      await expectNoFailoverOffered(seen, first);
      for (const { code, reason } of seen.findings) if (code === "postgresql/ServerNotRead") reasons.add(reason?.code);
    }
    // The first poll may occur before there are two socket table samples to compare.
    reasons.delete("postgresql/silent.once");
    expect([...reasons]).toEqual([atWork]);
    expect(await over()).toContain(" t\n");
  });

  it("live: postgresql / leader-unseen: a primary that only Evenkeel cannot reach is not reported as down, and no failover is offered", async () => {
    const first = await waitForHealthyPrimary();
    await lab.faults.partition(["desktop"], [first]);
    cleanUps.push(() => lab.faults.healPartitions());
    await expectNoFailoverOffered(await console.until((now) => listUnreadable(now).length === 1, 90_000), first);
    // This lasts longer than the SSH timeout, and longer than the standbys would need to notice that they were cut off
    // too.
    for (const until = Date.now() + 25_000; Date.now() < until;)
      await expectNoFailoverOffered(await console.read(), first);
    expect(await queryPrimaries()).toEqual([first]);
  });

  it("live: postgresql / leader-alone: a primary that only its standbys cannot reach keeps running, and no failover is offered", async () => {
    const first = await waitForHealthyPrimary();
    await lab.faults.partition([first], others(first));
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until((now) => has("postgresql/StandbyNotStreaming")(now), 90_000);
    expect(primary(seen)).toBe(first);
    for (const until = Date.now() + 15_000; Date.now() < until;)
      await expectNoFailoverOffered(await console.read(), first);
    expect(offered(await console.read(), "switchover")).toEqual([]);
  });

  it("live: postgresql / desktop-cut-off: if Evenkeel has no network, it reports every server as unreachable", async () => {
    await waitForHealthyPrimary();
    await lab.faults.partition(["desktop"], all);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until((now) => listUnreadable(now).length === 3, 90_000);
    expect([
      ...new Set([...listEngineFindings(seen), ...listUnreadable(seen)].map((one) => one.split(" ")[0])),
    ]).toEqual(["unknown"]);
    expect(seen.tolerances[0]).toMatchObject({ has: null, tolerates: null });
  });

  it("live: postgresql / failover-on-attestation: replaces a powered-off primary after the operator's attestation, and reports it if it returns as a second primary", async () => {
    const old = await waitForHealthyPrimary();
    await lab.faults.switchOff(old);
    let isOff = true;
    cleanUps.push(async () => {
      if (isOff) await lab.faults.switchOn(old);
    });
    const seen = await console.until(
      (now) => now.unknowns > 0 && offered(now, "failover-on-attestation").length > 0,
      90_000,
    );
    expect(listUnreadable(seen)).toEqual(["unknown postgresql/ServerNotRead"]);
    expect(offered(seen, "failover")).toEqual([]);
    await recordCase("primary-host-gone", "The host of the primary was switched off.");
    const [heir = ""] = offered(seen, "failover-on-attestation");
    expect(summarizeRun(await console.recover("postgresql/failover-on-attestation", heir))).toBe("done");
    await lab.faults.switchOn(old);
    isOff = false;
    await console.until(has("postgresql/TwoPrimaries"), 180_000);
    await lab.run(old, `systemctl stop ${unit}`);
    await console.until((now) => primary(now) === heir && inRole(now, "stopped").includes(old));
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", old))).toBe("done");
  });

  it("live: postgresql / synchronous: reports commits that wait for a missing synchronous standby", async () => {
    const first = await waitForHealthyPrimary();
    await sql(first, "alter system set synchronous_standby_names = 'FIRST 1 (nobody_here)'");
    cleanUps.push(async () => {
      await sql(first, "alter system reset synchronous_standby_names");
      await sql(first, "select pg_reload_conf()");
    });
    await sql(first, "select pg_reload_conf()");
    const seen = await console.until(has("postgresql/SynchronousStandbyMissing"));
    expect(listEngineFindings(seen)).toEqual(["critical postgresql/SynchronousStandbyMissing"]);
    expect(seen.tolerances[1]).toMatchObject({ needs: 1, has: 0, tolerates: -1 });
    const hung = await lab.attempt(first, `cd /; timeout 2 runuser -u postgres -- psql -qXc 'create table hangs ()'`);
    expect(hung.code).toBe(124);
  });

  it("live: postgresql / synchronous: interprets each form of synchronous_standby_names as the server does", async () => {
    const first = await waitForHealthyPrimary();
    const [one = "", two = ""] = others(first);
    cleanUps.push(async () => {
      await sql(first, "alter system reset synchronous_standby_names");
      await sql(first, "select pg_reload_conf()");
    });
    const names = await sql(
      first,
      "select string_agg(application_name, ', ' order by application_name) from pg_stat_replication",
    );
    expect(names).toBe(`${[one, two].join(", ")}\n`);
    for (const [wanted, needs, has_] of [
      ["*", 1, 1],
      ["ANY 2 (*)", 2, 2],
      [`any 3 (${one}, nobody, ${two})`, 3, 2],
      [`FIRST 2 (nobody, ${two}, ${one})`, 2, 2],
      [`2(${one}, nobody)`, 2, 1],
      [`nobody, ${two}`, 1, 1],
      ['\\"FIRST 3 (x)\\"', 1, 0],
    ] as const) {
      await sql(first, `alter system set synchronous_standby_names = '${wanted}'`);
      await sql(first, "select pg_reload_conf()");
      const seen = await console.until(({ tolerances }) => {
        const commits = tolerances[1];
        return commits?.needs === needs && (has_ >= needs ? (commits.has ?? 0) >= has_ : commits.has === has_);
      });
      expect([wanted, listEngineFindings(seen).some((code) => code.endsWith("SynchronousStandbyMissing"))]).toEqual([
        wanted,
        has_ < needs,
      ]);
    }
    await sql(first, `alter system set synchronous_standby_names = 'ANY 3 (*)'`);
    await sql(first, "select pg_reload_conf()");
    await lab.run(
      first,
      `cd / && setsid -f timeout 20 runuser -u postgres -- psql -qXc 'create table waits ()' >/dev/null 2>&1`,
    );
    const seen = await console.until(
      ({ findings }) =>
        findings.find(({ code }) => code === "postgresql/SynchronousStandbyMissing")?.facts.waiting === 1,
    );
    expect(seen.level).toBe("critical");
  });

  it("live: postgresql / drop-slot: drops an unused slot, and refuses a slot that a server is configured to use", async () => {
    const first = await waitForHealthyPrimary();
    const [standby = ""] = others(first);
    await sql(first, "select pg_create_physical_replication_slot('abandoned', true)");
    const seen = await console.until(has("postgresql/SlotInactive"));
    expect(listEngineFindings(seen)).toEqual(["watch postgresql/SlotInactive"]);
    expect(offered(seen, "drop-slot")).toEqual(["abandoned"]);
    expect(await console.plan("postgresql/drop-slot", `slot_${standby}`)).toMatchObject({ state: "refused" });
    expect(summarizeRun(await console.recover("postgresql/drop-slot", "abandoned"))).toBe("done");
    await lab.run(standby, `systemctl stop ${unit}`);
    cleanUps.push(() => lab.attempt(standby, `systemctl start ${unit}`));
    await console.until((now) => has("postgresql/ServerStopped")(now) && has("postgresql/SlotInactive")(now));
    expect(await console.plan("postgresql/drop-slot", `slot_${standby}`)).toMatchObject({
      state: "refused",
      objections: [{ code: "postgresql/slot-of-stopped", facts: { member: standby } }],
    });
  });

  // A growth rate is available after about a minute.
  it("live: postgresql / slot-fills: reports a growing inactive slot with the time until it reaches its limit or fills the disk", async () => {
    const first = await waitForHealthyPrimary();
    await sql(first, "select pg_create_physical_replication_slot('abandoned', true)");
    cleanUps.push(() => sql(first, "select pg_drop_replication_slot('abandoned')"));
    await sql(first, "create table filler (line text)");
    cleanUps.push(() => sql(first, "drop table filler"));
    const write = (): Promise<string> =>
      sql(first, "insert into filler select repeat(md5(i::text), 30) from generate_series(1, 4000) i");
    const growth = ({ consistency }: Assessment): string | undefined =>
      consistency.tables
        .find(({ name }) => name === "postgresql/table.slots")
        ?.rows.find(({ subject }) => subject === `${first} / abandoned`)?.cells[4]?.state;
    await console.until(has("postgresql/SlotInactive"));
    // A single burst between two polls does not count as a growth rate.
    await write();
    expect(listEngineFindings(await console.read())).not.toContain("degraded postgresql/SlotSoonLost");
    await console.until((seen) => growth(seen) === "known", 150_000);
    // A write counts as growth only until the one-minute-old baseline is replaced, and then again 30 seconds later, so
    // the test keeps writing.
    const writeUntil = async (wanted: (seen: Assessment) => boolean): Promise<Assessment> => {
      for (let times = 0; times < 8; times += 1) {
        await write();
        const seen = await console.read();
        if (wanted(seen)) return seen;
        await pause(10_000);
      }
      return console.until(wanted);
    };
    expect(listEngineFindings(await writeUntil(has("postgresql/SlotSoonLost")))).toContain(
      "degraded postgresql/SlotSoonLost",
    );
    await sql(first, "alter system set max_slot_wal_keep_size = -1");
    cleanUps.push(async () => {
      await sql(first, "alter system reset max_slot_wal_keep_size");
      await sql(first, "select pg_reload_conf()");
    });
    await sql(first, "select pg_reload_conf()");
    const seen = await writeUntil(has("postgresql/WalFillsDisk"));
    expect(listEngineFindings(seen).filter((one) => one.includes("Slot"))).toEqual([]);
    const { facts } = seen.findings.find(({ code }) => code === "postgresql/WalFillsDisk")!;
    const room = await lab.run(first, `df -Pk ${data}/pg_wal/. | tail -n 1`);
    expect(Number(facts.availableBytes) / 1024 / Number(room.split(/\s+/)[3])).toBeCloseTo(1, 0);
    expect(facts.untilFullMs).toBeCloseTo((Number(facts.availableBytes) / Number(facts.bytesPerSecond)) * 1000, 0);
    await sql(first, "alter system reset max_slot_wal_keep_size");
    await sql(first, "select pg_reload_conf()");
    await recordCase(
      "slot-soon-lost",
      "A slot that nobody reads, and about 4 MiB were written within half a minute.",
      async () => {
        await write();
        await pause(35_000);
      },
    );
  });

  it("live: postgresql / restart-storm: reports a server that crashes repeatedly", async () => {
    const [storm = ""] = others(await waitForHealthyPrimary());
    const configure = (lines: string): Promise<string> =>
      lab.run(
        storm,
        `d=/run/systemd/system/${unit}.service.d; mkdir -p $d; printf '${lines}' >$d/storm.conf; systemctl daemon-reload`,
      );
    await configure("[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nRestart=always\\nRestartSec=100ms\\n");
    cleanUps.push(() => configure(""));
    const end = (): Promise<string> =>
      lab.run(
        storm,
        `was=$(systemctl show -P MainPID ${unit}); systemctl kill -s KILL ${unit}
        until now=$(systemctl show -P MainPID ${unit}); [ "$now" != 0 ] && [ "$now" != "$was" ] && pg_isready -q; do sleep 0.1; done`,
      );
    await end();
    await console.until((seen) => listUnreadable(seen).length === 0);
    await end();
    expect(listEngineFindings(await console.until((seen) => listUnreadable(seen).length === 0))).toContain(
      "degraded postgresql/KeepsRestarting",
    );
    await recordCase(
      "restart-storm",
      "The server on a standby's host was killed between two looks, and soon before them.",
      end,
    );
  });

  it("live: postgresql / commit-prepared: manually commits a prepared transaction that its transaction manager decided to commit", async () => {
    const first = await waitForHealthyPrimary();
    await sql(first, "create table orders (id int)");
    await sql(first, "begin; insert into orders values (17); prepare transaction 'order''17 \\\\x'");
    const gid = "order'17 \\x";
    // The transaction manager may be about to resolve a transaction this recent.
    expect(await console.plan("postgresql/commit-prepared", gid)).toMatchObject({
      state: "refused",
      objections: [{ code: "postgresql/prepared-young" }],
    });
    await console.until((seen) => offered(seen, "commit-prepared").includes(gid), 150_000);
    const plan = await console.plan("postgresql/commit-prepared", gid);
    expect(plan.state === "planned" && plan.plan.confirmation).toEqual({
      kind: "type",
      text: `postgresql: commit-prepared ${gid}`,
    });
    expect(summarizeRun(await console.recover("postgresql/commit-prepared", gid))).toBe("done");
    expect(await sql(first, "select id from orders")).toBe("17\n");
  });

  it("live: postgresql / roll-back-prepared: manually rolls back an abandoned prepared transaction in its own database", async () => {
    const first = await waitForHealthyPrimary();
    await sql(first, "create database elsewhere");
    await lab.run(
      first,
      `cd / && runuser -u postgres -- psql -qAtX -d elsewhere -c "begin; create table half (id int); prepare transaction 'half'"`,
    );
    await console.until((seen) => offered(seen, "roll-back-prepared").includes("half"), 150_000);
    expect(summarizeRun(await console.recover("postgresql/roll-back-prepared", "half"))).toBe("done");
    expect(await sql(first, "select count(*) from pg_prepared_xacts")).toBe("0\n");
    await sql(first, "drop database elsewhere");
  });

  it("live: postgresql / roll-back-prepared: the server receives exactly the displayed statement, whatever characters the transaction ID contains", async () => {
    const first = await waitForHealthyPrimary();
    const names = ["it's; drop table kept_by_name; --", "\\' or \\\\'", "{{gid}} $1 $$ %s", "two\nlines", "预备'事务"];
    const input = (text: string): Promise<string> =>
      lab.run(first, `cd / && runuser -u postgres -- psql -qAtX -v ON_ERROR_STOP=1 <<'END'\n${text}\nEND`);
    await input("create table kept_by_name ()");
    cleanUps.push(() => sql(first, "drop table kept_by_name"));
    for (const [at, name] of names.entries())
      await input(
        `begin; create table of_name_${at} (); prepare transaction E'${name.replaceAll("\\", "\\\\").replaceAll("'", "''")}'`,
      );
    await sql(first, "alter system set log_statement = 'all'");
    cleanUps.push(async () => {
      await sql(first, "alter system reset log_statement");
      await sql(first, "select pg_reload_conf()");
    });
    await sql(first, "select pg_reload_conf()");
    await console.until((seen) => names.every((name) => offered(seen, "roll-back-prepared").includes(name)), 150_000);
    const shown: (string | undefined)[] = [];
    for (const name of names) {
      const run = await console.recover("postgresql/roll-back-prepared", name);
      expect(summarizeRun(run)).toBe("done");
      shown.push(...run.steps.map(({ step }) => step.shown));
    }
    // A line feed in a statement is logged with a tab after it.
    const log = (await lab.run(first, "cat /var/log/postgresql/postgresql-15-main.log")).replaceAll("\n\t", "\n");
    expect(shown.filter((one) => !log.includes(`statement: ${one ?? "?"}\n`))).toEqual([]);
    expect(shown).toHaveLength(names.length);
    expect(await sql(first, "select count(*) from pg_prepared_xacts")).toBe("0\n");
  });

  it("live: postgresql / rebuild-from-primary: reports a server with a corrupt page and rebuilds it from the primary", async () => {
    const first = await waitForHealthyPrimary();
    const [damaged = ""] = others(first);
    // The table is frozen and excluded from autovacuum. Otherwise a later hint bit update on the primary would send a
    // full page and overwrite the corrupt one.
    await sql(first, "create table pages with (autovacuum_enabled = off) as select generate_series(1, 1000) as n");
    await sql(first, "vacuum (freeze) pages");
    const file = (await sql(first, "select pg_relation_filepath('pages')")).trim();
    await sql(first, "checkpoint");
    const upTo = (await sql(first, "select pg_current_wal_lsn()")).trim();
    await console.until(isWell);
    await waitForReplay(damaged, upTo);
    // A standby restarts from the last primary checkpoint that it replayed, and rewrites the pages changed since then.
    await sql(damaged, "checkpoint");
    cleanUps.push(() => lab.attempt(damaged, `systemctl start ${unit}`));
    await lab.run(
      damaged,
      `systemctl stop ${unit} && cd / && runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_checksums --enable -D ${data} &&
      printf 'damaged' | dd of=${data}/${file} bs=1 seek=5000 conv=notrunc status=none && systemctl start ${unit}`,
    );
    await console.until(isWell);
    expect((await lab.attempt(damaged, `cd /; runuser -u postgres -- psql -qXc 'select * from pages'`)).code).not.toBe(
      0,
    );
    const seen = await console.until(has("postgresql/ChecksumFailures"));
    expect(listEngineFindings(seen)).toEqual(["critical postgresql/ChecksumFailures"]);
    await lab.run(damaged, `systemctl stop ${unit}`);
    await console.until(has("postgresql/ServerStopped"));
    // The disk has space for only two copies of the data directory.
    cleanUps.push(() => lab.run(damaged, "rm -rf /var/lib/postgresql/15/main.before-timeline-*"));
    expect(summarizeRun(await console.recover("postgresql/rebuild-from-primary", damaged))).toBe("done");
    expect(await sql(damaged, "select count(*) from pages")).toBe("1000\n");
    expect(await lab.run(damaged, "ls /var/lib/postgresql/15")).toContain("main.before-timeline-");
  });

  it("live: postgresql / rebuild-from-primary: a standby whose slot was lost is rebuilt with a new one, and again on the same timeline", async () => {
    const first = await waitForHealthyPrimary();
    const [standby = ""] = others(first);
    const slot = `slot_${standby}`;
    cleanUps.push(() => lab.attempt(standby, `systemctl start ${unit}`));
    cleanUps.push(() => lab.run(standby, "rm -rf /var/lib/postgresql/15/main.before-timeline-*"));
    await lab.run(standby, `systemctl stop ${unit}`);
    await overflowSlot(first, first);
    const seen = await console.until((now) => has("postgresql/ServerStopped")(now) && has("postgresql/SlotLost")(now));
    expect([offered(seen, "rejoin-as-standby"), offered(seen, "rewind-to-primary")]).toEqual([[], []]);
    expect(await console.plan("postgresql/rejoin-as-standby", standby)).toMatchObject({
      state: "refused",
      objections: [{ code: "postgresql/slot-is-lost-for", facts: { slot, member: standby, primary: first } }],
    });
    const run = await console.recover("postgresql/rebuild-from-primary", standby);
    expect(summarizeRun(run)).toBe("done");
    expect(stepsOf(run)).toEqual(["dropSlot", "createSlot", "copy", "start"]);
    await lab.run(standby, `systemctl stop ${unit}`);
    await console.until(has("postgresql/ServerStopped"));
    expect(summarizeRun(await console.recover("postgresql/rebuild-from-primary", standby))).toBe("done");
    const kept = (await lab.run(standby, "cd /var/lib/postgresql/15; ls -d main.before-timeline-*")).trim().split("\n");
    expect(kept).toEqual([expect.stringMatching(/-\d+$/), `${kept[0] ?? ""}-2`]);
  });

  it("live: postgresql / G: the logs explain which server was promoted and which started after a crash", async () => {
    const { clusterId } = await console.read();
    const { lines, sources } = await console.ask("logs:read", { clusterId, mostLines: 3000 });
    expect(sources.map(({ reason }) => reason)).toEqual([null, null, null]);
    // This server's log file has a new name each day.
    expect(sources.find(({ member }) => member === "p3")?.ask).toContain("current_logfiles");
    expect(lines.some(({ member, explanation }) => member === "p3" && explanation !== null)).toBe(true);
    const explained = new Set(lines.map(({ explanation }) => explanation?.code));
    expect([...explained]).toEqual(expect.arrayContaining(["postgresql/log.ready", "postgresql/log.interrupted"]));
  });

  it("live: postgresql / disk-full: reports a standby's full disk, and does not report the primary as down", async () => {
    const first = await waitForHealthyPrimary();
    const [full = ""] = others(first);
    await lab.faults.fillDisk(full);
    cleanUps.push(async () => {
      await lab.faults.freeDisk(full);
      await lab.attempt(full, `systemctl start ${unit}`);
      await console.change(full, {});
    });
    await console.change(full, {});
    const seen = await console.until((now) => has("linux/DiskFull")(now) && primary(now) === first, 90_000);
    expect(listEngineFindings(seen)).not.toContain("critical postgresql/NoPrimary");
    expect(seen.level).toBe("critical");
  });
});
