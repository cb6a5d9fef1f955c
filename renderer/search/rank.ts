// Decides which search results match a text, and which of them comes first.
import { matchesSearch } from "../views/fleet/fleet-model";
import type { SearchResult } from "./search-result";

type Searched = Pick<SearchResult, "label" | "about" | "keywords">;

export interface ResultGroup<R extends Searched = SearchResult> {
  readonly title: string;
  readonly hits: readonly R[];
}

const maxResultsPerGroup = 8;

/** From the best kind of match to the worst. */
const matchers: readonly ((text: string, result: Searched) => boolean)[] = [
  (text, { label }) => normalize(label) === text,
  (text, { label }) => normalize(label).startsWith(text),
  (text, { keywords = "" }) => normalize(keywords).split(" ").includes(text),
  (text, { label }) => matchesSearch(text, [label]),
  (text, { label, keywords = "" }) => matchesSearch(text, [label, keywords]),
  (text, { label, about, keywords = "" }) => matchesSearch(text, [label, about, keywords]),
];

function normalize(text: string): string {
  return text.toLowerCase().replace("…", "").trim();
}

/** Keeps the matching results. The group with the best match comes first, and equal matches keep their order. */
export function rankResults<R extends Searched>(text: string, groups: readonly ResultGroup<R>[]): ResultGroup<R>[] {
  const wanted = normalize(text);
  const ranked = groups.map(({ title, hits }) => {
    const matches = hits
      .map((hit) => ({ hit, rank: matchers.findIndex((isMatch) => isMatch(wanted, hit)) }))
      .filter(({ rank }) => rank >= 0)
      .sort((one, other) => one.rank - other.rank);
    return { title, matches: matches.slice(0, maxResultsPerGroup) };
  });
  return ranked
    .filter(({ matches }) => matches.length > 0)
    .sort((one, other) => (one.matches[0]?.rank ?? 0) - (other.matches[0]?.rank ?? 0))
    .map(({ title, matches }) => ({ title, hits: matches.map(({ hit }) => hit) }));
}
