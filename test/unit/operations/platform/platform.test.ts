import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { getFindingMessage, listRootCauseFindings } from "../../../../contract/logic/findings";
import { alertChannelDefaults } from "../../../../contract/model/alerts";
import type { Assessment } from "../../../../contract/model/assessment";
import type { Plan } from "../../../../contract/model/recovery";
import { emptyAlertState } from "../../../../main/reporting/alerts/state";
import { updateAlertsFromPoll } from "../../../../main/reporting/alerts/channels";
import { catalogues } from "../../../../main/catalogue";
import { findServiceFault } from "../../../../main/monitor/problems/service-fault";
import { rebuildProblems } from "../../../../tools/record/evaluate-case";
import { findPlatformGraph } from "../../../../main/fleet/inventory/platform-graph";
import { findUnapprovedChange } from "../../../../main/operations/platform/plan";
import type { PlannedSteps } from "../../../../main/engines/api/recovery";
import { hdfs } from "../../../../main/engines/hdfs";
import { hive } from "../../../../main/engines/hive";
import { mysql } from "../../../../main/engines/mysql";
import { zookeeper } from "../../../../main/engines/zookeeper";
import { buildCaseCluster } from "../../../../tools/gallery/recorded-fleet";
import { editCase } from "../../../support/field-cases";

const stoppedZooKeeper = editCase(zookeeper, "healthy").kill(/./).assess();
const stoppedHdfs = editCase(hdfs, "healthy").kill(/./).assess();
const listRoots = ({ findings }: Assessment): string[] =>
  listRootCauseFindings(findings)
    .filter(({ level }) => level !== "watch")
    .map(({ code }) => code);
const explain = (assessment: Assessment, ...required: Assessment[]): Assessment =>
  rebuildProblems(assessment, { platform: { required, dependentNames: [] } });

describe("a platform's outage", () => {
  it("has one root cause in each cluster, which is a dependency only while that is down", () => {
    expect(listRoots(explain(stoppedZooKeeper))).toEqual(["platform/Outage"]);
    expect(listRoots(explain(stoppedHdfs, stoppedZooKeeper))).toEqual(["platform/DependencyDown"]);
    expect(listRoots(explain(stoppedHdfs, editCase(zookeeper, "healthy").assess()))).toEqual(["platform/Outage"]);
  });

  it("has a dead primary as its cause, although most of that cluster runs", () => {
    const failing = editCase(hive, "database-down").assess();
    const withoutPrimary = editCase(mysql, "leader-killed").assess();
    expect(listRoots(explain(failing, withoutPrimary))).toEqual(["platform/DependencyDown"]);
    expect(listRoots(explain(failing, editCase(mysql, "healthy").assess()))).toContain("hive/NoMetastore");
  });

  it("takes a Patroni cluster for the PostgreSQL that another cluster names", () => {
    const [patroni, warehouse] = [buildCaseCluster("patroni/healthy"), buildCaseCluster("hive/healthy")];
    const database = `postgresql://${patroni.nodes[0].node}/hive`;
    const members = warehouse.members.map((one) => ({ ...one, settings: { ...one.settings, database } }));
    const graph = findPlatformGraph([patroni, { ...warehouse, members }], warehouse.clusterId);
    expect(graph.listRequired(warehouse.clusterId)).toEqual([patroni]);
  });

  it("mentions other clusters only if some rely on it", () => {
    const describeOutage = (dependentNames) => {
      const [outage] = rebuildProblems(stoppedZooKeeper, { platform: { required: [], dependentNames } }).findings;
      const messages = ["title", "meaning", "remedy"].map((part) =>
        getFindingMessage(outage, (code) => code in catalogues.en, part),
      );
      return messages.map((one) => formatMessage(catalogues.en, "en", one)).join(" ");
    };
    expect(describeOutage(["hdfs"])).toMatch(/rely on it: hdfs\..*Start the platform/);
    expect(describeOutage([])).not.toMatch(/rely|platform/);
  });

  it("raises a dependent's alert only on the channels that do not cover the cause", () => {
    const [cluster, cause] = [buildCaseCluster("hdfs/healthy"), buildCaseCluster("zookeeper/healthy")];
    const channels = [[], [cluster.clusterId]].map((clusterIds) => ({
      ...alertChannelDefaults,
      kind: "webhook",
      name: clusterIds.length === 0 ? "all" : "hdfs",
      clusterIds,
    }));
    const poll = {
      cluster,
      cause,
      flapping: [],
      channels,
      isMuted: false,
      isQuiet: false,
      translator: { has: () => true, format: () => "" },
    };
    const { active } = updateAlertsFromPoll(emptyAlertState, {
      ...poll,
      assessment: { ...explain(stoppedHdfs, stoppedZooKeeper), staleAfterMs: 1 },
    });
    expect(active).toMatchObject([{ code: "platform/DependencyDown", channels: ["hdfs"] }]);
  });

  it.each([
    ["safe-mode-waits", false],
    ["both-standby", false],
    ["datanode-killed", true],
  ])("the gate of HDFS in the case %s is open: %s", (name, isOpen) => {
    expect(findServiceFault(editCase(hdfs, name).assess()) === undefined).toBe(isOpen);
  });
});

it("HDFS starts and stops in an order that causes no failover", () => {
  const listKinds = ({ steps }: PlannedSteps): string =>
    [
      ...new Set(
        steps.flatMap(({ title }) => (/step\.st/.test(title.code) ? String(title.facts["member"]).split(":")[1] : [])),
      ),
    ].join(" ");
  expect(listKinds(editCase(hdfs, "healthy").kill(/./).plan("hdfs/start-cluster", "all"))).toBe(
    "journalnode namenode datanode zkfc",
  );
  expect(listKinds(editCase(hdfs, "healthy").plan("hdfs/stop-cluster", "all"))).toBe(
    "zkfc namenode datanode journalnode",
  );
});

it("an approval covers a plan with fewer commands, but no other command, order or effect", () => {
  const toPlan = (commands: string, ...effects: object[]): Plan =>
    ({
      fingerprint: commands,
      effects,
      steps: commands
        .split(" ")
        .map((shown) => ({ shown, title: { code: shown }, changes: true, undo: { kind: "none" } })),
    }) as Plan;
  const fresh = [
    toPlan("a c"),
    toPlan("a d"),
    toPlan("b a"),
    toPlan("a a"),
    toPlan("a", { kind: "possible-loss", message: { code: "loss" } }),
  ];
  expect(fresh.map((one) => findUnapprovedChange(toPlan("a b c"), one)?.code)).toEqual([
    undefined,
    "d",
    "a",
    "a",
    "loss",
  ]);
});

it("Patroni relies on the etcd cluster whose address it names", () => {
  const [patroni, recorded] = [buildCaseCluster("patroni/healthy"), buildCaseCluster("etcd/healthy")];
  const peerUrl = `http://${String(patroni.members[0]?.settings["storeHost"])}:2380`;
  const etcd = {
    ...recorded,
    members: recorded.members.map((one) => ({ ...one, settings: { ...one.settings, peerUrl } })),
  };
  const listRequired = (store: typeof recorded) =>
    findPlatformGraph([patroni, store], patroni.clusterId).listRequired(patroni.clusterId);
  expect([listRequired(etcd), listRequired(recorded)]).toEqual([[etcd], []]);
});
