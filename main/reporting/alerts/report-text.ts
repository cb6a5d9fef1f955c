import { createMessage } from "../../../contract/i18n/message";
import type { ServiceReport } from "../../../contract/model/alerts";
import { type AlertTranslator, truncateBytes } from "./text";

/** Formats a report as plain text of at most `maxBytes`. Every section is shortened alike, so that none is lost. */
export function formatReportText(
  { title, subtitle, sections }: ServiceReport,
  translator: AlertTranslator,
  maxBytes = Infinity,
  escape = (text: string): string => text,
): string {
  for (
    let maxLines = Math.max(1, ...sections.map(({ lines }) => lines.length));
    ;
    maxLines = Math.floor(maxLines * 0.8)
  ) {
    const body = sections.flatMap(({ heading, lines }) => {
      const count = lines.length - maxLines;
      const shown = [
        ...lines.slice(0, maxLines),
        ...(count > 0 ? [translator.format(createMessage("report/more", { count }))] : []),
      ];
      return ["", heading, ...shown.map((line) => `- ${line.replace(/[\s\p{Cc}]+/gu, " ")}`)];
    });
    const text = escape([title, subtitle, ...body].join("\n"));
    if (Buffer.byteLength(text) <= maxBytes || maxLines === 1) return truncateBytes(text, maxBytes);
  }
}
