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
  /** Empty where there is none. */
  readonly remedy: (finding: Finding) => string;
  readonly act: (run: Pick<RunRecord, "action" | "target">) => string;
  readonly at: (atMs: number) => string;
  readonly length: (lengthMs: number) => string;
}

/** Pure. */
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

/** Pure. What was seen at all lasted for a second. */
export function lengthOf(lengthMs: number, language: Language): string {
  return formatUnit(Math.max(1_000, lengthMs), "duration", language);
}

/** Pure. A reason that nobody gave. */
export function orDash(reason: string): string {
  return reason === "" ? "—" : reason;
}
