import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { kafka } from "../../../../main/engines/kafka";
import { findMetricsSource } from "../../../../main/engines/kafka/reading/metrics-source";
import {
  countBytesSentByBusiestInterface,
  createTrafficProbe,
  networkProbe,
} from "../../../../main/engines/kafka/reading/traffic";
import { editCase } from "../../../support/field-cases";

const listMetric = ({ members }: Assessment, name: string) =>
  members.map(({ figures }) => figures.find((one) => one.name === `kafka/figure.${name}`)!.figure);

describe("bytes in and out", () => {
  it.each(["bytesIn", "bytesOut"])("%s is read through JMX, Jolokia and the exporter", (name) => {
    const rates = listMetric(editCase(kafka, "healthy-2").assess(), name);
    expect(rates.map((one) => one.state === "known" && Number(one.value) > 0)).toEqual([true, true, true]);
  });

  it("are missing with a reason, and cost no health, if the source fails", () => {
    const seen = editCase(kafka, "healthy-2").fail(/./, ["traffic"], "wire/silent").assess();
    expect(listMetric(seen, "bytesIn")[0]).toMatchObject({ state: "missing", reason: { code: "wire/silent" } });
    expect(seen.level).toBe("ok");
  });

  it("are replaced by the growth of the logs if the broker has no source", () => {
    const seen = editCase(kafka, "healthy-2").set(/./, { metricsSource: "" }).answer(/./, "traffic", "").assess();
    expect(listMetric(seen, "bytesIn")[0]).toMatchObject({ reason: { code: "kafka/no-metrics-source" } });
    expect(listMetric(seen, "logGrowth").map((one) => one.state === "known" && Number(one.value) > 0)).toEqual([
      true,
      true,
      true,
    ]);
  });
});

describe("the Prometheus exporter", () => {
  const settings = { metricsSource: "prometheus", metricsHost: "", metricsPort: 1, metricsUser: "" };
  const parse = (body: string) => createTrafficProbe({ settings } as never)!.parse(`HTTP/1.1 200 OK\n\n${body}`);

  it.each(["bytes%s_total", "bytes%spersec_count", "Bytes%sPerSec_Count"])(
    "is read if its rules name the counters %s",
    (name) => {
      const format = (direction: string, rest: string) =>
        `kafka_server_brokertopicmetrics_${name.replace("%s", direction)}${rest}\n`;
      const body = format("in", '{topic="orders",} 1.0') + format("in", " 1.5E3") + format("out", '{env="prod"} 7.0');
      expect(parse(body)).toEqual({ inBytes: 1_500, outBytes: 7, requests: null });
    },
  );

  it("is not taken to report zero if it publishes only rates", () => {
    expect(() => parse("kafka_server_brokertopicmetrics_bytesinpersec_oneminuterate 3.0\n")).toThrow(
      "kafka/traffic-not-exported",
    );
  });
});

it("counts the bytes that a host sends once, although they pass a bond and its member", () => {
  const read = (sent: number) =>
    networkProbe.parse(
      `Inter-|   Receive\n face |bytes\n${["lo", "bond0", "eth0"].map((name) => `  ${name}: 5 1 0 0 0 0 0 0 ${name === "lo" ? 9 * sent : sent} 2 0 0 0 0 0 0\n`).join("")}`,
    );
  expect(countBytesSentByBusiestInterface(read(100), read(300))).toBe(200);
  expect(countBytesSentByBusiestInterface(read(300), read(100))).toBeNull();
});

const jmx = "-Dcom.sun.management.jmxremote";

it.each([
  [`${jmx}.port=9999 ${jmx}.authenticate=false ${jmx}.ssl=false`, "jmx 127.0.0.1 9999"],
  [`${jmx}.authenticate=false ${jmx}.ssl=false`, " 127.0.0.1 0"],
  [`${jmx}.port=9999 -javaagent:/a/jmx_prometheus_javaagent.jar=10.0.0.1:7071:/c.yml`, "prometheus 10.0.0.1 7071"],
  ["-javaagent:/a/jolokia-jvm.jar", "jolokia 127.0.0.1 8778"],
  ["-javaagent:/a/jolokia-jvm.jar=host=*,port=7777", "jolokia 127.0.0.1 7777"],
  ["-javaagent:/a/jolokia-jvm.jar=port=7777,user=u,password=p", " 127.0.0.1 0"],
])("finds the metrics source in %s", (words, expected) => {
  const found = findMetricsSource({ argv: ["java", ...words.split(" ")], service: { kind: "plain" } } as never);
  expect(`${found.metricsSource} ${found.metricsHost} ${found.metricsPort}`).toBe(expected);
});
