// Names the indices that hold most of the shards or scroll contexts. The findings' own remedies apply.
import { groupBy } from "../../../../../contract/logic/lists";
import type { Probe } from "../../../../remote/probe/probe";
import type { Check } from "../../../api/investigation";
import { createCause, selectSubject } from "../../../shared/investigate/causes";
import { buildGetCall } from "../../../shared/rest/details";
import { readOwnNode } from "../../reading/node";
import { listEntries } from "../../reading/response";
import { blockIds } from "../../reading/layout";
import { buildLogin, type SearchMemberConfig } from "../../settings";
import { findNode, type SearchSnapshot } from "../../snapshot";

export interface Holder {
  readonly index: string;
  readonly count: number;
}

const scrollsPath = "/_nodes/_local/stats/indices/search?level=indices&filter_path=nodes.*.indices.**.scroll_current";

/** Indices that differ only in a date, a number or a UUID count as one. */
export function nameIndexSeries(index: string): string {
  return index.replace(/(?:[\da-f]{8}-[\da-f-]{27}|\d[\d._-]*)$/, "*");
}

/** Closed indices do not count towards the limit. */
export function listShardHolders({ layout }: SearchSnapshot): readonly Holder[] {
  const open = layout?.shards.filter(({ index }) => !layout.blocks.get(index)?.includes(blockIds.closed)) ?? [];
  const patterns = open.flatMap(({ index, copies }) => copies.map(() => nameIndexSeries(index)));
  return groupBy(patterns, String).map((group) => ({ index: group[0], count: group.length }));
}

export const checkShardHolders: Check<SearchSnapshot> = ({ snapshot }) => {
  const largest = findLargest(listShardHolders(snapshot));
  if (largest === undefined) return Promise.resolve({});
  return Promise.resolve({
    causes: [createCause("elasticsearch/cause.most-shards", { ...largest }, { repair: null })],
  });
};

export const checkScrollHolders: Check<SearchSnapshot> = async (inquiry) => {
  const node = findNode(inquiry.snapshot, selectSubject(inquiry)[0]?.member ?? "");
  if (node === null) return {};
  const scrolls = await inquiry.read(node.node, createScrollsProbe(node.memberConfig));
  if (scrolls.kind !== "value") return { unread: [scrolls.reason] };
  const largest = findLargest(scrolls.value);
  if (largest === undefined) return {};
  return { causes: [createCause("elasticsearch/cause.most-scrolls", { ...largest }, { repair: null })] };
};

export function createScrollsProbe({ settings }: SearchMemberConfig): Probe<readonly Holder[]> {
  return { ask: buildGetCall(buildLogin(settings), scrollsPath), parse: parseScrolls };
}

/** `{"nodes":{"ZkwM…":{"indices":{"indices":{"logs":{"search":{"scroll_current":480}}}}}}}` */
function parseScrolls(text: string): readonly Holder[] {
  const indices = readOwnNode("the scroll contexts", text)[1].object("indices").objectOrNull("indices");
  return listEntries(indices).map(([index, one]) => ({ index, count: one.object("search").count("scroll_current") }));
}

function findLargest(holders: readonly Holder[]): Holder | undefined {
  return holders.filter(({ count }) => count > 0).toSorted((one, other) => other.count - one.count)[0];
}
