import { memo, type ReactElement } from "react";
import type { ConsistencyDetailsTable } from "../../../contract/model/consistency";
import type { TraitTable } from "../../../contract/model/traits";
import { useTranslator } from "../../i18n/translator";
import { listQueueUsage } from "./balance-model";

const maxQueues = 8;

/** Draws the memory that each YARN queue uses against its guaranteed capacity, the busiest queue first. */
export const QueueUsageCard = memo(function QueueUsageCard({
  table,
  traits,
}: {
  readonly traits: TraitTable | undefined;
  readonly table: ConsistencyDetailsTable;
}): ReactElement | null {
  const { t } = useTranslator();
  const all = listQueueUsage(traits, table);
  if (all.length === 0) return null;
  const top = Math.max(1, ...all.map(({ share }) => share));
  return (
    <section className="card pad stack tight" aria-label={t("ui/balance.queues")}>
      <h2>{t("ui/balance.queues")}</h2>
      <div className="queue-usage">
        {all.slice(0, maxQueues).map(({ queue, usedBytes, guaranteedBytes, share }) => (
          <div key={queue}>
            <span className="strong cut" title={queue}>
              {queue}
            </span>
            <span className="bar" aria-hidden>
              <div data-level={share > 1 ? "watch" : undefined} style={{ width: `${(100 * share) / top}%` }} />
            </span>
            <span className="small nowrap">{t("ui/balance.queue-use", { usedBytes, guaranteedBytes })}</span>
          </div>
        ))}
      </div>
      {all.length > maxQueues && <p className="dim small">{t("ui/and-more", { count: all.length - maxQueues })}</p>}
    </section>
  );
});
