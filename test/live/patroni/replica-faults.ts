import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { summarizeRun, summarizeFindings } from "../../../tools/lab/console";
import {
  lab,
  console,
  cleanUps,
  isHealthy,
  listEngineFindings,
  leader,
  others,
  has,
  getFindingParams,
  waitForHealthyLeader,
  hasOnly,
  sql,
  recordCase,
  warned,
  targetsOf,
  takesWrites,
} from "./cluster";

/**
 * Writes 40 MiB of WAL, or stops early when a server cannot store more: a replica stops streaming or the leader goes
 * down. Each record is 256 KiB, because a partly received last record is not replayed, and a large one would cause a
 * finding of its own.
 */
const fillLog = (host: string): Promise<unknown> =>
  lab.attempt(
    host,
    `cd /; for i in $(seq 5); do
left=$(timeout 5 runuser -u postgres -- psql -qAtXc "select pg_logical_emit_message(false, 'x', repeat(md5(i::text), 8192)) from generate_series(1, 32) i; select count(*) from pg_stat_replication where state = 'streaming'" | tail -1)
[ "$left" = 2 ] || { sleep 0.5; break; }; done`,
  );
const writesPast =
  "cd / && runuser -u postgres -- psql -qAtX -c 'select pg_switch_wal()' -c \"select pg_logical_emit_message(false, 'past', 'it')\"";
/** Returns the leader once its server accepts writes, which can be later than Patroni reports it as the leader. */
const waitForWritableLeader = async (): Promise<string> => {
  let first = "";
  await console.until(async (seen) => {
    first = leader(seen);
    return first !== "" && (await lab.attempt(first, takesWrites)).code === 0;
  }, 60_000);
  return first;
};
async function reinitializeReplica(first: string): Promise<void> {
  const seen = await console.read();
  for (const { facts } of seen.findings.filter(({ code }) => code === "patroni/NotStreaming"))
    await lab.run(first, `patronictl -c /etc/patroni/config.yml reinit lab ${facts.member} --force`);
  await console.until(isHealthy, 90_000);
}
async function fillDisk(host: string): Promise<void> {
  await lab.faults.fillDisk(host, "/var/lib/postgresql");
  cleanUps.push(async () => {
    await lab.faults.freeDisk(host, "/var/lib/postgresql");
    const first = await waitForWritableLeader();
    // Replicas may hold the start of a WAL file that the leader has lost. They wait indefinitely until the leader
    // writes past that point.
    await lab.run(first, writesPast);
    await console.until(isHealthy, 20_000).catch(() => reinitializeReplica(first));
  });
  // Disks are read on the first poll and then only at intervals, so saving the member again forces a fresh reading.
  await console.change(host, {});
}
const isFull = (seen: Assessment): boolean => summarizeFindings(seen).includes("critical linux/DiskFull");

/**
 * Polls until the condition is met, while the leader writes WAL and the disk is refilled. Refilling is needed because
 * a server frees space when it restarts or removes old WAL files.
 */
async function pollWhileDiskFull(
  { first, full }: { readonly first: string; readonly full: string | null },
  wanted: (seen: Assessment) => boolean,
): Promise<Assessment> {
  const over = new AbortController();
  const filling = (async () => {
    while (!over.signal.aborted) {
      await fillLog(first);
      if (full !== null) await lab.faults.keepDiskFull(full, "/var/lib/postgresql");
    }
  })();
  try {
    return await console.until(wanted, 90_000);
  } finally {
    over.abort();
    await filling;
  }
}

const writeSome = (host: string): Promise<string> =>
  sql(
    host,
    "create table filler as select repeat(md5(i::text), 20) as t from generate_series(1, 20000) i; drop table filler",
  );
/** Returns the bytes between the position that a replica reports and the leader position in the store. */
const bytesBetween = (reported: string, stored: string): number => {
  const { xlog } = JSON.parse(reported) as {
    readonly xlog: Readonly<Record<"received_location" | "replayed_location", number>>;
  };
  const { optime } = JSON.parse(stored) as { readonly optime: number };
  return optime - Math.max(xlog.received_location, xlog.replayed_location);
};

