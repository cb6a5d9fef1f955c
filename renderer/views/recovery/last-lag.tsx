import type { ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import { formatUnit } from "../../../contract/i18n/format";
import { seriesId } from "../../../contract/model/history";
import { handsOver } from "../../../contract/logic/topology-of";
import { useWords } from "../../i18n/words";
import { clockTime } from "../../charts/time-model";
import type { Wanted } from "../../state/place";
import { useHistory } from "../../state/use-history";
import { lagFigures, lagLast, lagNow, type Lag } from "./lag-model";

const backMs = 86_400_000;

/**
 * Describes the failover candidate's last known lag, which indicates the possible data loss. Returns null for other
 * recoveries or if no lag was recorded.
 */
export function useLastLag(assessment: Assessment, { action, target: member }: Wanted, untilMs: number): string | null {
  const { word, language } = useWords();
  const own = assessment.members.find((one) => one.member === member)?.figures ?? [];
  const figures = handsOver(action) ? lagFigures(own) : [];
  const series = figures.map(({ name }) => seriesId({ kind: "member", name: member, figure: name }));
  const history = useHistory(assessment.clusterId, series, backMs);
  if (figures.length === 0) return null;
  const told = ({ bytes, ms }: Lag): string =>
    ms === null ? formatUnit(bytes, "bytes", language) : word("ui/lag-both", { bytes, ms });
  const now = untilMs >= assessment.takenAt ? lagNow(figures) : null;
  if (now !== null) return word("ui/lag-now", { member, lag: told(now) });
  const last = lagLast(history?.series ?? [], untilMs);
  return last && word("ui/lag-last", { member, lag: told(last), at: clockTime(last.atMs, untilMs, language, true) });
}

/** Shows the last known lag as a list item, or nothing if it is unknown. */
export function LastLag({
  text,
  sign,
}: {
  readonly text: string | null;
  readonly sign: ReactElement;
}): ReactElement | null {
  return text === null ? null : (
    <li>
      {sign}
      <span>{text}</span>
    </li>
  );
}
