import { Tooltip } from "@mantine/core";
import { memo, type ReactElement } from "react";
import type { ObservedMetric } from "../../contract/model/metric";
import { useTranslator } from "../i18n/translator";
import { areDeeplyEqual } from "../state/structural-sharing";
import { useOpenEvidenceDrawer } from "./evidence-drawer";

/** In a crowded table, only paths and IDs may break inside a word. A short value such as a state stays on one line. */
function chooseLineBreaks(text: string): "never" | "between-words" | "anywhere" {
  if (text.length <= 12) return "never";
  return /\S{25}/.test(text) ? "anywhere" : "between-words";
}

/**
 * Shows a metric value as a button that opens the raw server response behind it. A missing or inapplicable value is
 * styled differently and has a tooltip with the reason.
 */
export const MetricValueText = memo(function MetricValueText({
  figure,
}: {
  readonly figure: ObservedMetric;
}): ReactElement {
  const { known, translateMessage, t } = useTranslator();
  const show = useOpenEvidenceDrawer();
  const { evidence } = figure;
  const open = evidence === null ? undefined : () => show(evidence);
  if (figure.state === "known") {
    const text = known(figure);
    const className = typeof figure.value === "number" ? "figure number" : "figure";
    return (
      <button type="button" className={className} data-breaks={chooseLineBreaks(text)} onClick={open}>
        {text}
      </button>
    );
  }
  const reason = translateMessage(figure.reason);
  const text = figure.state === "missing" ? t("ui/missing") : "–";
  return (
    <Tooltip label={reason} multiline maw={420} events={{ hover: true, focus: true, touch: true }}>
      <button
        type="button"
        className={`figure ${figure.state}`}
        onClick={open}
        aria-label={text + t("ui/colon") + reason}
      >
        {text}
      </button>
    </Tooltip>
  );
}, areDeeplyEqual);