export function defineReplicaFaultsScenarios(): void {
  it(
    "live: patroni / disk-full: a full disk stops the leader's server while Patroni keeps the leader key, so no member accepts writes",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      await fillDisk(first);
      const seen = await pollWhileDiskFull(
        // Without space for its lock file, the server would fail to start immediately, and Patroni would release the
        // leader key.
        { first, full: null },
        (now) => isFull(now) && listEngineFindings(now).join() === "critical patroni/NoLeader",
      );
      expect(getFindingParams(seen, "NoLeader")).toMatchObject({ named: first });
      await recordCase("disk-full", "The data disk of the leader's server is full: it ends whenever it is started.");
    },
  );

  it(
    "live: patroni / disk-full: a replica with a full disk stops streaming, and the leader is unaffected",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      const [replica = ""] = others(first);
      await fillDisk(replica);
      const isNamed = (now: Assessment): boolean =>
        summarizeFindings(now).some((one) => one.endsWith(" linux/DiskFull"));
      const seen = await pollWhileDiskFull(
        { first, full: replica },
        // The replica's server exits when it cannot write, and may lack the space to restart.
        (now) => isNamed(now) && (has("NotStreaming")(now) || has("ServerNotRunning")(now)) && leader(now) === first,
      );
      expect(listEngineFindings(seen).filter((one) => one.startsWith("critical"))).toEqual([]);
      await recordCase("replica-disk-full", "The data disk of one replica is full.");
    },
  );

  it("live: patroni / reinitialize: discards a replica's data and copies it from the leader", async () => {
    const [replica = ""] = others(await waitForHealthyLeader());
    await lab.run(replica, "touch /var/lib/postgresql/15/patroni/of-the-old-data");
    expect(summarizeRun(await console.recover("patroni/reinitialize", replica))).toBe("done");
    expect(await lab.run(replica, "ls /var/lib/postgresql/15/patroni")).not.toContain("of-the-old-data");
  });

  it(
    "live: patroni / lag: a replica that exceeds Patroni's lag limit is not a candidate for Evenkeel or Patroni",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      const [replica = "", other = ""] = others(first);
      const signal = (name: string): Promise<string> =>
        lab.run(replica, `for p in $(pgrep -f 'wal[r]eceiver'); do kill -${name} $p; done`);
      // After this timeout the leader would drop the connection, and the replica would count as not streaming.
      const senderTimeout = async (setting: string): Promise<void> => {
        await sql(first, `alter system ${setting}`);
        await sql(first, "select pg_reload_conf()");
      };
      await senderTimeout("set wal_sender_timeout = '5min'");
      cleanUps.push(() => senderTimeout("reset wal_sender_timeout"));
      await signal("STOP");
      cleanUps.push(() => signal("CONT"));
      await writeSome(first);
      // A poll may catch the other replica while it is still replaying the new writes.
      await console.until(hasOnly("degraded patroni/StandbySilent", "watch patroni/ReplicaLagging"));
      await recordCase("replica-lagging", "The WAL receiver of one replica hangs and some 14 MiB were written.");
      expect(JSON.stringify(await console.plan("patroni/switchover", replica))).toContain("patroni/too-far-behind");
      expect(await warned("patroni/switchover", other)).toContain("patroni/warning.stop-waits");
      // Patroni measures lag against the leader position last saved in the store. Until that position is updated, Patroni
      // would allow a switchover to this replica.
      const stored = (): Promise<string> =>
        lab.run(first, "ETCDCTL_API=3 etcdctl get --print-value-only /service/lab/status");
      const reportedValue = await lab.run(replica, "curl -s 127.0.0.1:8008/patroni");
      await expect
        .poll(async () => bytesBetween(reportedValue, await stored()), { timeout: 60_000 })
        .toBeGreaterThan(1_048_576);
      const asked = JSON.stringify({ leader: first, candidate: replica });
      const reported = await lab.run(first, `curl -s -X POST -d '${asked}' 127.0.0.1:8008/switchover`);
      expect([reported, leader(await console.read())]).toEqual([expect.stringContaining("failed"), first]);
    },
  );

  it(
    "live: patroni / replay-behind: reports a replica that receives WAL but does not replay it, and keeps it as a candidate, like Patroni",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      const [replica = ""] = others(first);
      // Pausing replay would not work, because Patroni resumes replay automatically on PostgreSQL 14 and later.
      const signal = (name: string): Promise<string> =>
        lab.run(replica, `for p in $(pgrep -f 'startup reco[v]ering'); do kill -${name} $p; done`);
      await signal("STOP");
      cleanUps.push(() => signal("CONT"));
      await writeSome(first);
      const seen = await console.until(hasOnly("watch patroni/ReplayBehind"));
      await recordCase("replay-behind", "The startup process of one replica hangs and some 14 MiB were written.");
      expect(targetsOf(seen, "patroni/switchover")).toContain(replica);
    },
  );

  it(
    "live: patroni / restart-storm: reports a Patroni that crashes repeatedly, while its server keeps running",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      const end = async (): Promise<void> => {
        await lab.run(
          first,
          `was=$(systemctl show -P MainPID patroni); systemctl reset-failed patroni; kill -KILL $was
until now=$(systemctl show -P MainPID patroni); [ "$now" != 0 ] && [ "$now" != "$was" ] && curl -sf -m 2 127.0.0.1:8008/primary >/dev/null; do sleep 0.2; done`,
        );
      };
      await end();
      await console.read();
      // Kills Patroni again before each poll. If Patroni restarts slowly, other findings may also appear.
      const waitForPolls = async (): Promise<Assessment> => {
        await end();
        return console.read();
      };
      let seen = await waitForPolls();
      for (let more = 4; more > 0 && !hasOnly("degraded patroni/KeepsRestarting")(seen); more -= 1)
        seen = await waitForPolls();
      expect(listEngineFindings(seen)).toEqual(["degraded patroni/KeepsRestarting"]);
      expect(leader(seen)).toBe(first);
      await recordCase(
        "restart-storm",
        "The leader's Patroni was killed between two polls, and also shortly before the first.",
        {
          betweenLooks: end,
        },
      );
    },
  );

  it(
    "live: patroni / no-candidate: replicas that are tagged nofailover cannot take over",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      for (const one of others(first)) {
        await lab.run(one, "printf 'tags: {nofailover: true}\\n' >> /etc/patroni/config.yml; systemctl reload patroni");
        cleanUps.push(() => lab.run(one, "sed -i '/^tags:/d' /etc/patroni/config.yml; systemctl reload patroni"));
      }
      await console.until(hasOnly("degraded patroni/NoCandidate"));
      await recordCase("no-candidate", "Both replicas were tagged nofailover.");
    },
  );
}
