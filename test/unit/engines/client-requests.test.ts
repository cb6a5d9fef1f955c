// The activity of the engines that have counters, but no sessions.
import { describe, expect, it } from "vitest";
import { cassandra } from "../../../main/engines/cassandra";
import { elasticsearch } from "../../../main/engines/elasticsearch";
import { etcd } from "../../../main/engines/etcd";
import { checkRefusedCalls } from "../../../main/engines/etcd/health/diagnostics/requests";
import { hbase } from "../../../main/engines/hbase";
import { hdfs } from "../../../main/engines/hdfs";
import { kafka } from "../../../main/engines/kafka";
import { checkFollowerWait } from "../../../main/engines/kafka/health/diagnostics/requests";
import { hasStrayWriter } from "../../../main/engines/shared/load/offered-writes";
import { zookeeper } from "../../../main/engines/zookeeper";
import { listCaseNames, replayCase } from "../../../tools/record/case";
import { listFindingLevels } from "../../support/field-cases";
import { editBody, pollTwice, toHttp } from "../../support/two-polls";

const findCauses = async (check, { snapshot }, facts) =>
  (await check({ snapshot, finding: { facts } })).causes.map(({ message }) => message);

it.each([cassandra, elasticsearch, etcd, hbase, hdfs, kafka, zookeeper])(
  "every recording of $id gives amounts or a reason",
  (one) => {
    const engine = one.open((opened) => opened);
    const servers = listCaseNames(engine.id).flatMap((name) =>
      engine.activity?.describeServers(engine.reading.snapshot(replayCase(engine, name))),
    );
    expect(servers.length).toBeGreaterThan(0);
    expect(
      servers.filter(
        ({ counters: { value, reason } }) => !reason && !(value.requests >= 0 && (value.busyMs ?? 0) >= 0),
      ),
    ).toEqual([]);
  },
);

it.each([
  ["that the leader gets too", [[{ name: "SET", count: 6 }]], false],
  ["that the leader seldom gets", [[{ name: "SET", count: 4 }]], true],
  ["that the leader never gets", [[{ name: "GET", count: 99 }], []], true],
  ["while no leader is known", [], false],
])("a replica's refusals of a write %s are judged", (_name, onLeaders, isStray) => {
  expect(hasStrayWriter([{ name: "SET", count: 10 }], onLeaders)).toBe(isStray);
});

describe("etcd", () => {
  const withCalls = (calls, more = (_poll) => "") =>
    pollTwice(etcd, "healthy", {
      metrics: (raw, poll) => {
        const lines = Object.entries({ "Status OK": 1, "MemberList OK": 1, ...calls }).map(([call, count]) => {
          const [method, code] = call.split(" ");
          return `grpc_server_handled_total{grpc_code="${code}",grpc_method="${method}",grpc_type="unary"} ${7 + poll * count}\n`;
        });
        return `${raw.replaceAll(/^grpc_.*\n/gm, "")}\n${lines.join("")}${more(poll)}`;
      },
    });

  it.each(["OK", "InvalidArgument"])("leaves out Evenkeel's own read, which ends with %s", (code) => {
    const { counters, snapshot, notes } = withCalls({ [`Range ${code}`]: 1 });
    expect(counters).toMatchObject({ requests: 0, busyMs: null, failures: [] });
    expect(snapshot.members[0].since.requestsPerSecond).toBe(0);
    expect(notes).toEqual(["etcd/activity.untimed"]);
  });

  it("names the method of refused calls", async () => {
    const seen = withCalls({ "Range OK": 21, "Txn InvalidArgument": 20 });
    expect(seen.counters).toMatchObject({ requests: 40, failures: [{ kind: "InvalidArgument", count: 20 }] });
    expect(await findCauses(checkRefusedCalls, seen, { member: "e1", error: "InvalidArgument" })).toEqual([
      { code: "etcd/cause.calls-invalid", facts: { methods: "Txn" } },
    ]);
  });

  it("has times with extensive metrics", () => {
    const time = (poll) => `grpc_server_handling_seconds_sum{grpc_method="Put",grpc_type="unary"} ${1 + poll / 2}\n`;
    expect(withCalls({ "Put OK": 10 }, time)).toMatchObject({ counters: { requests: 10, busyMs: 500 }, notes: [] });
  });
});

