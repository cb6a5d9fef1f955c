import { expect, it } from "vitest";
import { replayCase } from "../../../../tools/record/case";
import { findRecovery, openEngine } from "../redis/support";

it.each(["zookeeper", "etcd"])("%s: starting the cluster says why a server's state is unknown", (id) => {
  const engine = openEngine(id);
  const reason = { code: "ssh/deadline", facts: { node: "unread" } };
  const results = replayCase(engine, "quorum-lost");
  const hidden = results.findIndex(({ readings }) => readings.liveness.value.kind === "not-running");
  const { readings } = results[hidden];
  const liveness = { kind: "unavailable", reason, evidence: readings.liveness.evidence };
  const snapshot = engine.reading.snapshot(
    results.with(hidden, { ...results[hidden], readings: { ...readings, liveness } }),
  );

  const { warnings, blockers = [] } = findRecovery(`${id}/start-cluster`).plan(snapshot, "all", {}, () => null);
  const messages = [...blockers, ...warnings];
  const at = messages.findIndex(({ code }) => code === "outage/unseen");
  expect(messages.slice(at, at + 2)).toMatchObject([{ code: "outage/unseen" }, reason]);
});
