import { saidOf } from "../../contract/logic/findings";
import { formatUnit } from "../../contract/i18n/format";
import type { Finding } from "../../contract/model/health";
import type { RunRecord } from "../../contract/model/recovery";
import type { Report } from "../../contract/model/report";
import { say, wordsOf } from "../../contract/i18n/format-message";
import {
  sentence,
  type Catalogue,
  type Code,
  type Fact,
  type Language,
  type Sentence,
} from "../../contract/i18n/message";

export interface FrontWords {
  readonly said: (one: Sentence) => string;
  readonly tell: (code: Code, facts?: Readonly<Record<string, Fact>>) => string;
  readonly finding: (finding: Finding) => string;
  /** Returns a finding's remedy, or an empty string if it has none. */
  readonly remedy: (finding: Finding) => string;
  readonly act: (run: Pick<RunRecord, "action" | "target">) => string;
  readonly at: (atMs: number) => string;
  readonly length: (lengthMs: number) => string;
}

/** Creates the text formatters for a report's language. */
export function wordsFor({ language }: Report, catalogue: Catalogue): FrontWords {
  const has = (code: string): boolean => wordsOf(catalogue, code) !== undefined;
  const said = (one: Sentence): string => say(catalogue, language, one);
  return {
    said,
    tell: (code, facts) => said(sentence(code, facts)),
    finding: (finding) => said(saidOf(finding, has)),
    remedy: (finding) => {
      const one = saidOf(finding, has, "remedy");
      return has(one.code) ? said(one) : "";
    },
    act: ({ action, target }) =>
      has(`${action}.on`)
        ? said({ code: `${action}.on`, facts: { target } })
        : `${said({ code: action, facts: {} })} → ${target}`,
    at: (atMs) => formatUnit(atMs, "instant", language),
    length: (lengthMs) => lengthOf(lengthMs, language),
  };
}

/** Formats a duration, rounding anything shorter than one second up to one second. */
export function lengthOf(lengthMs: number, language: Language): string {
  return formatUnit(Math.max(1_000, lengthMs), "duration", language);
}

/** Returns a dash if no reason was given. */
export function orDash(reason: string): string {
  return reason === "" ? "—" : reason;
}
