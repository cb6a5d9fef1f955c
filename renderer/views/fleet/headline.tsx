import type { ReactElement } from "react";
import { useTranslator } from "../../i18n/translator";
import type { FleetStatusGroups } from "./fleet-model";

/** The fleet page's heading, which states how many clusters are critical or need attention. */
export function FleetHeadline({
  parts,
  isRead,
}: {
  readonly parts: FleetStatusGroups;
  readonly isRead: boolean;
}): ReactElement {
  const { t } = useTranslator();
  const { critical, needLook, unread, well } = parts;
  if (!isRead) return <h1>{t("ui/loading")}</h1>;
  if (critical.length + needLook.length + unread.length + well.length === 0) return <h1>{t("ui/empty")}</h1>;
  if (critical.length + needLook.length === 0)
    return <h1>{t(unread.length === 0 ? "ui/all-well" : "ui/are-unread", { count: unread.length })}</h1>;
  return (
    <h1 aria-live="polite">
      {critical.length > 0 && (
        <span className="told" data-level="critical">
          {t(critical.every(({ staleAfterMs }) => staleAfterMs <= 0) ? "ui/were-critical" : "ui/are-critical", {
            count: critical.length,
          })}
        </span>
      )}
      {critical.length > 0 && needLook.length > 0 && t("ui/comma")}
      {needLook.length > 0 && t(critical.length > 0 ? "ui/more-need-look" : "ui/need-look", { count: needLook.length })}
      {unread.length > 0 && t("ui/comma") + t("ui/more-unread", { count: unread.length })}
    </h1>
  );
}
