import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { findEngineById } from "../../../../main/engines/registry";
import { engines } from "../../../../tools/setup/all-engines";
import { tryHosts } from "../../../../main/operations/patch/collect";
import { draftPatch } from "../../../../main/operations/patch/plan";
import { composeRestoration, composeStart } from "../../../../main/operations/patch/start-servers";
import { composeStop } from "../../../../main/operations/patch/stop-servers";
import { tryServers } from "../../../../main/operations/patch/trials";
import { buildLargeHdfs } from "../../../../tools/bench/hdfs";
import { observeRecording, planRecordedPatch } from "../../../../tools/record/recorded-patch";

const observe = (id, poll = "healthy", suffix = "") => observeRecording(findEngineById(id), poll, suffix);
const listWaves = ({ waves }) => waves.map(({ hosts }) => hosts.map(({ node }) => node).join(" "));
const listCodes = (notes) => notes.map(({ message }) => message.code);

describe("a patch plan", () => {
  // Flink's restart needs a lookup, and Redis Cluster was recorded too soon after its start for a failover.
  const complete = engines.map(({ id }) => id).filter((id) => id !== "flink" && id !== "redis-cluster");

  it.each(complete)("covers every host of %s, and moves its leader once, last", async (id) => {
    const seen = observe(id);
    const { plan } = await planRecordedPatch([seen]);
    expect(plan.leftOut).toEqual([]);
    expect(plan.waves[0].hosts).toHaveLength(1);
    expect(plan.waves.slice(0, -1).flatMap(({ moves }) => moves)).toEqual([]);
    for (const { member, node } of seen.cluster.members) {
      const titles = plan.steps.find((one) => one.node === node).steps.map(({ title }) => title);
      const commandAt = titles.findIndex(({ code }) => code === "recovery/step.command");
      expect(titles.slice(0, commandAt).map(({ facts }) => facts.member)).toContain(member);
      expect(titles.slice(commandAt)).toContainEqual({ code: `${id}/step.start`, facts: { member } });
    }
  });

  it("puts unrelated clusters side by side, up to the limit", async () => {
    const clusters = ["a", "b", "c"].map((suffix) => observe("postgresql", "healthy", suffix));
    const { plan } = await planRecordedPatch(clusters, { maxParallel: 2 });
    expect(listWaves(plan)).toEqual(["pg-2a", "pg-3a pg-2b", "pg-3b pg-2c", "pg-3c pg-1a", "pg-1b pg-1c"]);
    expect(plan.returns.map(({ to }) => to)).toEqual(["pg-1", "pg-1", "pg-1"]);
  });

  it("takes no more DataNodes than the replicas allow, and one JournalNode", async () => {
    const { plan } = await planRecordedPatch([observe("hdfs", buildLargeHdfs(9))]);
    expect(Math.max(...plan.waves.map(({ hosts }) => hosts.filter(({ node }) => node.startsWith("d")).length))).toBe(2);
    expect(listWaves(plan).filter((wave) => /h.*h/.test(wave))).toEqual([]);
  });

  it("leaves out the hosts of a cluster that lacks a server or is read-only, even if they are included", async () => {
    const clusters = [observe("postgresql", "primary-killed"), observe("etcd"), observe("zookeeper")];
    const explainReadOnly = (id) => (id === "etcd" ? createMessage("recovery/read-only") : null);
    const { plan } = await planRecordedPatch(clusters, { includes: ["pg-2", "e1"] }, { explainReadOnly });
    expect(listWaves(plan)).toEqual(["z1", "z2", "z3"]);
    expect(new Set(plan.leftOut.flatMap(({ reasons }) => listCodes(reasons)))).toEqual(
      new Set(["patch/server-stopped", "recovery/read-only"]),
    );
  });

  it("tries a busy host again, and only that host", async () => {
    const timeoutCounts = { g1: 0, g2: 3, g3: Infinity };
    const trialCounts = { g1: 0, g2: 0, g3: 0 };
    const inspectBoots = ([node]) => {
      trialCounts[node] += 1;
      const message = createMessage("ssh/deadline", { node, deadlineMs: 5_000 });
      return Promise.resolve(trialCounts[node] > timeoutCounts[node] ? [] : [{ kind: "start-fails", message }]);
    };
    const { plan } = await planRecordedPatch([{ ...observe("redis-replication"), inspectBoots }]);
    expect([listWaves(plan), trialCounts]).toEqual([["g2", "g1"], { g1: 1, g2: 4, g3: 5 }]);
  });

  it("restarts a primary whose clients would not follow only if its outage is accepted", async () => {
    const seen = observe("postgresql");
    const describePath = () => ({ kind: "fixed", address: "pg-1:5432", leader: "pg-1" });
    const fixed = { ...seen, engine: { ...seen.engine, clients: { ...seen.engine.clients, describePath } } };
    const [leftOut, ...others] = (await planRecordedPatch([fixed])).plan.leftOut;
    expect([leftOut.node, leftOut.canInclude, others]).toEqual(["pg-1", true, []]);
    expect(listCodes(leftOut.reasons)).toContain("patch/address-fixed");
    const { plan, limits } = await planRecordedPatch([fixed], { includes: ["pg-1"] });
    expect([listWaves(plan), plan.returns, listCodes(plan.outages)]).toEqual([
      ["pg-2", "pg-3", "pg-1"],
      [],
      ["patch/outage"],
    ]);
    expect(limits.stayingLeaders).toEqual([{ clusterId: "postgresql", member: "pg-1" }]);
    expect(plan.waves.flatMap(({ moves }) => moves)).toEqual([]);
  });

  it("drains only the worker of the host whose turn it is", async () => {
    const seen = observe("redis-replication");
    const rehearse = (_cluster, action, target) => Promise.resolve({ state: "planned", plan: { action, target } });
    const drains = new Map(["g2", "g3"].map((member) => [member, "drain"]));
    const { plans } = await tryServers(
      { runner: { rehearse } },
      { ...seen, drains, leaders: [], blockers: [] },
      "g2",
      {},
    );
    expect(plans.filter(({ action }) => action === "drain")).toEqual([{ action: "drain", target: "g2" }]);
  });

  it("returns a role that an earlier patch owes to its first holder, and no role if asked so", async () => {
    const owed = [
      { clusterId: "postgresql", member: "pg-3" },
      { clusterId: "other", member: "x" },
    ];
    const { plan } = await planRecordedPatch([observe("postgresql")], { listOwedRoles: () => owed });
    expect(plan.returns).toMatchObject([{ from: null, to: "pg-3" }]);
    const work = { ...plan.work, returnsRoles: false };
    expect((await planRecordedPatch([observe("postgresql")], { work })).plan.returns).toEqual([]);
  });

  it("stops a broker that some partitions need only if its outage is accepted", async () => {
    const kafka = [observe("kafka", "broker-emptied")];
    const listLeftOut = async (includes) => (await planRecordedPatch(kafka, { includes })).plan.leftOut;
    expect(await listLeftOut([])).toMatchObject([{ node: "k2", canInclude: true }, { node: "k3" }]);
    expect(await listLeftOut(["k2"])).toMatchObject([{ node: "k3" }]);
  });

  it.each(["etcd/corrupt-alarm", "redis-sentinel/disk-full", "elasticsearch/disk-full"])(
    "does not touch %s",
    async (name) => {
      expect((await planRecordedPatch([observe(...name.split("/"))])).plan.waves).toEqual([]);
    },
  );

  it.each([{ kind: "returns-empty" }, { kind: "start-fails" }, { kind: "returns-changed", startsAsLeader: true }])(
    "leaves out a host after the remark %j",
    async (remark) => {
      const message = createMessage("prediction/boot.as-master", { member: "g3" });
      const inspectBoots = ([member]) => Promise.resolve(member === "g3" ? [{ ...remark, message }] : []);
      const { plan } = await planRecordedPatch([{ ...observe("redis-replication"), inspectBoots }], {
        includes: ["g3"],
      });
      expect(listWaves(plan)).toEqual(["g2", "g1"]);
    },
  );
});

