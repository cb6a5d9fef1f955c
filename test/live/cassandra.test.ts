import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { listSuggestedActions } from "../../contract/logic/acts";
import type { Assessment } from "../../contract/model/assessment";
import { cassandra } from "../../main/engine/cassandra";
import { offered } from "../support/altered";
import type { CertificateFiles } from "../../tools/lab/certificates";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { backWithinMs, configuration, figureIn, has, isWell, LiveRing, own, rowsIn } from "./cassandra-ring";
import { openConsole, outcome, type Console } from "../../tools/lab/console";
import { recordCaseOf } from "./record-case";

/** `EVENKEEL_CASSANDRA=4.1` has all of it done to that version. */
const [recipe, version, prefix] =
  process.env.EVENKEEL_CASSANDRA === "4.1" ? ["cassandra-4", "4.1.10", "cf"] : ["cassandra", "5.0.9", "cs"];
const why = checkLabRequirements(recipe);
const all = [`${prefix}1`, `${prefix}2`, `${prefix}3`] as const;
const [first, second, third] = all;

describe.skipIf(why !== null)(`Cassandra ${version} on the lab ${why ?? ""}`, { timeout: 900_000 }, () => {
  let lab: Lab;
  let console: Console;
  let ring: LiveRing;
  let client: CertificateFiles;

  beforeAll(async () => {
    lab = await startLab(recipe);
    console = openConsole(lab.sshConfigPath, "cassandra");
    ring = new LiveRing(lab, console, first);
  }, 900_000);
  afterAll(async () => {
    await console.close();
    await lab.stop();
  });

  const recordCase = recordCaseOf(cassandra, version, () => ({ lab, console }));
  const secondDead = (): Promise<void> => ring.kill(second);
  const thirdDead = (): Promise<void> => ring.kill(third);
  const firstSecured = async (): Promise<unknown> => (client = await ring.secure(first));
  async function secondHung(): Promise<void> {
    ring.mend.push(() => lab.faults.revive(second, "cassandra"));
    // It may have been ended already.
    ring.mend.push(() => lab.attempt(second, "systemctl kill -s CONT cassandra"));
    await lab.faults.hang(second, "cassandra");
    await ring.untilSaid("degraded cassandra/NodeHung");
  }
  async function thirdCutOff(): Promise<void> {
    ring.mend.push(() => lab.faults.healPartitions());
    await lab.faults.partition([third], [first, second]);
    // Each node notices in its own time; until all have, the sides are those of the moment.
    await console.until(
      (seen) => toldOf(seen, "down").join(" | ") === `${third} | ${third} | ${first}, ${second}`,
      backWithinMs,
    );
  }
  async function repairOverdue(): Promise<void> {
    ring.mend.push(() => ring.changeSchema("DROP KEYSPACE IF EXISTS stock"));
    await ring.changeSchema(
      "CREATE KEYSPACE stock WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
      "CREATE TABLE stock.parts (id int PRIMARY KEY) WITH gc_grace_seconds = 1",
    );
    await pause(1_000);
  }
  const toldOf = ({ consistency }: Assessment, what: string): readonly string[] =>
    (consistency.witnesses.find(({ claim }) => claim === `cassandra/claim.${what}`)?.witnesses ?? []).map(({ says }) =>
      says.state === "known" ? String(says.value) : says.state,
    );
  /** For what nodetool tells, which takes a node for dead in its own time. */
  const patiently = { timeout: 120_000, interval: 2_000 };
  const thirdDown = { [first]: "UN", [second]: "UN", [third]: "DN" };

  it("live: cassandra / A: finds all nodes, their unit and nodetool from one host", async () => {
    await ring.change(
      "CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
      "CREATE TABLE IF NOT EXISTS shop.orders (id int PRIMARY KEY, what text)",
    );
    const found = await console.discover(second);
    expect(found.problems).toEqual([]);
    const [cluster] = found.clusters;
    expect(cluster?.members.map(({ member }) => member)).toEqual(all);
    expect(cluster?.members[0]?.settings).toMatchObject({
      port: 9042,
      address: `${lab.host(first).address}:7000`,
      control: "systemd:cassandra.service",
      nodetool: `/opt/cassandra-${version}/bin/nodetool`,
      dataDirectory: "/var/lib/cassandra/data",
    });
    await console.keep(cluster!, "cassandra");
  });

  it("live: cassandra / B: a healthy ring has nothing to say", async () => {
    const seen = await ring.untilWell();
    expect([own(seen), seen.unknowns]).toEqual([[], 0]);
    await recordCase("healthy", "Nothing; looked at twice.");
  });

  it("live: cassandra / C: tells what each node has to keep as nodetool does", async () => {
    const { balances } = await ring.untilWell();
    const ownership = balances.find(({ measure }) => measure === "cassandra/balance.ownership");
    const told = await lab.run(first, "nodetool status shop");
    const owned = [...told.matchAll(/^UN .* ([\d.]+)%/gm)].map((found) => Number(found[1]) / 100);
    expect(owned).toHaveLength(3);
    expect(ownership?.shares.map(({ amount }) => (amount.state === "known" ? amount.value : null))).toEqual(
      owned.map((share) => expect.closeTo(share, 2) as number),
    );
  });

  it("live: cassandra / D: every node tells the same schema, ring and nobody down", async () => {
    const { consistency } = await ring.untilWell();
    expect(consistency.witnesses.map(({ verdict: said }) => said)).toEqual(["holds", "holds", "holds"]);
    expect(consistency.maps[0]?.owners.map(({ owner }) => owner).sort()).toEqual(all);
  });

  it("live: cassandra / E: of three copies one host or rack may fail at QUORUM, two at ONE, none at ALL", async () => {
    const { tolerances } = await ring.untilWell();
    expect(tolerances.map(({ object, has: copies, tolerates }) => [object.facts["level"], copies, tolerates])).toEqual([
      ["ONE", 3, 2],
      ["QUORUM", 3, 1],
      ["ALL", 3, 0],
      ["ONE", 3, 2],
      ["QUORUM", 3, 1],
      ["ALL", 3, 0],
    ]);
  });

  it("live: cassandra / H: shows requests, compactions, hints, load and the heap", async () => {
    const names = ["requests", "compactionsWaiting", "compactionsPending", "hintFiles", "load", "heap"];
    const seen = await console.until((now) => names.every((name) => figureIn(now, first, name) !== null));
    expect(figureIn(seen, first, "heap")).toBeGreaterThan(0.05);
    expect(figureIn(seen, first, "heap")).toBeLessThan(1);
  });

  it("live: cassandra / compactions: one that runs, and how many are pending, are told as by nodetool compactionstats", async () => {
    await ring.under();
    ring.mend.push(() => ring.changeSchema("DROP TABLE IF EXISTS shop.scans"));
    await ring.changeSchema(
      "CREATE TABLE shop.scans (id int PRIMARY KEY, what text) WITH compression = {'enabled': false} AND compaction = {'class': 'SizeTieredCompactionStrategy', 'enabled': false}",
    );
    // Three minutes of work at the lab's throughput; it ends with the table.
    const what = "x".repeat(1 << 16);
    await ring.change(
      ...Array.from({ length: 180 }, (_, id) => `INSERT INTO shop.scans (id, what) VALUES (${id}, '${what}')`),
    );
    await lab.run(first, "nodetool flush shop && systemd-run --quiet --collect nodetool compact shop scans");
    const running = (seen: Assessment): readonly unknown[] | undefined =>
      rowsIn(seen, "compactions").find(([node, table]) => node === first && table === "shop.scans");
    const before = running(await console.until((now) => running(now) !== undefined));
    const told = await lab.run(first, "nodetool compactionstats");
    await ring.readAnew();
    const seen = await console.until((now) => running(now) !== undefined && figureIn(now, first, "heap") !== null);
    const [, done, total] = /shop\s+scans\s+(\d+)\s+(\d+)/.exec(told) ?? [];
    expect(before?.[3], told).toBeLessThanOrEqual(Number(done) / Number(total));
    expect(running(seen)?.[3]).toBeGreaterThanOrEqual(Number(done) / Number(total));
    expect(figureIn(seen, first, "compactionsPending")).toBe(Number(/pending tasks:?\s+(\d+)/.exec(told)?.[1]));
  });

  it("live: cassandra / copies: a keyspace with one copy, and one with more copies than nodes, are named", async () => {
    await ring.under();
    await ring.changeSchema(
      "CREATE KEYSPACE thin WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
      "CREATE KEYSPACE wide WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 5}",
    );
    ring.mend.push(() => ring.changeSchema("DROP KEYSPACE thin", "DROP KEYSPACE wide"));
    await ring.untilSaid("watch cassandra/OneCopy", "watch cassandra/TooFewNodes");
    await recordCase("copies", "One keyspace has one copy, another wants five on three nodes.", () => pause(2_000));
  });

  it("live: cassandra / repair-interrupted: a repair that was stopped goes on with the subranges that are left", async () => {
    await ring.under(repairOverdue);
    const runId = await console.begin("cassandra/repair-keyspace", "stock");
    await expect.poll(async () => (await console.run(runId)).steps[0]?.state, { timeout: 60_000 }).toBe("sent");
    // The step under way is brought to its end.
    await console.ask("recovery:stop", { runId });
    const stopped = await console.ended(runId);
    expect(outcome(stopped)).toMatchObject({
      state: "stopped",
      steps: [{ state: "kept" }, { state: "skipped" }, { state: "skipped" }],
    });
    expect(await console.plan("cassandra/repair-keyspace", "stock")).toMatchObject({
      plan: { steps: [{ node: second }, { node: third }] },
    });
    await recordCase("repair-interrupted", "The repair of a keyspace was stopped after two of its six subranges.", () =>
      pause(2_000),
    );
    ring.leaves(repairOverdue);
  });

  it("live: cassandra / repair-keyspace: a table that was not repaired in time is named, and repaired by the button, subrange by subrange", async () => {
    await ring.under(repairOverdue);
    await ring.readAnew();
    const seen = await ring.untilSaid("degraded cassandra/RepairOverdue");
    await recordCase("repair-overdue", "A table whose deletions are remembered for a second was never repaired.", () =>
      pause(2_000),
    );
    const overdue = seen.findings.find(({ code }) => code === "cassandra/RepairOverdue");
    expect(listSuggestedActions(overdue!, seen.findings, seen.recoveries)).toMatchObject([{ target: "stock", objections: [] }]);
    expect(outcome(await console.recover("cassandra/repair-keyspace", "stock"))).toBe("done");
    await ring.readAnew();
    await console.until((now) =>
      rowsIn(now, "repairs").some(([table, since]) => table === "stock.parts" && since !== null),
    );
  });

  it("live: cassandra / gossip-stopped: a node that takes clients and has left the gossip is no live copy, as nodetool status tells", async () => {
    await ring.under();
    ring.mend.push(() => lab.run(third, "nodetool enablegossip"));
    await lab.run(third, "nodetool disablegossip");
    const seen = await ring.untilSaid("degraded cassandra/GossipStopped");
    expect(seen.tolerances[1]).toMatchObject({ has: 2, tolerates: 0 });
    expect(offered(seen)).toEqual([`cassandra/restart-node ${third}`]);
    await expect.poll(() => ring.statusToldBy(first), patiently).toEqual(thirdDown);
    await recordCase("gossip-stopped", "nodetool disablegossip was run on one node.", () => pause(2_000));
  });

  it("live: cassandra / restart-storm: a node that ends again and again is named", async () => {
    await ring.under(thirdDead);
    await lab.faults.revive(third, "cassandra");
    await console.until(async (seen) => {
      if (has("cassandra/KeepsRestarting")(seen)) return true;
      await lab.faults.crash(third, "cassandra", 0.1);
      await lab.run(third, "sleep 0.3; until systemctl -q is-active cassandra; do sleep 0.1; done");
      return false;
    });
    await thirdDead();
    ring.leaves(thirdDead);
  });

  it("live: cassandra / node-killed: a dead node is named though gossip goes on calling it normal", async () => {
    await ring.under(thirdDead);
    const seen = await ring.untilSaid("degraded cassandra/NodeStopped");
    const quorum = seen.tolerances.find(({ object }) => object.facts["level"] === "QUORUM");
    expect(quorum).toMatchObject({ has: 2, tolerates: 0 });
    await recordCase("node-killed", "One of three nodes was killed and kept dead.", () => pause(2_000));
    // One more away would leave one copy of three.
    expect(await console.plan("cassandra/restart-node", first)).toMatchObject({ state: "refused" });
    expect(await console.plan("cassandra/repair-keyspace", "shop")).toMatchObject({ state: "refused" });
    expect(await console.plan("cassandra/rolling-restart", "ONE")).toMatchObject({ state: "refused" });
    ring.leaves(thirdDead);
  });

  it("live: cassandra / hints: what a dead node missed is kept for it, and handed over when its button has started it", async () => {
    await ring.under(thirdDead);
    await ring.change(
      ...Array.from({ length: 20 }, (_, id) => `INSERT INTO shop.orders (id, what) VALUES (${id}, 'tea')`),
    );
    await console.until((now) => rowsIn(now, "hints").some(([by, whom]) => by === first && whom === third));
    await expect.poll(() => ring.statusToldBy(first), patiently).toEqual(thirdDown);
    expect(outcome(await console.recover("cassandra/restart-node", third))).toBe("done");
    await console.until((now) => isWell(now) && rowsIn(now, "hints").length === 0, backWithinMs);
    expect(await lab.run(first, "cat /var/log/cassandra/system.log")).toMatch(/Finished hinted handoff of file/);
  });

  it("live: cassandra / H: shows how much of the time between two readings went to GC pauses", async () => {
    const seen = await console.until((now) => figureIn(now, first, "paused") !== null);
    expect(figureIn(seen, first, "paused")).toBeLessThan(1);
  });

  it("live: cassandra / G: the logs of all nodes explain who was taken for dead", async () => {
    expect(await console.explained()).toContain("cassandra/log.node-down");
  });

  it("live: cassandra / node-hung: a node that answers nobody is hung, and is neither removed nor replaced", async () => {
    await ring.under(secondHung);
    const seen = await ring.untilSaid("degraded cassandra/NodeHung");
    expect(offered(seen)).toEqual([`cassandra/restart-node ${second}`, `cassandra/end-hung-node ${second}`]);
    await console.until((now) => toldOf(now, "down").join() === `${second},missing,${second}`, backWithinMs);
    await expect.poll(() => ring.statusToldBy(first), patiently).toMatchObject({ [second]: "DN" });
    await recordCase("node-hung", "One of three nodes was stopped by SIGSTOP.", () => pause(2_000));
    ring.leaves(secondHung);
  });

  it("live: cassandra / end-hung-node: a hung node is ended, and stays down though its unit would start it again", async () => {
    await ring.under(secondHung);
    const folder = "/run/systemd/system/cassandra.service.d";
    ring.mend.push(() => lab.run(second, `rm ${folder}/always.conf; systemctl daemon-reload`));
    await lab.run(
      second,
      `mkdir -p ${folder}; printf '[Service]\\nRestart=always\\n' >${folder}/always.conf; systemctl daemon-reload`,
    );
    expect(outcome(await console.recover("cassandra/end-hung-node", second))).toBe("done");
    await ring.untilSaid("degraded cassandra/NodeStopped");
    expect(await lab.run(second, "systemctl show -P ActiveState cassandra")).toMatch(/^(?:inactive|failed)$/m);
    ring.leaves(secondDead);
  });

  it("live: cassandra / rows-refused: with two of three nodes dead the refused rows are told, and only starting them is offered", async () => {
    await ring.under(secondDead, thirdDead);
    const seen = await ring.untilSaid("critical cassandra/RowsRefused");
    expect(seen.findings.find(({ code }) => code === "cassandra/RowsRefused")?.facts).toMatchObject({
      keyspace: "shop",
      share: expect.closeTo(1, 5) as number,
      down: `${second}, ${third}`,
    });
    await recordCase("rows-refused", "Two of three nodes were killed.", () => pause(2_000));
    expect(offered(seen)).toEqual([second, third].map((one) => `cassandra/restart-node ${one}`));
  });

  it("live: cassandra / restart-node: a node that runs is drained, stopped and started while the others serve; then read with a login, over TLS, with a client certificate", async () => {
    await ring.under(firstSecured);
    const run = await console.recover("cassandra/restart-node", first);
    expect(outcome(run)).toBe("done");
    expect(run.steps[0]?.step.title.code).toBe("cassandra/step.drain");
    expect(await lab.run(first, "cat /var/log/cassandra/system.log")).toContain("DRAINED");
    expect(console.asked[0]).toMatchObject({ kind: "engine-password", engine: "Cassandra", user: "cassandra" });
    await console.change(first, { tls: true, caFile: client.ca });
    const { members } = await ring.untilSaid("unknown cassandra/NodeNotRead");
    expect(members[0]?.role).toMatchObject({ reason: { code: "wire/client-certificate-missing" } });
    await console.change(first, { certFile: client.cert, keyFile: client.key });
    // The copies of the logins matter now, and a new cluster has one.
    await ring.untilSaid("watch cassandra/OneCopy");
    ring.leaves(firstSecured);
  });

  it("live: cassandra / rolling-restart: every node is restarted while two of three answer, as QUORUM needs", async () => {
    await ring.under(firstSecured);
    await lab.run(first, `mv ${configuration}.kept ${configuration}`);
    await console.change(first, { tls: false });
    await console.until((seen) => offered(seen).includes("cassandra/rolling-restart QUORUM"));
    const runId = await console.begin("cassandra/rolling-restart", "QUORUM");
    const away = new Set<string>();
    for (; (await console.run(runId)).endedAt === null; await pause(500))
      away.add((await ring.closedToClients()).join());
    expect(outcome(await console.ended(runId))).toBe("done");
    expect([...away].filter((names) => names !== "")).toEqual(all);
  });

  it("live: cassandra / minority-partition: a node that is cut off serves on a side of its own, and is not called down", async () => {
    await ring.under(thirdCutOff);
    const seen = await ring.untilSaid("degraded cassandra/Split");
    expect(seen.findings.find(({ code }) => code === "cassandra/Split")?.facts).toEqual({
      sides: `${first}, ${second} | ${third}`,
    });
    expect(offered(seen)).toEqual([`cassandra/restart-node ${third}`]);
    await recordCase("split", "One node was cut off from the two others, and not from the desktop.", () =>
      pause(2_000),
    );
    ring.leaves(thirdCutOff);
  });

  it("live: cassandra / split-view: each side takes the other for down, as its nodetool status does", async () => {
    await ring.under(thirdCutOff);
    await console.until(({ consistency }) => consistency.witnesses[2]?.verdict === "broken");
    await expect.poll(() => ring.statusToldBy(first), patiently).toEqual(thirdDown);
    await expect
      .poll(() => ring.statusToldBy(third), patiently)
      .toEqual({ [first]: "DN", [second]: "DN", [third]: "UN" });
    ring.leaves(thirdCutOff);
  });

  it("live: cassandra / schemas-differ: a change that one node missed is named, with the versions of nodetool describecluster", async () => {
    await ring.under(thirdCutOff);
    await ring.change(`ALTER TABLE shop.orders WITH comment = '${Date.now()}'`);
    const seen = await console.until(
      (now) => has("cassandra/SchemasDiffer")(now) && /^(\S{36}) \1 \S{36}$/.test(toldOf(now, "schema").join(" ")),
    );
    for (const host of [first, third]) {
      // It ends with an error where not all nodes tell one version.
      const { stdout } = await lab.attempt(host, "nodetool describecluster");
      expect(stdout).toMatch(
        new RegExp(`${toldOf(seen, "schema")[all.indexOf(host)]}: \\[.*${lab.host(host).address}`),
      );
    }
    ring.leaves(thirdCutOff);
  });

  it("live: cassandra / majority-partition: from the small side of a cut no row is called refused, and nothing is offered", async () => {
    await ring.under(thirdCutOff);
    await lab.faults.partition(["desktop"], [first, second]);
    const seen = await console.until(has("cassandra/RowsRefused"));
    expect(own(seen)).toContain("unknown cassandra/RowsRefused");
    expect(seen.findings.map(({ code }) => code)).not.toContain("cassandra/NodeStopped");
    expect(seen.tolerances[1]).toMatchObject({ has: null, tolerates: null });
    expect(offered(seen)).toEqual([]);
  });

  it("live: cassandra / host-gone: a host without power cannot be seen, and its node is told by the others", async () => {
    await ring.under();
    await lab.faults.switchOff(third);
    ring.mend.push(() => lab.faults.switchOn(third));
    const seen = await console.until(has("cassandra/NodeNotHeard"), 120_000);
    // That it is not read follows from its host, which answers nobody.
    expect(seen.findings.find(({ code }) => code === "cassandra/NodeNotRead")?.explainedBy).toBe(
      "linux/NodeUnreachable",
    );
    expect(seen.findings.map(({ code }) => code)).not.toContain("cassandra/NodeStopped");
    await recordCase("one-node-silent", "One host was switched off.", () => pause(2_000));
  });

  it("live: cassandra / wrong-port: a port where nobody listens is not read, and never stopped", async () => {
    await ring.under();
    await console.change(third, { port: 9999 });
    ring.mend.push(() => console.change(third, { port: 9042 }));
    const seen = await ring.untilSaid("unknown cassandra/NodeNotRead");
    expect(seen.findings.map(({ code }) => code)).not.toContain("cassandra/NodeStopped");
    await recordCase("refused", "The port of one node is wrong.");
  });

  it("live: cassandra / garbled: another service on the port is not taken for Cassandra", async () => {
    await ring.under();
    await console.change(third, { port: 22 });
    ring.mend.push(() => console.change(third, { port: 9042 }));
    await ring.untilSaid("unknown cassandra/NodeNotRead");
    await recordCase("garbled", "The port of one node is that of its SSH service.");
  });

  it("live: cassandra / clock-skew: a host whose clock is off is named, the ring is not", async () => {
    await ring.under();
    await lab.faults.skewClock(first, 120);
    ring.mend.push(() => ring.readAnew());
    ring.mend.push(() => lab.faults.restoreClock(first));
    await ring.readAnew();
    await console.until((seen) => has("linux/ClockOff")(seen) && isWell(seen));
  });

  it("live: cassandra / disk-full: the full disk is named, and the other copies go on answering", async () => {
    await ring.under();
    await lab.faults.fillDisk(second);
    ring.mend.push(() => console.change(second, {}));
    ring.mend.push(async () => {
      await lab.faults.freeDisk(second);
      await lab.run(second, "systemctl restart cassandra");
    });
    await console.change(second, {});
    const seen = await console.until(has("linux/DiskFull"), 90_000);
    expect(seen.findings.map(({ code }) => code)).not.toContain("cassandra/RowsRefused");
    await ring.change("INSERT INTO shop.orders (id, what) VALUES (100, 'coffee')");
  });

  it("live: cassandra / replace-node: a killed node starts empty, takes its tokens and gets its rows back", async () => {
    await ring.under();
    const { address } = lab.host(third);
    await ring.change(...[1, 2, 3, 4, 5].map((id) => `INSERT INTO shop.orders (id, what) VALUES (${id}, 'tea')`));
    const ownTokens = `nodetool ring | awk '$1 == "${address}" { print $NF }'`;
    const tokens = await lab.run(first, ownTokens);
    await thirdDead();
    await ring.prepareReplacement(third);
    await ring.untilUnheard(third);
    await console.until((seen) => offered(seen).includes(`cassandra/replace-node ${third}`));
    expect(outcome(await console.recover("cassandra/replace-node", third))).toBe("done");
    expect(await ring.statusToldBy(first)).toMatchObject({ [third]: "UN" });
    expect(await lab.run(first, ownTokens)).toBe(tokens);
    // Its own files have the rows, whoever is asked.
    await lab.run(third, "nodetool flush shop");
    expect(await lab.run(third, "ls /var/lib/cassandra/data/shop/orders-*")).toMatch(/-Data\.db$/m);
    // What it had is kept, and it is its own seed again.
    expect(await lab.run(third, "ls /var/lib/cassandra")).toMatch(/^data\.kept-\d+$/m);
    expect(await lab.run(third, `grep seeds: ${configuration}`)).toContain(address);
  });

  it("live: cassandra / remove-node: a dead node leaves the ring, and is not started again", async () => {
    await ring.under();
    ring.mend.push(() => ring.setCopies(3, "shop"));
    await ring.setCopies(2, "shop");
    await ring.untilWell();
    ring.mend.push(() => ring.joinAnew(third));
    await lab.faults.kill(third, "cassandra");
    await ring.untilUnheard(third);
    // With two copies a majority is both of them, so that rows are refused meanwhile.
    await console.until(has("cassandra/RowsRefused"));
    expect(outcome(await console.recover("cassandra/remove-node", third))).toBe("done");
    expect(await ring.statusToldBy(first)).toEqual({ [first]: "UN", [second]: "UN" });
    expect(own(await console.until(has("cassandra/NodeRemoved")))).toEqual(["watch cassandra/NodeRemoved"]);
    expect(await console.plan("cassandra/restart-node", third)).toMatchObject({ state: "refused" });
    // Nor does it come back when a colleague starts it, or its host boots.
    await lab.run(third, "systemctl start cassandra; while systemctl -q is-active cassandra; do sleep 0.2; done");
    expect(await lab.run(third, "journalctl --unit cassandra --lines 50")).toMatch(
      /Please remove properties \[removed_from_the_ring/,
    );
  });

  it("live: cassandra / clean-up: after copies became fewer each node frees what is no longer its own", async () => {
    await ring.under();
    ring.mend.push(() => ring.setCopies(3, "shop"));
    await ring.setCopies(2, "shop");
    await ring.untilWell();
    expect(outcome(await console.recover("cassandra/clean-up", "all"))).toBe("done");
  });

  it("live: cassandra / decommission-node: a living node hands its rows over, leaves the ring and is stopped", async () => {
    await ring.under();
    // Three nodes are needed for three copies.
    expect(await console.plan("cassandra/decommission-node", second)).toMatchObject({ state: "refused" });
    ring.mend.push(() => ring.setCopies(3, "shop", "system_distributed"));
    await ring.setCopies(2, "shop", "system_distributed");
    await ring.untilWell();
    ring.mend.push(() => ring.joinAnew(second));
    expect(outcome(await console.recover("cassandra/decommission-node", second))).toBe("done");
    expect(await ring.statusToldBy(first)).toEqual({ [first]: "UN", [third]: "UN" });
    expect(await lab.attempt(second, "systemctl is-active cassandra")).toMatchObject({ stdout: "inactive\n" });
  });
});
