// The blocks that refuse writes while the cluster's colour may be green.
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { FindingGroup } from "../../api/findings";
import { getDetailValue } from "../../shared/rest/details";
import { checkDiskBlock } from "./diagnostics";
import { blockIds } from "../reading/layout";
import { listBlockedIndices } from "../model/shards";
import type { SearchSnapshot } from "../snapshot";
import { createClusterRule } from "./common";

type Layout = NonNullable<SearchSnapshot["layout"]>;

/** Lists the indices that someone has made read-only, apart from a lifecycle policy. */
function listWriteBlockedIndices(layout: Layout): readonly string[] {
  const managed = layout.managedIndices && getDetailValue(layout.managedIndices);
  return listBlockedIndices(layout, blockIds.indexWrite, blockIds.indexReadOnly).filter(
    (one) => managed?.has(one) !== true,
  );
}

/** Turns `graylog_12` or `logs-2026.05.01` into the pattern of its series. */
function getSeriesPattern(index: string): string {
  return index.replace(/\d+(?:[._-]\d+)*/g, "*");
}

const compareNames = new Intl.Collator("en", { numeric: true }).compare;

/** Graylog, Kibana and OpenSearch's ISM block an index once a later one of its series takes the writes. */
function splitByRotation(layout: Layout): { readonly rotated: readonly string[]; readonly current: readonly string[] } {
  const blocked = listWriteBlockedIndices(layout);
  if (blocked.length === 0) return { rotated: [], current: [] };
  const open = [...new Set(layout.shards.map(({ index }) => index))].filter((index) => !layout.blocks.has(index));
  const lastOpen = new Map(open.toSorted(compareNames).map((index) => [getSeriesPattern(index), index]));
  const isRotated = (index: string): boolean => compareNames(index, lastOpen.get(getSeriesPattern(index)) ?? "") < 0;
  return { rotated: blocked.filter(isRotated), current: blocked.filter((index) => !isRotated(index)) };
}

export const blockFindings = {
  "elasticsearch/ClusterReadOnly": {
    level: "critical",
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
    find: createClusterRule((_layout, { view, master }) => {
      const has = (id: string): boolean => view?.blockIds.includes(id) === true;
      if (!has(blockIds.clusterReadOnly) && !has(blockIds.clusterReadOnlyAllowDelete)) return null;
      const setting = `cluster.blocks.${has(blockIds.clusterReadOnly) ? "read_only" : "read_only_allow_delete"}`;
      return { facts: { setting }, evidence: master?.view.evidence.id };
    }),
  },
  "elasticsearch/IndexCreationBlocked": {
    level: "degraded",
    consequences: ["some-clients-refused eventually"],
    checks: "states-its-cause",
    find: createClusterRule((_layout, { view, master }) =>
      view?.blockIds.includes(blockIds.createIndex) === true ? { facts: {}, evidence: master?.view.evidence.id } : null,
    ),
  },
  "elasticsearch/IndicesBlockedByDisk": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: [checkDiskBlock],
    find: createClusterRule((layout) => {
      const indices = listBlockedIndices(layout, blockIds.diskFull);
      return indices.length === 0 ? null : { facts: { count: indices.length, indices: formatNameList(indices) } };
    }),
  },
  "elasticsearch/IndicesWriteBlocked": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: createClusterRule((layout) => {
      const indices = splitByRotation(layout).current;
      if (indices.length === 0) return null;
      // A block on a further index is reported again.
      const dismissalCode = `write-blocks-${indices.length}`;
      return { facts: { count: indices.length, indices: formatNameList(indices), dismissalCode } };
    }),
  },
  // A numbered name does not prove a rotation, so it is a warning until it is accepted for those patterns.
  "elasticsearch/OldIndicesWriteBlocked": {
    level: "watch",
    consequences: [],
    checks: "states-its-cause",
    find: createClusterRule((layout) => {
      const patterns = [...new Set(splitByRotation(layout).rotated.map(getSeriesPattern))].sort();
      return patterns.length === 0 ? null : { facts: { patterns: formatNameList(patterns) } };
    }),
  },
} satisfies FindingGroup<"elasticsearch", SearchSnapshot>;
