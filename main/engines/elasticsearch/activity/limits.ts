import type { LimitReading } from "../../../../contract/model/limits";
import { type LimitEntry, listLimitsIn } from "../../shared/load/limits";
import { memoizeByObject } from "../../shared/memoize";
import type { CopyProgress } from "../reading/activity";
import { buildFieldLimitCommand, type MappedFields } from "../reading/mapped-fields";
import type { SearchSnapshot } from "../snapshot";

/** Lucene's `IndexWriter.MAX_DOCS`. */
const maxDocumentsPerShard = 2_147_483_519;
const maxListedShards = 10;

export function listSearchLimits({ master }: SearchSnapshot): readonly LimitReading[] {
  if (master === null) return [];
  const { member, readings } = master;
  return [
    ...listLimitsIn("elasticsearch/limit.fields", member, readings.mappedFields, listFieldLimits),
    ...listLimitsIn("elasticsearch/limit.documents", member, readings.copies, listDocumentLimits),
  ];
}

const listFieldLimits = memoizeByObject(({ indices, problem }: MappedFields): readonly LimitEntry[] => {
  const measured = indices.map((one) => ({
    subject: one.index,
    used: one.fieldCount,
    limit: one.limit,
    parts: "subject" as const,
    command: buildFieldLimitCommand(one),
  }));
  return problem === null ? measured : [...measured, { reason: problem }];
});

const listDocumentLimits = memoizeByObject((copies: readonly CopyProgress[]): readonly LimitEntry[] =>
  copies
    .flatMap(({ isPrimary, shard, index, documentCount: used }) =>
      isPrimary && used !== null
        ? { subject: shard, used, limit: maxDocumentsPerShard, parts: "subject" as const, facts: { index } }
        : [],
    )
    .toSorted((one, other) => other.used - one.used)
    .slice(0, maxListedShards),
);
