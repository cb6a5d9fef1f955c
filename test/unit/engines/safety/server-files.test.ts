import { describe, expect, it } from "vitest";
import { engines } from "../../../../tools/setup/all-engines";
import * as cassandra from "./cells/cassandra";
import * as etcd from "./cells/etcd";
import * as kafka from "./cells/kafka";
import * as zookeeper from "./cells/zookeeper";
import { observe } from "./rules";
import { readSample } from "./server-files";

const observeIn = (id: string, situation) =>
  engines.find((one) => one.id === id).open((engine) => observe(engine, situation));
const setups = {
  zookeeper: (files, rest) => zookeeper.planStart("z1", { files: { z1: files }, ...rest }),
  etcd: (files, rest) => etcd.planStart("e3", { files: { e3: files }, ...rest }),
  kafka: (files, rest) => kafka.planStart("k1", { files: { k1: files }, ...rest }),
  cassandra: (files, rest) => cassandra.planStart("cs3", { files: { cs3: files }, ...rest }),
};
const { log, snapshot, epoch, zooCfg } = zookeeper;
const fstab = (path: string) => ({ "/etc/fstab": `/dev/sdb ${path} ext4 nofail 0 0\n` });

it.each([
  ["zookeeper", "after a power cut", {}, { stopped: zookeeper.all }],
  [
    "zookeeper",
    "with a torn last record",
    { [log]: readSample("zookeeper.bin").subarray(0, 400) },
    { stopped: ["z1"] },
  ],
  [
    "zookeeper",
    "with CRLF line ends",
    { "/srv/zoo.cfg": zooCfg.replaceAll("\n", " \r\n"), "/srv/data/myid": "1\r\n" },
    {},
  ],
  ["zookeeper", "with an outdated line in fstab", fstab("/srv/log"), { stopped: zookeeper.all }],
  [
    "zookeeper",
    "after its log was moved",
    { "/srv/zoo.cfg": `${zooCfg}dataLogDir=/srv/ssd\n`, [log.replace("log", "ssd")]: readSample("zookeeper.bin") },
    { stopped: zookeeper.all },
  ],
  [
    "zookeeper",
    "after a peer's logs were purged",
    {},
    {
      stopped: zookeeper.all,
      files: { z2: { [log]: null, [snapshot]: null, [`${snapshot.slice(0, -1)}100000050`]: "ZKSN" } },
    },
  ],
  ["etcd", "with force-new-cluster turned off", {}, { args: ["--force-new-cluster=false", "--data-dir=/srv/etcd/"] }],
  [
    "kafka",
    "with overridden settings",
    { [kafka.properties]: "node.id=0\n" },
    { args: ["--override", "node.id=1", "--override=log.dirs=/srv/kafka"] },
  ],
  ["kafka", "with a config provider", { [kafka.properties]: "log.dirs=/srv/kafka\nnode.id=${env:ID}\n" }, {}],
  [
    "cassandra",
    "with replace_address_first_boot left",
    {},
    { args: ["-Dcassandra.replace_address_first_boot=10.0.0.9"] },
  ],
  [
    "cassandra",
    "empty, as a replacement",
    { [cassandra.joined]: null },
    { stopped: ["cs3"], args: ["-Dcassandra.replace_address=10.0.0.9"] },
  ],
])("%s starts %s", (id, _name, files, rest) => {
  const situation = setups[id](files, rest);
  // The recorded leader had not yet made the writes of the sample.
  const { blockers, risk, plan } = observeIn(id, {
    ...situation,
    alter: (raw) => raw.replace(/^Zxid: .*/m, "Zxid: 0x100000050"),
  });
  expect([
    blockers,
    risk,
    plan?.warnings.filter(({ code }) => code.startsWith("safety/") && !/work-unread|unawaited-writes/.test(code)),
  ]).toEqual([[], "R2", []]);
});

it.each([
  ["zookeeper", "logs but no snapshot", { [snapshot]: null }, "zookeeper/snapshot-missing"],
  ["zookeeper", "an epoch older than its last zxid", { [epoch]: "0" }, "zookeeper/epochs-inconsistent"],
  [
    "zookeeper",
    "an accepted epoch below the current one",
    { [epoch.replace("current", "accepted")]: "0" },
    "zookeeper/epochs-inconsistent",
  ],
  ["zookeeper", "an empty last log", { [`${log}0`]: "" }, "zookeeper/log-empty"],
  ["zookeeper", "no disk for its logs", { [log]: null, ...fstab("/srv/log") }, "safety/start.unmounted"],
  ["etcd", "a snapshot but no database", { "/srv/etcd/member/snap/2-9.snap": "" }, "etcd/database-missing"],
  [
    "cassandra",
    "an indented key",
    { [cassandra.file]: `${cassandra.yaml}auto_snapshot: true\n trickle_fsync: true\n` },
    "safety/start.file-invalid",
  ],
  ["kafka", "lost+found in a log directory", { "/srv/kafka/lost+found/1": "" }, "kafka/lost-found"],
])("a running %s server is not stopped with %s", (id, _name, files, code) => {
  expect(observeIn(id, setups[id](files, {})).blockers).toEqual([code]);
});

it("takes a refused sudo for an unread directory, not for an empty one", () => {
  const lookUp = (_node, { ask }) => ({ kind: "value", value: ask.command.runAs ? "" : "closed\ncomplete\n" });
  const { blockers, risk, plan } = observeIn("zookeeper", {
    ...setups.zookeeper({}, { stopped: zookeeper.all }),
    lookUp,
  });
  expect([blockers, risk]).toEqual([[], "R2"]);
  expect(plan.warnings.map(({ code }) => code)).toContain("safety/start.data-unread");
});

// The expected values are those of `etcdctl endpoint status`, of kafka-dump-log, and of two zkCli sessions with one write each.
it.each([
  ["etcd", etcd.planStart("e3", { stopped: ["e3"] }), { clusterId: 15864372653805837587n.toString(16), end: [13] }],
  ["kafka", kafka.planStart("q1", { stopped: ["q1"] }), { end: [122] }],
  ["zookeeper", zookeeper.planStart("z1", { stopped: ["z1"] }), { end: [1, 4], committed: [1, 3] }],
])("reads the position in a log of %s", (id, situation, expected) => {
  const seen = observeIn(id, { ...situation, action: undefined });
  expect(seen.engine.recovery.safety.describeStart(seen.snapshot, seen.target, situation.lookUp).data).toMatchObject(
    expected,
  );
});

describe("a voter whose log has grown since the leader was polled", () => {
  function listBlockers(id: string, member: string, isSimulated: boolean) {
    const situation = setups[id]({}, { stopped: [member] });
    const alter = ({ readings, ...one }, _at, [first]) => {
      const { liveness, status } = readings;
      if (one.memberConfig.member === member)
        return {
          ...one,
          readings: { ...readings, liveness: { ...liveness, value: { ...liveness.value, isSimulated } } },
        };
      if (id !== "etcd") return { ...one, readings };
      // The stopped member led in the recording.
      const value = { ...status.value, index: 5, leaderId: first.readings.status.value.memberId };
      return { ...one, readings: { ...readings, status: { ...status, value } } };
    };
    return observeIn(id, { ...situation, alterMembers: (all) => situation.alterMembers(all).map(alter) }).blockers;
  }

  it.each([
    ["etcd", "e3"],
    ["zookeeper", "z1"],
  ])("blocks the start in %s only if the crash is real", (id, member) => {
    expect(listBlockers(id, member, false)).toHaveLength(1);
    expect(listBlockers(id, member, true)).toEqual([]);
  });
});
