import { Alert } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { Fragment, type ReactElement, useState } from "react";
import type { ClusterSummary } from "../../../contract/model/assessment";
import { request } from "../../api";
import { NeedsRole } from "../../components/needs-role";
import { NoteForm } from "../../components/note-form";
import { Timestamp } from "../../components/time";
import { useTranslator } from "../../i18n/translator";
import { useTimeDerivedValue } from "../../state/clock";
import { useLastVisit } from "../../state/last-visit";
import { navigate, useStore } from "../../state/store";
import { useRefreshedReply } from "../incidents/use-incidents";
import { HandoverLine } from "./handover-line";
import { chooseHandoverDays, dayMs, handoverDays, listHandoverEntries } from "./handover-model";

const pageSize = 12;
const minuteMs = 60_000;
/** The incidents come from every cluster's history, so they are read again mainly when a level changes. */
const incidentRefreshMs = 5 * minuteMs;

/** Hands over a shift: what broke, what people and Evenkeel did, and the operators' notes. */
export function Handover({ fleet }: { readonly fleet: readonly ClusterSummary[] }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const lastVisitMs = useLastVisit(({ atMs }) => atMs);
  const [days, setDays] = useState(() => chooseHandoverDays(lastVisitMs, Date.now()));
  const [shownCount, setShownCount] = useState(pageSize);
  const [revision, setRevision] = useState(0);
  const fromMs = useTimeDerivedValue((nowMs) => Math.floor(nowMs / minuteMs) * minuteMs - days * dayMs);
  const [levels] = useDebouncedValue(fleet.map(({ level }) => level).join(), 2_000);
  const runs = Object.values(useStore((state) => state.runs));
  const listed = useRefreshedReply(`${days} ${levels}`, incidentRefreshMs, () =>
    request("incidents:list", { clusterId: null, fromMs }),
  );
  const noted = useRefreshedReply(`${days} ${revision}`, minuteMs, () => request("handover:list", { fromMs }));

  const { incidents, problems } = listed?.ok ? listed.value : { incidents: [], problems: [] };
  const failures = [listed, noted].flatMap((reply) => (reply?.ok === false ? reply.sentence : (reply?.failure ?? [])));
  const warnings = [...new Set([...failures, ...problems].map(translateMessage))];
  const entries = listHandoverEntries({ fleet, incidents, runs, notes: noted?.ok ? noted.value : [] }, fromMs);
  const firstSeenKey = entries.find(({ atMs }) => atMs < (lastVisitMs ?? 0))?.key;
  return (
    <section className="card pad stack tight" aria-label={t("ui/handover")}>
      <div className="row between wraps">
        <h2>{t("ui/handover")}</h2>
        <div className="row" role="group" aria-label={t("ui/history-span")}>
          {handoverDays.map((one) => (
            <button key={one} type="button" className="chip" aria-pressed={days === one} onClick={() => setDays(one)}>
              {t("ui/count-days", { count: one })}
            </button>
          ))}
        </div>
      </div>
      <NeedsRole request="handover:note">
        <NoteForm
          draftKey="handover"
          send={(text) => request("handover:note", { text })}
          reload={() => setRevision((count) => count + 1)}
        />
      </NeedsRole>
      {warnings.map((text) => (
        <Alert key={text} color="orange">
          {text}
        </Alert>
      ))}
      {entries.length === 0 && warnings.length === 0 && (
        <p className="dim">{t(listed === null ? "ui/loading" : "ui/handover.nothing")}</p>
      )}
      <ul className="events timed">
        {entries.slice(0, shownCount).map((entry) => (
          <Fragment key={entry.key}>
            {entry.key === firstSeenKey && lastVisitMs !== null && <LastVisit atMs={lastVisitMs} />}
            <HandoverLine entry={entry} />
          </Fragment>
        ))}
      </ul>
      {entries.length > shownCount && (
        <button type="button" className="plain-button link small" onClick={() => setShownCount(4 * shownCount)}>
          {t("ui/happened-more", { count: entries.length - shownCount })}
        </button>
      )}
    </section>
  );
}

function LastVisit({ atMs }: { readonly atMs: number }): ReactElement {
  const { t } = useTranslator();
  return (
    <li className="dim">
      <Timestamp atMs={atMs} />
      <span />
      <button
        type="button"
        className="plain-button link"
        title={t("ui/look-back.hint")}
        onClick={() => navigate({ kind: "fleet", atMs })}
      >
        {t("ui/handover.last-visit")}
      </button>
    </li>
  );
}