describe("what else a host does", () => {
  const duty = (kind, effect, more = {}) => ({
    kind,
    node: "g2",
    effect,
    message: { code: kind, facts: { servers: "haproxy" } },
    ...more,
  });
  const work = { command: "true", reboots: true, rebootTimeoutMs: 60_000, returnsRoles: true, outForMs: null };

  /** The runner accepts every plan. */
  async function draft({ duties = [], machines = null, includes = [] }) {
    const seen = observe("redis-replication");
    const scene = { observed: new Map([[seen.cluster.clusterId, seen]]), failoverBlockers: new Map(), duties };
    const rehearse = (_cluster, _action, target) =>
      Promise.resolve({
        state: "planned",
        plan: { target, steps: [], warnings: [] },
      });
    const deps = { clock: { nowMs: () => 0 }, runner: { rehearse, explainReadOnly: () => null, runs: () => [] } };
    const readings = { inventory: [seen.cluster], scene, views: [seen], labels: [], machines };
    const { plan, limits } = draftPatch(await tryHosts(deps, readings, ["g2", "g3"], work), {
      work,
      includes,
      maxParallel: 4,
    });
    return {
      plan,
      limits,
      leftOut: plan.leftOut.map(({ node, canInclude, reasons }) => [node, canInclude, ...listCodes(reasons)]),
    };
  }

  it("leaves it out for a server that was never added, until its outage is accepted", async () => {
    const duties = [duty("other-server", "down")];
    expect((await draft({ duties })).leftOut).toEqual([["g2", true, "other-server"]]);
    const { plan, limits } = await draft({ duties, includes: ["g2"] });
    expect([listCodes(plan.outages), limits.outages]).toEqual([["other-server"], []]);
    expect(limits.casualties).toMatchObject([{ node: "g2", name: "haproxy" }]);
  });

  it("is only noted if nothing stops with it", async () => {
    const duties = [duty("jump-host", "none", { hosts: ["g3"] }), duty("jump-host", "none", { node: "x", hosts: [] })];
    const { plan, limits, leftOut } = await draft({ duties });
    expect([leftOut, listCodes(plan.notices), plan.confirmation.text]).toEqual([[], ["jump-host"], "patch 2 hosts"]);
    expect(limits).toEqual({ harms: [], outages: [], stayingLeaders: [], jumps: [{ node: "g2", hosts: ["g3"] }] });
  });

  it.each([
    ["runs Evenkeel", { g2: "own", g3: "3" }, "patch/own-host"],
    ["shares its kernel with another", { g1: "1", g2: "1", g3: "3" }, "patch/same-machine"],
  ])("keeps it from a reboot if it %s", async (_, ids, code) => {
    const { leftOut, plan } = await draft({ machines: { bootIds: new Map(Object.entries(ids)), ownBootId: "own" } });
    expect([leftOut, plan.confirmation.text]).toEqual([[["g2", false, code]], "g3"]);
  });
});

