import type { LimitReading } from "../../../../contract/model/limits";
import { listLimitsIn } from "../../shared/load/limits";
import type { CassandraSnapshot } from "../snapshot";

/** The count is a histogram's upper bound, up to a fifth too high, so it only warns. Failing reads have their own finding. */
export function listCassandraLimits({ nodes }: CassandraSnapshot): readonly LimitReading[] {
  return nodes.flatMap(({ member, readings: { options, tombstones } }) => {
    const limit = options.kind === "value" ? options.value.maxTombstones : undefined;
    if (limit === undefined) return [];
    return listLimitsIn("cassandra/limit.tombstones", member, tombstones, (tables) =>
      [...tables]
        .filter(([, used]) => used > 0)
        .map(([subject, used]) => ({ subject, used, limit, parts: "subject", isWarningOnly: true })),
    );
  });
}
