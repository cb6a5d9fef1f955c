// Builds the reference of findings from their declarations and messages, for `evenkeel explain` and docs/findings.
import { formatMessage } from "../../../../contract/i18n/format-message";
import { createMessage, type Catalogue, type Language, type Message } from "../../../../contract/i18n/message";
import { formatLimits } from "../../../../contract/logic/thresholds";
import { thresholdLevels, thresholds, type ThresholdName } from "../../../../contract/model/thresholds";
import { loadMessages } from "../../../catalogue";
import { mergeFindings, type FindingEntry, type FindingTable } from "../../../engines/api/findings";
import { hostMonitoringEngine, loadEngines } from "../../../engines/registry";
import { createUnsupportedEnginePlaceholder } from "../../../engines/unknown-engine";
import { assessedFindings, commonFindings } from "../../../monitor/assess/common-findings";
import { nameLevel } from "../output";
import { describeTemplate } from "./template-text";

export type SectionName = "level" | "meaning" | "threshold" | "causes" | "symptoms" | "repair";

export interface ReferenceEntry {
  readonly code: string;
  /** A cause is what an investigation gives as the reason for a finding. */
  readonly kind: "finding" | "cause";
  /** Empty if the title only quotes a server. */
  readonly title: string;
  /** Further texts are a list below the first. */
  readonly sections: readonly {
    readonly name: SectionName;
    readonly label: string;
    readonly texts: readonly string[];
  }[];
}

interface Sources {
  readonly language: Language;
  readonly catalogue: Catalogue;
  readonly declarations: Readonly<Record<string, FindingEntry<never>>>;
}

/** Returns the entries of all engines, ordered by their codes. */
export async function loadReference(language: Language): Promise<readonly ReferenceEntry[]> {
  const engines = [hostMonitoringEngine, ...(await loadEngines())];
  const catalogue = await loadMessages(language);
  const isOfEngine = (code: string): boolean => engines.some(({ id }) => code.startsWith(`${id}/`));
  const ofEngines = [createUnsupportedEnginePlaceholder(""), ...engines].map(({ declarations }) => declarations);
  const declarations = mergeFindings<never>(omitLevels(commonFindings), ...ofEngines);
  const sources = { language, catalogue, declarations };
  // Engines share message files, and need not raise all that these describe.
  const findings = new Set([
    ...engines.flatMap((engine) => engine.findings),
    ...Object.keys(commonFindings),
    ...Object.keys(catalogue).flatMap((code) => (isOfEngine(code) ? [] : (findingPattern.exec(code)?.[1] ?? []))),
  ]);
  const causes = Object.keys(catalogue).filter((code) => causePattern.test(code) && `${code}.remedy` in catalogue);
  return [
    ...[...findings].map((code) => describeFinding(sources, code)),
    ...causes.map((code) => buildEntry(sources, code, "cause", { repair: describe(sources, `${code}.remedy`) })),
  ].toSorted((one, other) => (one.code < other.code ? -1 : 1));
}

/** The reference gives neither a level nor symptoms for the findings that `assessPoll` adds. */
function omitLevels(findings: FindingTable<never>): FindingTable<never> {
  return Object.fromEntries(
    Object.entries(findings).map(([code, entry]) => [
      code,
      code in assessedFindings ? { thresholds: entry.thresholds ?? [] } : entry,
    ]),
  );
}

/** `jobs/Failed.meaning` */
const findingPattern = /^([\w-]+\/[A-Z]\w+)\.meaning$/;
/** `mysql/cause.duplicate-key`, or `investigate/disk-full` for all engines. A content is only a part of a cause's text. */
const causePattern = /^(?:[\w-]+\/cause\.|investigate\/(?!content\.))[a-z][\w.-]*$/;

function describeFinding(sources: Sources, code: string): ReferenceEntry {
  const { declarations } = sources;
  const { level, thresholds: names = [], explains = [] } = declarations[code] ?? {};
  const causes = Object.keys(declarations).filter((other) =>
    declarations[other]?.explains?.some((one) => one === code),
  );
  const remedies = describe(sources, `${code}.remedy`);
  const byCause = createMessage("cli/explain.by-cause", { checks: `${code}.check` });
  return buildEntry(sources, code, "finding", {
    level: level === undefined ? [] : [nameLevel(level)],
    meaning: describe(sources, `${code}.meaning`),
    threshold: names.length === 0 ? [] : [names.map((name) => describeThreshold(sources, name)).join("; ")],
    causes: listCodes(causes.toSorted()),
    symptoms: listCodes(explains),
    repair: remedies.length > 0 ? remedies : [translate(sources, byCause)],
  });
}

function buildEntry(
  sources: Sources,
  code: string,
  kind: ReferenceEntry["kind"],
  parts: Partial<Record<SectionName, readonly string[]>>,
): ReferenceEntry {
  const names = ["level", "meaning", "threshold", "causes", "symptoms", "repair"] as const;
  const sections = names.flatMap((name) => {
    const texts = parts[name] ?? [];
    const introduction = texts.length > 1 ? [translate(sources, createMessage("cli/explain.variants"))] : [];
    const label = translate(sources, createMessage(`cli/explain.${name}`));
    return texts.length === 0 ? [] : [{ name, label, texts: [...introduction, ...texts] }];
  });
  return { code, kind, title: describe(sources, code).join(" | "), sections };
}

function describeThreshold(sources: Sources, name: ThresholdName): string {
  const { limits } = thresholds[name];
  return translate(
    sources,
    createMessage("cli/explain.limits", {
      threshold: name,
      description: `assess/threshold.${name}`,
      limits: formatLimits(name, limits),
      levels: thresholdLevels.slice(0, limits.length).map(nameLevel).join(", "),
    }),
  );
}

function listCodes(codes: readonly string[]): readonly string[] {
  return codes.length === 0 ? [] : [codes.map((code) => code.replace(/^.*\//, "")).join(", ")];
}

function describe({ catalogue }: Sources, code: string): readonly string[] {
  return describeTemplate(catalogue[code] ?? "");
}

function translate({ catalogue, language }: Sources, message: Message): string {
  return formatMessage(catalogue, language, message);
}