describe("the two halves of a restart", () => {
  function cut(id, members) {
    const { engine, snapshot } = observe(id);
    let halves;
    const stop = composeStop({ members }, (kept) => (halves = kept)).plan(engine, snapshot);
    const listSteps = (recovery) => recovery.plan(engine, snapshot).steps.map(({ title }) => title.code);
    return { stop, halves, listSteps };
  }

  it("keeps allocation paused after the stop, and restores it even without a start", () => {
    const { stop, halves, listSteps } = cut("elasticsearch", ["es1"]);
    expect(stop.steps.map(({ isTemporary }) => isTemporary)).toEqual([undefined, undefined]);
    expect(listSteps(composeRestoration(halves))).toHaveLength(1);
  });

  it("does not start a server that runs already, but restores its settings", () => {
    const { halves, listSteps } = cut("mysql", ["ma2"]);
    expect(listSteps(composeStart(halves))).toEqual(["mysql/step.restore-settings"]);
  });

  it("stores no step that needs a value from the first half", () => {
    expect(JSON.stringify(cut("hbase", ["hb3:regionserver"]).halves)).not.toContain("<regions");
  });

  it("refuses to stop an active NameNode", () => {
    expect(cut("hdfs", ["h1:namenode"]).stop.blockers.map(({ code }) => code)).toEqual(["hdfs/is-active"]);
  });
});
