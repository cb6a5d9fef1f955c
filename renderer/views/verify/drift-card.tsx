import { Button, Group, Stack } from "@mantine/core";
import { memo, useCallback, useEffect, useState, type ReactElement } from "react";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import type { DriftEntry, DriftReport } from "../../../contract/model/verification";
import { buildSubjectKey, describeAcceptance, describeDifference } from "../../../contract/logic/acceptance";
import { request } from "../../api";
import { AcceptButton } from "../../components/accept-button";
import { Timestamp } from "../../components/time";
import { useTranslator } from "../../i18n/translator";
import { useLastReply } from "../../state/use-last-reply";
import { GuideDialog } from "./guide-dialog";

const maxGaps = 5;

export const DriftCard = memo(function DriftCard({ clusterId }: { readonly clusterId: string }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [{ value: report, problem }, show] = useLastReply<DriftReport>();
  const [isReading, setReading] = useState(true);
  const read = useCallback(
    (isFresh: boolean): void =>
      void request("drift:read", { clusterId, isFresh }).then((reply) => {
        show(reply);
        setReading(false);
      }),
    [clusterId, show],
  );
  useEffect(() => read(false), [read]);
  const compareAgain = (): void => {
    setReading(true);
    read(true);
  };
  const { entries = [], gaps = [], serverCount = 0 } = report ?? {};
  const count = entries.filter(({ acceptance }) => acceptance === null).length;
  return (
    <section className="card" data-control="drift" tabIndex={-1}>
      <div className="card-head">
        <h2>{t("verify/drift.title")}</h2>
        <Group gap="xs">
          {report !== null && (
            <span className="dim small">
              <Timestamp atMs={report.takenAt} />
            </span>
          )}
          <Button size="xs" variant="default" disabled={isReading} onClick={compareAgain}>
            {t("verify/drift.again")}
          </Button>
        </Group>
      </div>
      <Stack gap={4} p={14}>
        {problem !== null && (
          <p role="alert" className="told" data-level="degraded">
            {translateMessage(problem)}
          </p>
        )}
        {isReading && <p>{t("verify/drift.reading")}</p>}
        {!isReading && report !== null && (
          <p>
            {serverCount === 0
              ? t("verify/drift.none-read")
              : t("verify/drift.summary", { count, serverCount, acceptedCount: entries.length - count })}
          </p>
        )}
        {gaps.slice(0, maxGaps).map(({ member, source, reason }) => (
          <p key={member} className="dim small">
            {t(`verify/drift.gap.${source}`, { member })} {translateMessage(reason)}
          </p>
        ))}
        {gaps.length > maxGaps && <p className="dim small">{t("ui/and-more", { count: gaps.length - maxGaps })}</p>}
      </Stack>
      {entries.length > 0 && <DriftTable entries={entries} clusterId={clusterId} changed={() => read(false)} />}
    </section>
  );
});

function DriftTable({
  entries,
  clusterId,
  changed,
}: {
  readonly entries: readonly DriftEntry[];
  readonly clusterId: string;
  readonly changed: () => void;
}): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [corrected, setCorrected] = useState<DriftEntry | null>(null);
  return (
    <div
      className="data-table"
      style={{ maxHeight: 400 }}
      tabIndex={0}
      role="group"
      aria-label={t("verify/drift.title")}
    >
      <table className="facts">
        <thead>
          <tr>
            {["setting", "affects", "values", "decision"].map((name) => (
              <th key={name}>{t(`verify/column.${name}`)}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {entries.map((entry) => {
            const { code, setting, consequence, details, acceptance, correction } = entry;
            const open = acceptance === null ? correction : undefined;
            const isSerious = acceptance === null && ["data", "failover", "security"].includes(consequence);
            return (
              <tr key={code}>
                <th scope="row">{escapeInvisibleChars(setting)}</th>
                <td className="told nowrap" data-level={isSerious ? "watch" : "unknown"}>
                  {t(`verify/consequence.${consequence}`)}
                </td>
                <td style={{ overflowWrap: "anywhere" }}>
                  {details.map((detail, at) => (
                    <div key={at}>{translateMessage(detail)}</div>
                  ))}
                  {open !== undefined && <div className="dim small">{open.advice.map(translateMessage).join(" ")}</div>}
                  {acceptance !== null && (
                    <div className="dim small">{translateMessage(describeAcceptance(acceptance))}</div>
                  )}
                </td>
                <td>
                  <Group gap="xs" wrap="nowrap">
                    {open !== undefined && open.steps.length > 0 && (
                      <Button size="compact-sm" variant="default" onClick={() => setCorrected(entry)}>
                        {t("verify/drift.correct")}
                      </Button>
                    )}
                    <AcceptButton
                      clusterId={clusterId}
                      subjectKey={buildSubjectKey("difference", code)}
                      title={describeDifference(entry)}
                      isAccepted={acceptance !== null}
                      changed={changed}
                    />
                  </Group>
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {corrected?.correction !== undefined && (
        <GuideDialog
          title={t("verify/drift.correct-title", { setting: corrected.setting })}
          guide={corrected.correction}
          note={t("verify/drift.not-run")}
          close={() => setCorrected(null)}
        />
      )}
    </div>
  );
}
