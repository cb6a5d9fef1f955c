import type { Consequence } from "../../../contract/model/consequence";
import type { Finding } from "../../../contract/model/health";
import type { DeclaredConsequences } from "./findings";

export type ConsequenceTable = Readonly<Record<string, DeclaredConsequences>>;

export function lookUpConsequences(
  table: ConsequenceTable,
  { code, level, mayBeCritical }: Pick<Finding, "code" | "level" | "mayBeCritical">,
): Consequence[] {
  const declared = table[code] ?? [];
  if (!("usually" in declared)) return [...declared];
  return [...(level === "critical" || mayBeCritical === true ? declared.ifCritical : declared.usually)];
}