describe("Kafka", () => {
  const listBeans = (poll) => [
    ...["In", "Out"].map((way) => [`kafka.server:type=BrokerTopicMetrics,name=Bytes${way}PerSec`, { Count: 1 }]),
    ...[
      ["TotalTimeMs", { Count: 100 + 100 * poll, Mean: 2 + 50 * poll }],
      ["RemoteTimeMs", { Mean: 1 + 50 * poll }],
      ["ErrorsPerSec,error=INVALID_RECORD", { Count: 300 * poll }],
      ["ErrorsPerSec,error=NOT_LEADER_OR_FOLLOWER", { Count: 9 * poll }],
    ].map(([name, value]) => [`kafka.network:type=RequestMetrics,request=Produce,name=${name as string}`, value]),
  ];
  const formatSamples = ([name, value]) => {
    const [, domain, type, keys] = /^kafka\.(\w+):type=(\w+),(.*)/.exec(name);
    return Object.entries(value).map(
      ([key, one]) => `kafka_${domain}_${type}_${key}{${keys.replaceAll(/=(\w+)/g, '="$1"')},} ${one}.0\n`,
    );
  };
  const formats = {
    jmx: (beans) => JSON.stringify({ beans: beans.map(([name, value]) => ({ name, ...value })) }),
    jolokia: (beans) =>
      toHttp([...beans.map(([mbean, value]) => ({ request: { mbean }, value })), { error: "No MBean" }]),
    prometheus: (beans) => toHttp(beans.flatMap(formatSamples).join("")),
  };

  it.each(Object.keys(formats))("has the time and errors of an interval through %s", async (metricsSource) => {
    const seen = pollTwice(
      kafka,
      "healthy-2",
      { traffic: (_raw, poll) => formats[metricsSource](listBeans(poll)) },
      { metricsSource },
    );
    expect(seen.counters).toMatchObject({
      requests: 100,
      busyMs: 10_200,
      failures: [{ kind: "Produce INVALID_RECORD", count: 100 }],
    });
    expect(await findCauses(checkFollowerWait, seen, { member: "v1" })).toMatchObject([
      { facts: { followers: "v2, v3" } },
    ]);
  });

  it("knows neither without a source", () => {
    expect(pollTwice(kafka, "healthy-combined", {})).toMatchObject({
      counters: { requests: 0, busyMs: null, failures: null },
      notes: ["kafka/activity.no-source"],
    });
  });
});

describe("Elasticsearch", () => {
  const withWrites = (grown: string, primaryBytes: number) =>
    pollTwice(elasticsearch, "healthy", {
      stats: (raw, poll) =>
        editBody(raw, ({ nodes }) => {
          const [{ indices, thread_pool, indexing_pressure }] = Object.values(nodes);
          const names = [
            "index_total",
            "index_time_in_millis",
            "index_failed",
            "delete_total",
            "delete_time_in_millis",
            "noop_update_total",
          ];
          indices.indexing = Object.fromEntries(names.map((name) => [name, name === grown ? 10 * poll : 0]));
          indices.search = { ...indices.search, query_time_in_millis: 0, fetch_time_in_millis: 0 };
          indices.get = { total: 0, time_in_millis: 0 };
          thread_pool.write.completed = 10 * poll;
          indexing_pressure.memory.total.primary_in_bytes = primaryBytes * poll;
        }),
    }).counters.failures;

  it.each([
    ["indexed documents", "index_total", 2_799, []],
    ["updates that change nothing", "noop_update_total", 2_799, []],
    ["version conflicts", "index_failed", 2_799, [{ kind: "index_failed", count: 10, mayBeDeliberate: true }]],
    ["refused documents", "", 2_799, [{ kind: "ERROR", count: 10 }]],
    ["refused documents on a replica", "", 0, []],
  ])("counts the failures among %s", (_name, grown, primaryBytes, failures) => {
    expect(withWrites(grown, primaryBytes)).toEqual(failures);
  });
});

