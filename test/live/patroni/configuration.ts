import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { patroni } from "../../../main/engines/postgresql/patroni";
import { shouldRecordCase, openRecorder } from "../../../tools/record/recorder";
import { createCertificateAuthority } from "../../../tools/lab/certificates";
import { openLabConsole, summarizeRun } from "../../../tools/lab/console";
import {
  all,
  lab,
  console,
  cleanUps,
  listEngineFindings,
  others,
  has,
  getFindingParams,
  waitForHealthyLeader,
  hasOnly,
  patch,
  sql,
  recordCase,
} from "./cluster";

/** The password that the lab's Patroni sets for the postgres account. */
const superuserPassword = "postgres";
const getMetric = (seen: Assessment, member: string, name: string): unknown => {
  const figure = seen.members
    .find((one) => one.member === member)
    ?.figures.find((one) => one.name === `patroni/figure.${name}`)?.figure;
  return figure?.state === "known" ? figure.value : null;
};

export function defineConfigurationScenarios(): void {
  it(
    "live: patroni / settings: reports unsafe timeouts, a scheduled switchover and a missing synchronous replica",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      cleanUps.push(() => patch(first, { retry_timeout: 3, synchronous_mode: null, synchronous_mode_strict: null }));
      await patch(first, { retry_timeout: 10 });
      await lab.run(
        first,
        `curl -sf -X POST -d "{\\"leader\\": \\"${first}\\", \\"scheduled_at\\": \\"$(date -u -d '+1 hour' +%Y-%m-%dT%H:%M:%S+00:00)\\"}" 127.0.0.1:8008/switchover`,
      );
      cleanUps.push(() => lab.attempt(first, "curl -s -X DELETE 127.0.0.1:8008/switchover"));
      await console.until(hasOnly("watch patroni/SwitchoverScheduled", "watch patroni/TimesUnsafe"));
      await recordCase(
        "settings-odd",
        "retry_timeout was raised to 10 s with a ttl of 20 s, and a switchover was scheduled.",
      );
      for (const one of others(first)) {
        await lab.run(one, "printf 'tags: {nosync: true}\n' >> /etc/patroni/config.yml; systemctl reload patroni");
        cleanUps.push(() => lab.run(one, "sed -i '/^tags:/d' /etc/patroni/config.yml; systemctl reload patroni"));
      }
      await patch(first, { synchronous_mode: true, synchronous_mode_strict: true });
      const seen = await console.until(has("SynchronousMissing"));
      expect(seen.level).toBe("critical");
      await recordCase("synchronous-missing", "Strict synchronous mode with both replicas tagged nosync.");
    },
  );

  it(
    "live: patroni / H: shows the buffer hit ratio, connections with their limit, and sessions waiting for locks",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      const asked = openLabConsole(lab.sshConfigPath, superuserPassword);
      cleanUps.push(() => asked.close());
      await asked.keep(console.cluster(), "with a password");
      const lock = "begin; lock table held; select pg_sleep(300)";
      await sql(first, "create table held (id int)");
      await lab.run(
        first,
        `for i in 1 2; do systemd-run -qG --unit=holds-$i --uid=postgres psql -qc '${lock}'; done; systemd-run -qG --unit=sleeps --uid=postgres sh -c 'for i in $(seq 80); do psql -qc "select pg_sleep(300)" & done; wait'`,
      );
      // A sleeping session does not notice that its client has disconnected.
      cleanUps.push(() =>
        sql(
          first,
          "select pg_terminate_backend(pid) from pg_stat_activity where query like '%pg_sleep%' and pid <> pg_backend_pid(); drop table held",
        ),
      );
      // A server's counters update at most once a second, and a ratio can be computed only after they have changed.
      const hit = new Set<string>();
      const shown = await asked.until((seen) => {
        for (const one of all) if (getMetric(seen, one, "hitRatio") !== null) hit.add(one);
        return (
          hit.size === all.length && has("ConnectionsNearLimit")(seen) && getMetric(seen, first, "lockWaits") === 1
        );
      }, 120_000);
      await recordCase(
        "connections-near-limit",
        "Eighty clients sleep on the leader, and one waits for another's lock.",
        {
          databasePassword: superuserPassword,
        },
      );
      expect(getFindingParams(shown, "ConnectionsNearLimit")).toMatchObject({ member: first, maxConnections: 100 });
      expect(all.map((one) => getMetric(shown, one, "connectionLimit"))).toEqual([100, 100, 100]);
      expect(shown.balances[0]?.shares.every(({ amount }) => amount.state === "known")).toBe(true);
    },
  );

  it("live: patroni / secured: discovers, reads and restarts members with TLS and a password, and reports failing WAL archiving", async () => {
    const first = await waitForHealthyLeader();
    // This clean-up runs last. Otherwise the next test would find a pending restart.
    cleanUps.push(async () => {
      await patch(first, { postgresql: { parameters: { archive_mode: null, archive_command: null } } });
      for (const host of all)
        await lab.attempt(host, `curl -s -m 60 -d '{"restart_pending": true}' 127.0.0.1:8008/restart`);
    });
    const issue = createCertificateAuthority(mkdtempSync(join(tmpdir(), "evenkeel-authority-")));
    const { cert, key } = issue("patroni");
    const more =
      "certfile: /etc/patroni/r.crt, keyfile: /etc/patroni/r.key, authentication: {username: ops, password: postgres}";
    const write = (from: string, to: string): string =>
      `cat > /etc/patroni/${to} <<END\n${readFileSync(from, "utf8")}END\n`;
    const reload = "chown -R postgres: /etc/patroni && systemctl reload patroni";
    for (const host of all) {
      cleanUps.push(() => lab.run(host, `mv /etc/patroni/open.yml /etc/patroni/config.yml; ${reload}`));
      await lab.run(
        host,
        `${write(cert, "r.crt")}${write(key, "r.key")}cp /etc/patroni/config.yml /etc/patroni/open.yml
sed -i "s|^restapi: {|&${more}, |" /etc/patroni/config.yml; ${reload}`,
      );
    }
    const secured = openLabConsole(lab.sshConfigPath, superuserPassword);
    cleanUps.push(() => secured.close());
    const secret = `curl -skf --retry 20 --retry-delay 1 --retry-all-errors -u ops:postgres https://127.0.0.1:8008`;
    const archive = (mode: string | null, command: string | null): Promise<string> =>
      lab.run(
        first,
        `${secret}/config -X PATCH -d '${JSON.stringify({ postgresql: { parameters: { archive_mode: mode, archive_command: command } } })}'`,
      );
    await archive("on", "false");
    const { clusters } = await secured.discover("t2");
    const cluster = clusters.find(({ engine }) => engine === "patroni");
    expect(cluster?.members.map(({ member, settings }) => [member, settings.tls, settings.restUser])).toEqual(
      all.map((member) => [member, true, "ops"]),
    );
    await secured.keep(cluster!, "secured");
    await secured.until(has("PendingRestart"));
    expect(summarizeRun(await secured.recover("patroni/restart-server", first))).toBe("done");
    await sql(first, "select pg_switch_wal()");
    await secured.until(has("ArchivingFails"));
    // If PostgreSQL rejects Evenkeel's login, the archiving failure is read from the archiver process.
    await secured.change(first, { user: "nobody" });
    expect(getFindingParams(await secured.until(has("ArchivingFails")), "ArchivingFails")).toMatchObject({
      member: first,
    });
    await archive(null, null);
    for (const host of [...others(first), first])
      expect(summarizeRun(await secured.recover("patroni/restart-server", host))).toBe("done");
  });

  it(
    "live: patroni / login-sees-own-sessions: metrics about sessions that the login may not see are marked as missing, with the reason",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      await sql(first, "create role onlooker login password 'onlooker'");
      cleanUps.push(() => sql(first, "drop role onlooker"));
      const asked = openLabConsole(lab.sshConfigPath, "onlooker");
      cleanUps.push(() => asked.close());
      const { nodes, members, ...rest } = console.cluster();
      const cluster = {
        ...rest,
        nodes,
        members: members.map((one) => ({ ...one, settings: { ...one.settings, user: "onlooker" } })),
      };
      await asked.keep(cluster, "with few rights");
      // A replica accepts the role only after it has replayed the role's creation.
      const seen = await asked.until(
        (now) => all.every((one) => getMetric(now, one, "connectionLimit") === 100),
        90_000,
      );
      await recordCase("login-sees-own-sessions", "A role without pg_read_all_stats asks all servers.", {
        cluster,
        databasePassword: "onlooker",
      });
      expect(listEngineFindings(seen)).toEqual(all.map(() => "unknown patroni/MemberPartlyRead"));
      expect(
        seen.findings.filter(({ code }) => code === "patroni/MemberPartlyRead").map(({ reason }) => reason?.code),
      ).toEqual(all.map(() => "patroni/sessions-not-seen"));
      expect(seen.balances[0]?.shares.every(({ amount }) => amount.state === "missing")).toBe(true);
    },
  );

  it("live: patroni / one-node-silent: a frozen host is not reported as down", { tags: ["recording"] }, async () => {
    const [replica = ""] = others(await waitForHealthyLeader());
    lab.faults.freeze(replica);
    cleanUps.push(() => Promise.resolve(lab.faults.thaw(replica)));
    const seen = await console.until(has("MemberNotRead"), 60_000);
    expect(listEngineFindings(seen)).toContain("unknown patroni/MemberNotRead");
    expect(listEngineFindings(seen).filter((one) => /Stopped|Hung/.test(one))).toEqual([]);
    await recordCase("one-node-silent", "A replica's host was frozen.");
  });

  it(
    "live: patroni / refused: a member configured with a closed port is unreadable, and the real member is reported as unmonitored",
    { tags: ["recording"] },
    async () => {
      await waitForHealthyLeader();
      await console.change("t3", { port: 8009 });
      cleanUps.push(() => console.change("t3", { port: 8008 }));
      const seen = await console.until(has("MemberNotRead"));
      expect(listEngineFindings(seen)).toContain("unknown patroni/MemberNotRead");
      await recordCase("refused", "t3 is queried at a closed port.");
      if (!shouldRecordCase("patroni", "member-unknown-here")) return;
      const { nodes, members } = console.cluster();
      await openRecorder(lab.sshConfigPath).record(
        patroni,
        { nodes, members: members.slice(0, 2) },
        "member-unknown-here",
        {
          what: "Only two of the three members are monitored.",
          version: "Patroni 3.0.2, PostgreSQL 15",
          origin: "three Debian 12 hosts of the lab",
        },
      );
    },
  );

  it(
    "live: patroni / garbled: a member configured with another service's port is reported as unreadable, not down",
    { tags: ["recording"] },
    async () => {
      await waitForHealthyLeader();
      await console.change("t3", { port: 22 });
      cleanUps.push(() => console.change("t3", { port: 8008 }));
      const seen = await console.until(has("MemberNotRead"));
      expect(listEngineFindings(seen)).toContain("unknown patroni/MemberNotRead");
      await recordCase("garbled", "t3 is asked at the port of its SSH server.");
    },
  );
}
