import { memo, type ReactElement } from "react";
import type { Message } from "../../../contract/i18n/message";
import type { Assessment } from "../../../contract/model/assessment";
import { compareSeverity } from "../../../contract/logic/level";
import type { FailureImpact, FaultTolerance } from "../../../contract/model/tolerance";
import { isSharedMessage } from "../../../contract/logic/traits";
import { useTranslator } from "../../i18n/translator";
import { useAutoRecoveryLabel } from "../../components/automatic-tag";
import { useLastRunDuration } from "../recovery/last-run-duration";

/** The maximum number of distinct failure outcomes shown. */
const maxOutcomes = 8;
const maxNames = 4;

interface FailureImpactProps extends Pick<Assessment, "clusterId" | "tolerances" | "ifGone"> {
  /** For each tolerance, what is missing if it is already exceeded. */
  readonly shortages: readonly (Message | null)[];
  readonly isCritical: boolean;
}

/** Shows the impact of losing each server, and how many more failures each component tolerates. */
export const FailureImpactCard = memo(function FailureImpactCard({
  clusterId,
  tolerances,
  ifGone,
  shortages,
  isCritical,
}: FailureImpactProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const isAutomatic = useAutoRecoveryLabel(clusterId) === "ui/auto-failover.on";
  return (
    <section className="card pad">
      <h2>{t(isCritical ? "report/if-gone" : "ui/what-if")}</h2>
      <ul className="events named outcomes">
        {groupByImpact(ifGone)
          .slice(0, maxOutcomes)
          .map(({ members, level, outcome, notes = [], action }) => (
            <li key={members[0]}>
              <span className="strong" title={members.join(", ")}>
                {members.slice(0, maxNames).join(", ")}
                {members.length > maxNames && ` ${t("ui/and-more", { count: members.length - maxNames })}`}
              </span>
              <span className={level === "ok" ? undefined : "told"} data-level={level}>
                {translateMessage(
                  isAutomatic && isSharedMessage(outcome, "gone.by-hand")
                    ? { ...outcome, code: "ui/gone.automatic" }
                    : outcome,
                )}
                {notes.length > 0 && (
                  <span className="dim small" style={{ display: "block" }}>
                    {notes.map((one) => translateMessage(one)).join(" ")}
                  </span>
                )}
                {action !== undefined && <LastRunDuration clusterId={clusterId} action={action} />}
              </span>
            </li>
          ))}
      </ul>
      <ul className="events named">
        {tolerances.map((one, at) => (
          <ToleranceRow key={JSON.stringify(one.object)} {...one} shortage={shortages[at] ?? null} />
        ))}
      </ul>
    </section>
  );
});

function LastRunDuration({
  clusterId,
  action,
}: {
  readonly clusterId: string;
  readonly action: string;
}): ReactElement | null {
  const text = useLastRunDuration(clusterId, action);
  return text === null ? null : <span className="dim small">{text}</span>;
}

function ToleranceRow({
  object,
  tolerates,
  needs,
  has,
  isAside,
  shortage,
}: FaultTolerance & { readonly shortage: Message | null }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const isExhausted = tolerates !== null && tolerates <= 0;
  const level = tolerates === null ? "unknown" : tolerates < 0 ? "critical" : "watch";

  return (
    <li title={has === null ? undefined : t("ui/needs-has", { needs, has })}>
      <span>{translateMessage(object)}</span>
      {tolerates === null || isExhausted ? (
        <span className={isAside ? undefined : isExhausted ? "told strong" : "told"} data-level={level}>
          {shortage === null
            ? t(isExhausted ? "ui/tolerates-none" : "ui/tolerates-unknown")
            : translateMessage(shortage)}
        </span>
      ) : (
        <span className="strong">{t("ui/tolerates", { count: tolerates })}</span>
      )}
    </li>
  );
}

/** Groups servers whose failure has the same impact, most severe first. */
function groupByImpact(
  all: readonly FailureImpact[],
): readonly (Omit<FailureImpact, "member"> & { readonly members: readonly string[] })[] {
  const groups = new Map<string, FailureImpact[]>();
  for (const one of all) {
    const key = JSON.stringify([one.level, one.outcome, one.notes]);
    groups.set(key, [...(groups.get(key) ?? []), one]);
  }
  return [...groups.values()]
    .flatMap((group) => (group[0] === undefined ? [] : [{ ...group[0], members: group.map(({ member }) => member) }]))
    .sort((one, other) => compareSeverity(one.level, other.level));
}
