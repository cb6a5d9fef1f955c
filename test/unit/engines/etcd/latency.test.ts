import { expect, it } from "vitest";
import { etcd } from "../../../../main/engines/etcd";
import { editCase, readAdvice } from "../../../support/field-cases";

it.each([
  ["healthy", "etcd_disk_wal_fsync_duration_seconds", "etcd/FsyncSlow", 8_192],
  ["leader-changing", "etcd_network_peer_round_trip_time_seconds", "etcd/PeersSlow", 3_276.8],
])("in %s, a latency beyond the last bound of %s is shown as more than that bound", (name, metric, code, boundMs) => {
  const lastBucket = new RegExp(`^(${metric}_bucket\\{.*le="\\+Inf"\\}) \\d+$`, "gm");
  const seen = editCase(etcd, name, (raw) => raw.replace(lastBucket, "$1 900000")).assess();
  const findings = seen.findings.filter((one) => one.code === code);
  expect(findings[0]?.facts["tookMs"]).toBeCloseTo(boundMs);
  expect(readAdvice({ ...seen, findings })).toContain("percentile is more than");
});
