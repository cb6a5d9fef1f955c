import { describe, expect, it } from "vitest";
import { listDomainLosses, rankFixes } from "../../../../contract/logic/readiness";
import { listFailureDomains } from "../../../../main/operations/readiness/domains";
import { explainLoss, predictLoss } from "../../../../main/operations/readiness/loss";
import { observeCase } from "../../../../tools/gallery/example-readiness";
import { listRecordedClusterIds } from "../../../../tools/gallery/recorded-fleet";
import { ask, assess, nowMs, say } from "./facts";

const label = (kind, name, ...nodes) => nodes.map((node) => ({ node, kind, name }));
const listDomains = (nodes, sources) =>
  listFailureDomains(nodes, { labels: [], assessments: [], bootIds: new Map(), ...sources });

/** The facts of a recorded cluster that relies on another. */
function relyOn(requiredId, { isConfigured = true, labels = [] } = {}) {
  return (facts) => {
    const required = observeCase(requiredId, nowMs);
    const own = { ...facts, dependencies: [{ from: facts.cluster.clusterId, on: requiredId, isConfigured }] };
    const nodes = [facts, required].flatMap(({ cluster }) => cluster.nodes.map(({ node }) => node));
    const observed = new Map([own, required].map((one) => [one.cluster.clusterId, one]));
    return { ...own, observed, domains: listDomains(nodes, { labels }) };
  };
}

function lose(clusterId, nodes, change = (facts) => facts) {
  const seen = change(observeCase(clusterId, nowMs));
  const loss = predictLoss({ observed: seen.observed ?? new Map(), failoverBlockers: new Map() }, seen, new Set(nodes));
  return [loss.effect, ...explainLoss(loss).map(say)];
}

describe("the loss of one host", () => {
  it("is predicted for every healthy recording, and every text of every recording is complete", () => {
    const unknown = listRecordedClusterIds().filter((clusterId) => {
      const result = assess(clusterId);
      const { answers, risks, losses } = result;
      const messages = [
        ...answers.flatMap(({ summary, details }) => [summary ?? [], details]),
        ...risks.flatMap(({ problem, reasons, fix }) => [problem, reasons, fix.title, fix.advice]),
        ...losses.map(({ reasons }) => reasons),
      ];
      messages.flat().forEach(say);
      expect(new Set(risks.map(({ code }) => code)).size, clusterId).toBe(risks.length);
      const fixes = rankFixes([result]).map(({ fix }) => say(fix.title));
      expect(fixes, clusterId).toEqual([...new Set(fixes)]);
      return /\/healthy/.test(clusterId) && losses.some(({ effect }) => effect === "unknown");
    });
    expect(unknown).toEqual([]);
  }, 300_000);

  it.each([
    ["etcd/healthy", "yes: Yes", []],
    ["postgresql/healthy", "yes: If you fail over", []],
    [
      "hdfs/healthy-hadoop-2",
      "no: Needs ho1",
      ["critical: It would not survive the loss of ho1 -> hdfs-healthy-hadoop-2: add a standby NameNode"],
    ],
    [
      "patroni/paused",
      "no: Needs an operator",
      ["watch: It needs an operator if t1 fails -> patroni-paused: resume Patroni"],
    ],
    [
      "kafka/member-killed",
      "no: Needs 2 hosts",
      ["critical: It would not survive the loss of any of k2, k3 -> kafka-member-killed: Restart k1"],
    ],
    [
      "postgresql/primary-killed",
      "no: Critical now",
      ["critical: It has a critical problem now -> Resolve the critical problem of orders"],
    ],
  ])("%s: %s", (clusterId, said, risks) => {
    expect(ask("host-loss", clusterId)).toMatchObject({ said, risks });
  });

  it("raises no alarm for a cluster that was stopped on purpose", () => {
    const stop = {
      code: "platform/PlannedStop",
      level: "watch",
      subject: { kind: "cluster" },
      facts: { operator: "ops", at: nowMs },
    };
    const { risks, answers } = assess("patroni/all-stopped", ({ assessment }) => ({
      assessment: {
        ...assessment,
        findings: [stop],
        setAside: assessment.findings.map((one) => ({ ...one, explainedBy: stop.code })),
      },
      boots: [],
    }));
    expect([say(answers[0].summary), risks.filter(({ level }) => level !== "watch")]).toEqual(["Stopped", []]);
  });

  it("is not survived while a count is used up by a server that is not monitored", () => {
    const commits = { object: { code: "postgresql/tolerance.commits", facts: {} }, tolerates: 0, evidence: [] };
    const { said } = ask("host-loss", "postgresql/healthy", ({ assessment }) => ({
      assessment: { ...assessment, tolerances: [...assessment.tolerances, commits] },
    }));
    expect(said).toBe("no: No spare");
  });

  it("stays open while a service that the cluster names is not monitored", () => {
    const unmonitored = [{ engine: "etcd", hosts: ["e1", "e2"] }];
    expect(ask("host-loss", "patroni/healthy", () => ({ unmonitored }))).toMatchObject({
      said: "unknown: Not known",
      fix: { command: "evenkeel add e1" },
    });
  });
});

