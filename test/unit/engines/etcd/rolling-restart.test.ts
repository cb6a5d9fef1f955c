import { expect, it } from "vitest";
import type { Engine } from "../../../../main/engines/api/engine";
import { createEtcdProbes, type EtcdProbes } from "../../../../main/engines/etcd/reading/probes";
import { etcdConditionChecks } from "../../../../main/engines/etcd/recovery/conditions";
import { rollingRestart } from "../../../../main/engines/etcd/recovery/rolling-restart";
import { etcdSettings } from "../../../../main/engines/etcd/settings";
import { findEtcdLeader, buildEtcdSnapshot, type EtcdSnapshot } from "../../../../main/engines/etcd/snapshot";
import { replayCase } from "../../../../tools/record/case";

const parts = { id: "etcd", settings: etcdSettings, reading: { probes: createEtcdProbes } };
const recorded = (name: string): EtcdSnapshot =>
  buildEtcdSnapshot(replayCase(parts as unknown as Engine<typeof etcdSettings, EtcdProbes, unknown>, name));

it("a rolling restart never stops the current leader, even after a new election", () => {
  const now = recorded("healthy");
  const leading = findEtcdLeader(now)?.member;
  const stops = rollingRestart.plan(now, "all").steps.filter(({ title }) => title.code === "etcd/step.stop");
  const refused = (seen: EtcdSnapshot): readonly unknown[] =>
    stops
      .filter(({ preconditions }) =>
        preconditions.some(
          ({ code, facts }) => etcdConditionChecks[code]?.(seen, facts)?.code === "etcd/no-other-leader",
        ),
      )
      .map(({ title }) => title.facts["member"]);
  expect(stops).toHaveLength(3);
  expect(refused(now)).toEqual([leading]);
  const later = recorded("healthy-fragmented");
  expect(findEtcdLeader(later)?.member).not.toBe(leading);
  expect(refused(later)).toEqual([findEtcdLeader(later)?.member]);
});
