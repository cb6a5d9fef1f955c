import { memo, type ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import { bySeverity } from "../../../contract/logic/level";
import type { IfGone, Tolerance } from "../../../contract/model/tolerance";
import { useWords } from "../../i18n/words";
import { useLastTime } from "../recovery/last-time";

/** The maximum number of distinct failure outcomes shown. */
const mostOutcomes = 8;
const mostNames = 4;

/** Shows the impact of losing each server, and how many more failures each component tolerates. */
export const WhatIf = memo(function WhatIf({
  clusterId,
  tolerances,
  ifGone,
}: Pick<Assessment, "clusterId" | "tolerances" | "ifGone">): ReactElement {
  const { word, said } = useWords();
  return (
    <section className="card pad">
      <h2>{word("ui/what-if")}</h2>
      <ul className="events named outcomes">
        {alike(ifGone)
          .slice(0, mostOutcomes)
          .map(({ members, level, outcome, notes = [], action }) => (
            <li key={members[0]}>
              <span className="strong" title={members.join(", ")}>
                {members.slice(0, mostNames).join(", ")}
                {members.length > mostNames && ` ${word("ui/and-more", { count: members.length - mostNames })}`}
              </span>
              <span className={level === "ok" ? undefined : "told"} data-level={level}>
                {said(outcome)}
                {notes.length > 0 && (
                  <span className="dim small" style={{ display: "block" }}>
                    {notes.map((one) => said(one)).join(" ")}
                  </span>
                )}
                {action !== undefined && <LastTime clusterId={clusterId} action={action} />}
              </span>
            </li>
          ))}
      </ul>
      <ul className="events named">
        {tolerances.map((one) => (
          <ToleranceRow key={JSON.stringify(one.object)} {...one} />
        ))}
      </ul>
    </section>
  );
});

function LastTime({ clusterId, action }: { readonly clusterId: string; readonly action: string }): ReactElement | null {
  const told = useLastTime(clusterId, action);
  return told === null ? null : <span className="dim small">{told}</span>;
}

function ToleranceRow({ object, tolerates, needs, has, isAside }: Tolerance): ReactElement {
  const { word, said } = useWords();
  const isSpent = tolerates !== null && tolerates <= 0;
  const level = tolerates === null ? "unknown" : tolerates < 0 ? "critical" : "watch";
  const words = { unknown: "ui/tolerates-unknown", critical: "ui/tolerates-lost", watch: "ui/tolerates-none" } as const;
  return (
    <li title={has === null ? undefined : word("ui/needs-has", { needs, has })}>
      <span>{said(object)}</span>
      {tolerates === null || isSpent ? (
        <span className={isAside ? undefined : isSpent ? "told strong" : "told"} data-level={level}>
          {word(words[level])}
        </span>
      ) : (
        <span className="strong">{word("ui/tolerates", { count: tolerates })}</span>
      )}
    </li>
  );
}

/** Groups servers whose failure has the same impact, most severe first. */
function alike(all: readonly IfGone[]): readonly (Omit<IfGone, "member"> & { readonly members: readonly string[] })[] {
  const groups = new Map<string, IfGone[]>();
  for (const one of all) {
    const key = JSON.stringify([one.level, one.outcome, one.notes]);
    groups.set(key, [...(groups.get(key) ?? []), one]);
  }
  return [...groups.values()]
    .flatMap((group) => (group[0] === undefined ? [] : [{ ...group[0], members: group.map(({ member }) => member) }]))
    .sort((one, other) => bySeverity(one.level, other.level));
}
