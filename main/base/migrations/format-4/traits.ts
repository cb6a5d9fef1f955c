// Adds the kinds and traits that the first releases did not store, from the names of what they did store.
import type { Assessment } from "../../../../contract/model/assessment";
import type { TraitTable } from "../../../../contract/model/traits";
import { isRecord } from "../../files/format-version";
import { inferStoredKind, listStoredTraits } from "./stored-names";

/** Returns a copy of any stored JSON in which every finding has a kind and traits. */
export function addFindingTraits<T>(value: T): T {
  // The casts are safe because only optional keys of a finding are added.
  if (Array.isArray(value)) return value.map(addFindingTraits) as T;
  if (!isRecord(value)) return value;
  const copy = Object.fromEntries(Object.entries(value).map(([name, own]) => [name, addFindingTraits(own)]));
  const { code } = copy;
  if (typeof code !== "string" || !("explainedBy" in copy && "subject" in copy)) return copy as T;
  return { kind: inferStoredKind(code), traits: listStoredTraits(code, "finding"), ...copy } as T;
}

export function addAssessmentTraits(stored: Assessment): Assessment {
  const members = stored.members.map((member) =>
    member.role.state === "known"
      ? { roleTraits: listStoredTraits(String(member.role.value), "role"), ...member }
      : member,
  );
  return { ...addFindingTraits(stored), members, traits: stored.traits ?? buildTraitTable(stored) };
}

function buildTraitTable(assessment: Assessment): TraitTable {
  const entries = [...new Set(listTexts(assessment))].map((code) => [code, listStoredTraits(code, "other")] as const);
  return Object.fromEntries(entries.filter(([, traits]) => traits.length > 0));
}

function listTexts(value: unknown): readonly string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) return value.flatMap(listTexts);
  return isRecord(value) ? [...Object.keys(value), ...Object.values(value).flatMap(listTexts)] : [];
}
