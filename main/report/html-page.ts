import type { Figure } from "../../contract/model/figure";
import { saidOf } from "../../contract/logic/findings";
import { formatUnit } from "../../contract/i18n/format";
import type { Finding, Level } from "../../contract/model/health";
import type { Report } from "../../contract/model/report";
import { say, wordsOf } from "../../contract/i18n/format-message";
import type { Catalogue, Language, Sentence } from "../../contract/i18n/message";
import { visible } from "../../contract/logic/visible";
import { reportStyle } from "./style";

export const marks: Readonly<Record<Level, string>> = {
  ok: "✔",
  watch: "◔",
  degraded: "▲",
  critical: "✖",
  unknown: "?",
};

/** Wraps the body in a self-contained HTML document that allows no scripts or external resources. */
export function documentOf(language: Language, title: string, body: string): string {
  return `<!doctype html>
<html lang="${language}"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${escape(title)}</title><style>${reportStyle}</style></head><body>
${body}
</body></html>
`;
}

export interface Page {
  readonly report: Report;
  readonly word: (code: string) => string;
  readonly said: (sentence: Sentence) => string;
  readonly figure: (figure: Figure) => string;
  /** Returns the requested part of a finding's text, or an empty string if the finding has no such part. */
  readonly finding: (finding: Finding, part?: "title" | "meaning" | "remedy") => string;
}

export function pageOf(report: Report, catalogue: Catalogue): Page {
  const said = (one: Sentence): string => escape(say(catalogue, report.language, one));
  const has = (code: string): boolean => wordsOf(catalogue, code) !== undefined;
  return {
    report,
    said,
    finding: (finding, part) => {
      const one = saidOf(finding, has, part);
      return has(one.code) ? said(one) : "";
    },
    word: (code) => said({ code, facts: {} }),
    figure: (figure) => {
      if (figure.state === "missing") return `<span class="missing">${said(figure.reason)}</span>`;
      if (figure.state === "none") return `<span class="small">${said(figure.reason)}</span>`;
      const text =
        typeof figure.value === "string"
          ? (wordsOf(catalogue, figure.value) ?? figure.value)
          : formatUnit(figure.value, figure.unit, report.language);
      return escape(text);
    },
  };
}

/** Escapes HTML syntax and makes invisible characters visible, because text from hosts is untrusted. */
export function escape(text: string): string {
  return visible(text).replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
