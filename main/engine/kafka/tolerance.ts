import { sentence } from "../../../contract/i18n/message";
import type { Tolerance } from "../../../contract/model/tolerance";
import { votingTolerance } from "../shared/voting";
import { kafkaVoting, quorumEvidence } from "./quorum";
import type { Racks } from "./racks";
import { usesZooKeeper, type KafkaSnapshot } from "./snapshot";

/**
 * Computes how many more servers can fail before the controllers lose their majority, and before a partition rejects
 * `acks=all` writes.
 */
export function kafkaTolerance(snapshot: KafkaSnapshot): readonly Tolerance[] {
  const { layout, partitions, racks } = snapshot;
  const isWhole = partitions.every(({ least }) => least !== null);
  const judged = partitions.map(({ inSync, least, leader }) => ({
    least: least ?? 0,
    has: leader < 0 ? 0 : inSync.length,
  }));
  const [weakest] = isWhole ? judged.sort((one, other) => one.has - one.least - (other.has - other.least)) : [];
  const evidence = layout === null ? [] : [layout.from.layout.evidence.id, layout.from.configs.evidence.id];
  return [
    ...(usesZooKeeper(snapshot) ? [] : votingTolerance("kafka", kafkaVoting, snapshot, quorumEvidence(snapshot))),
    {
      object: sentence("kafka/tolerance.writes"),
      needs: weakest?.least ?? 0,
      has: weakest?.has ?? null,
      tolerates: weakest === undefined ? null : weakest.has - weakest.least,
      limitingDomain: null,
      evidence,
    },
    ...(racks === null ? [] : [rackTolerance(racks, evidence)]),
  ];
}

/** Builds the rack tolerance, which is shown separately from the other entries because they count servers. */
function rackTolerance({ count, tolerates }: Racks, evidence: Tolerance["evidence"]): Tolerance {
  const [needs, has] = tolerates === null ? [0, null] : [count - tolerates, count];
  return {
    object: sentence("kafka/tolerance.racks"),
    needs,
    has,
    tolerates,
    limitingDomain: null,
    evidence,
    isAside: true,
  };
}
