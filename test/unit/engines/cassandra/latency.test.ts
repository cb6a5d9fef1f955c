import { expect, it } from "vitest";
import { cassandra } from "../../../../main/engines/cassandra";
import { createJvmProbe } from "../../../../main/engines/cassandra/reading/jvm";
import { listCassandraMembers } from "../../../../main/engines/cassandra/views/members";
import { buildCassandraSnapshot } from "../../../../main/engines/cassandra/snapshot";
import { readResponse, replayCase } from "../../../../tools/record/case";

type Totals = Record<string, readonly [count: number, microseconds: number]>;

/** The recordings have no request counters, so their beans are added to both recorded JMX responses of a node. */
function readLatencies(before: Totals, now: Totals) {
  const members = cassandra.open((opened) => replayCase(opened, "repair-interrupted")) as unknown as Parameters<
    typeof buildCassandraSnapshot
  >[0];
  const first = members[0]!;
  const addBeans = (readings: typeof first.readings, prefix: string, totals: Totals) => {
    const { beans } = JSON.parse(readResponse("cassandra", "repair-interrupted", "cs1", "jvm", prefix)) as {
      beans: object[];
    };
    for (const [scope, [count, microseconds]] of Object.entries(totals)) {
      const name = `org.apache.cassandra.metrics:type=ClientRequest,scope=${scope},name=`;
      beans.push({ name: `${name}Latency`, Count: count }, { name: `${name}TotalLatency`, Count: microseconds });
    }
    const value = createJvmProbe(first.memberConfig).parse(JSON.stringify({ beans }));
    return { ...readings, jvm: { kind: "value" as const, value, evidence: readings.jvm.evidence } };
  };
  const altered = {
    ...first,
    readings: addBeans(first.readings, "", now),
    previous: addBeans(first.previous!, "previous ", before),
  };
  return listCassandraMembers(buildCassandraSnapshot([altered]))[0]!
    .figures.filter(({ name }) => name.endsWith("Latency"))
    .map(({ figure }) => (figure.state === "known" ? figure.value : `${figure.state} ${figure.reason.code}`));
}

it("computes the mean read and write latency between two readings, in milliseconds", () => {
  expect(
    readLatencies({ Read: [100, 900_000], Write: [10, 5_000] }, { Read: [140, 1_000_000], Write: [30, 13_000] }),
  ).toEqual([2.5, 0.4]);
});

it("gives a reason instead of zero if there were no requests, or a counter fell", () => {
  expect(readLatencies({ Read: [7, 900], Write: [10, 5_000] }, { Read: [7, 900], Write: [2, 800] })).toEqual([
    "none cassandra/no-requests",
    "missing cassandra/needs-two-readings",
  ]);
});

it("gives a reason if the node lacks the counters now, or lacked them before", () => {
  expect(readLatencies({}, { Write: [2, 800] })).toEqual([
    "missing cassandra/latency-not-reported",
    "missing cassandra/needs-two-readings",
  ]);
});