describe("the loss of several hosts", () => {
  it("says each outcome once", () => {
    expect(lose("zookeeper/healthy", ["z1", "z2"])).toEqual(["stops", "z1, z2: quorum is lost and writes stop"]);
    expect(lose("postgresql/healthy", ["pg-1", "pg-2", "pg-3"])).toEqual([
      "stops",
      "Every server of the cluster is lost.",
    ]);
    expect(lose("postgresql/healthy", ["pg-2", "pg-3"])[0]).toBe("none");
  });

  it("passes through dependencies, as far as each engine needs them", () => {
    const zooKeeper = relyOn("zookeeper/healthy");
    const active = observeCase("hdfs/healthy", nowMs).assessment.members.find(({ roleTraits }) =>
      roleTraits?.includes("leads"),
    );
    expect(lose("flink/healthy", ["z1", "z2"], zooKeeper)).toEqual(["stops", "It relies on locks, which stops."]);
    expect(lose("flink/healthy", ["z1"], zooKeeper)).toEqual(["none"]);
    expect(lose("hdfs/healthy", ["z1", "z2"], zooKeeper)[0]).toBe("needs-operator");
    expect(lose("hdfs/healthy", ["z1", "z2", active.node], zooKeeper)[0]).toBe("stops");
    expect(lose("yarn/single-hadoop-2", ["z1", "z2"], zooKeeper)[0]).toBe("needs-operator");
    expect(lose("yarn/healthy", ["z1", "z2"], relyOn("zookeeper/healthy", { isConfigured: false }))).toEqual([
      "stops",
      "It probably relies on locks, which stops.",
    ]);
  });

  it("puts a missing backup first, and then one fix for all clusters that a rack of ZooKeeper servers would stop", () => {
    const labels = label("rack", "r7", "z1", "z2", "z3");
    const clusters = [
      assess("flink/healthy", relyOn("zookeeper/healthy", { labels })),
      assess("zookeeper/healthy", () => ({ domains: listDomains(["z1", "z2", "z3"], { labels }) })),
      assess("etcd/healthy"),
    ];
    const [backup, first] = rankFixes(clusters);
    expect(say(backup.fix.title)).toBe("Back up config");
    expect([say(first.fix.title), first.risks.map(({ cluster }) => cluster.name)]).toEqual([
      "locks: move a server out of the rack r7",
      ["enrichment", "locks"],
    ]);
    expect(listDomainLosses(clusters)[0]).toMatchObject({
      domain: { name: "r7" },
      effect: "stops",
      clusters: [{}, {}],
    });
  });

  it("counts two names of one machine as one host", () => {
    const bootIds = new Map([
      ["e1", "a"],
      ["e2", "b"],
      ["e3", "a"],
    ]);
    expect(
      ask("host-loss", "etcd/healthy", () => ({ domains: listDomains(["e1", "e2", "e3"], { bootIds }) })),
    ).toMatchObject({
      said: "no: One machine",
      risks: [expect.stringMatching(/^critical: It would not survive the loss of the machine e1 \+ e3/)],
    });
  });

  it("takes racks from an engine that knows several, unless a label says otherwise", () => {
    const listRacks = (clusterId, labels = []) => {
      const { assessment } = observeCase(clusterId, nowMs);
      const domains = listDomains(
        assessment.nodes.map(({ node }) => node),
        { assessments: [assessment], labels },
      );
      return domains.filter(({ kind }) => kind === "rack").map(({ name, nodes }) => `${name}: ${nodes}`);
    };
    expect(listRacks("kafka/healthy-combined")).toEqual(["rack-1: m1,m2"]);
    expect(listRacks("kafka/healthy-combined", label("rack", "rack-2", "m2"))).toEqual(["rack-2: m2,m3"]);
    expect(listRacks("hdfs/healthy")).toEqual([]);
  });
});