it("HBase adds the wait in the queue, and leaves out redirects", () => {
  const set = (fields) => (raw, poll) => editBody(raw, ({ beans }) => Object.assign(beans[0], fields(poll)));
  const { counters } = pollTwice(hbase, "healthy", {
    server: set((poll) => ({ Get_num_ops: 50 * poll, Get_mean: 2 })),
    calls: set((poll) => ({
      QueueCallTime_mean: 8,
      "exceptions.RegionMovedException": poll,
      "exceptions.rpcThrottling": 5 * poll,
    })),
  });
  expect(counters).toMatchObject({ requests: 50, busyMs: 500, failures: [{ kind: "rpcThrottling", count: 5 }] });
});

describe("Cassandra", () => {
  it("leaves out Evenkeel's reads of system tables", () => {
    const growth = {
      "ClientRequest,scope=RangeSlice,name=Latency": 6,
      "ClientRequest,scope=RangeSlice,name=TotalLatency": 9_000,
      "Table,keyspace=system,scope=local,name=CoordinatorScanLatency": 6,
      "ClientRequest,scope=Write,name=Latency": 20,
      "ClientRequest,scope=Write,name=TotalLatency": 40_000,
      "ClientRequest,scope=Write,name=Unavailables": 3,
    };
    const listBeans = (poll) =>
      Object.entries(growth).map(([name, count]) => ({
        name: `org.apache.cassandra.metrics:type=${name}`,
        Count: count * poll,
      }));
    const { counters } = pollTwice(cassandra, "healthy-passwords", {
      jvm: (raw, poll) => editBody(raw, ({ beans }) => beans.push(...listBeans(poll))),
    });
    expect(counters).toMatchObject({ requests: 20, busyMs: 40, failures: [{ kind: "Write Unavailables", count: 3 }] });
  });

  it("warns once of a table's tombstones", () => {
    const seen = pollTwice(cassandra, "healthy", {
      options: (raw) => raw.replace("[", '[{"name": "tombstone_failure_threshold", "value": "100000"},'),
      tombstones: () => '[{"keyspace_name": "shop", "table_name": "queue", "max": 88148.0}]',
    });
    expect(seen.assess().findings).toMatchObject([{ code: "limit/Near", facts: { subject: "shop.queue" } }]);
  });
});

describe("ZooKeeper", () => {
  it("does not count four-letter words as requests", () => {
    const seen = pollTwice(zookeeper, "healthy", {
      mntr: (raw, poll) => raw.replace(/(zk_packets_received\t)\d+/, `$1${4 * poll}`),
    });
    expect(seen.assess().members[0].figures.find(({ name }) => name === "zookeeper/figure.requests").figure.value).toBe(
      0,
    );
  });

  it.each([0, 10])("leaves out the pings beside %d reads", (reads) => {
    const growth = { cnt_readlatency: 40, sum_readlatency: 4_000, cnt_jobs_read_per_namespace: reads };
    const mntr = (raw, poll) =>
      raw.replaceAll(/^zk_\w+_readlatency\t.*\n/gm, "") +
      Object.entries(growth)
        .map(([name, count]) => `zk_${name}\t${poll * count}\n`)
        .join("");
    const { counters, rows, assess } = pollTwice(zookeeper, "healthy", { mntr });
    expect(counters).toMatchObject({ requests: reads, busyMs: 100 * reads });
    expect(rows.map(({ name }) => name)).toEqual(reads === 0 ? [] : ["read", "/jobs"]);
    expect(assess().findings.some(({ code }) => code === "zookeeper/LatencyHigh")).toBe(reads > 0);
  });

  it.each([
    [0xfffff, ["watch limit/Near"]],
    [8 << 20, []],
    [0, []],
  ])("compares its largest response with a buffer of %d bytes", (maxBufferBytes, findings) => {
    const mntr = (raw) => raw.replace(/zk_max_client_response_size\t.*/, "zk_max_client_response_size\t1000000");
    expect(listFindingLevels(pollTwice(zookeeper, "healthy", { mntr }, { maxBufferBytes }).assess())).toEqual(findings);
  });
});
