import { basename } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** The files of scenarios whose clusters keep both processors busy, the longest first. */
export const heavyLabs = ["hdfs", "kafka", "cassandra", "yarn", "by-rack", "kafka-3", "cassandra-4"];

/** The longest first, so that none is left alone at the end. */
const first = [
  ...heavyLabs,
  "postgresql",
  "patroni",
  "planned-work",
  "redis-sentinel",
  "redis-cluster",
  "kept-down",
  "etcd",
  "zookeeper",
];

export class LabOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const placeOf = ({ moduleId }: TestSpecification): number => {
      if (!moduleId.includes("/test/live/")) return -1;
      const at = first.indexOf(basename(moduleId, ".test.ts"));
      return at < 0 ? first.length : at;
    };
    return (await super.sort(files)).toSorted((one, other) => placeOf(one) - placeOf(other));
  }
}
