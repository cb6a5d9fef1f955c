import { Table, Text } from "@mantine/core";
import type { ReactElement } from "react";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import { describePatternKind, isNotablePattern } from "../../../contract/logic/log-pattern-text";
import type { HealthLevel } from "../../../contract/model/health";
import type { LogPatternReport, ShownPattern } from "../../../contract/model/log-patterns";
import { formatLocalTime } from "../../charts/time-model";
import { useTranslator } from "../../i18n/translator";

interface LogPatternsProps {
  readonly report: LogPatternReport;
  readonly searchText: string;
  readonly showLines: (atMs: number) => void;
}

const maxUnbrokenMembers = 3;
const columns = ["kind", "template", "members", "count", "last"] as const;
const unbroken = { whiteSpace: "nowrap" } as const;

/** The notable messages of a period, and the others folded. A search unfolds them. */
export function LogPatterns({ report, searchText, showLines }: LogPatternsProps): ReactElement {
  const { t } = useTranslator();
  const matches = ({ template, example }: ShownPattern): boolean =>
    [template, ...example].some((text) => text.toLowerCase().includes(searchText.toLowerCase()));
  const found = report.patterns.filter(matches);
  const others = found.filter((one) => !isNotablePattern(one));
  const folded = [
    { name: "routine", patterns: others.filter(({ kind }) => kind !== "monitoring") },
    { name: "monitoring", patterns: others.filter(({ kind }) => kind === "monitoring") },
  ].filter(({ patterns }) => patterns.length > 0);
  const shared = { nowMs: report.takenAt, showLines };
  return (
    <>
      <PatternTable label={t("logs/view.patterns")} patterns={found.filter(isNotablePattern)} {...shared} />
      {folded.map(({ name, patterns }) => {
        const label = t(`logs/folded.${name}`, { count: patterns.length });
        return (
          <details key={name} open={searchText !== ""}>
            <summary className="dim">{label}</summary>
            <PatternTable label={label} patterns={patterns} {...shared} />
          </details>
        );
      })}
      {report.omittedCount > 0 && <Text size="sm">{t("logs/patterns.omitted", { count: report.omittedCount })}</Text>}
    </>
  );
}

interface RowProps extends Pick<LogPatternsProps, "showLines"> {
  readonly nowMs: number;
}

function PatternTable({
  label,
  patterns,
  ...shared
}: RowProps & { readonly label: string; readonly patterns: readonly ShownPattern[] }): ReactElement | null {
  const { t } = useTranslator();
  if (patterns.length === 0) return null;
  return (
    <Table aria-label={label} fz="xs" verticalSpacing={6}>
      <Table.Thead>
        <Table.Tr>
          {columns.map((name) => (
            <Table.Th key={name} ta={name === "count" ? "right" : "left"} style={unbroken}>
              {t(`logs/column.${name}`)}
            </Table.Th>
          ))}
        </Table.Tr>
      </Table.Thead>
      <Table.Tbody>
        {patterns.map((pattern) => (
          <PatternRow key={pattern.id} pattern={pattern} {...shared} />
        ))}
      </Table.Tbody>
    </Table>
  );
}

function ratePattern({ event, kind, severity }: ShownPattern): HealthLevel | undefined {
  if (event === "crash" || (kind === "error" && severity === "fatal")) return "critical";
  return kind === "error" ? "degraded" : undefined;
}

function PatternRow({ pattern, nowMs, showLines }: RowProps & { readonly pattern: ShownPattern }): ReactElement {
  const { t, translateMessage, language } = useTranslator();
  const { novelty, event, count, members, lastAtMs } = pattern;
  const level = ratePattern(pattern);
  const time = lastAtMs === null ? "–" : formatLocalTime(lastAtMs, nowMs, language, true);
  return (
    <Table.Tr style={{ verticalAlign: "top" }}>
      <Table.Td style={unbroken}>
        <div className={level && "told strong"} data-level={level}>
          {translateMessage(describePatternKind(pattern))}
        </div>
        {event === null && novelty !== "unknown" && <div className="dim">{t(`logs/novelty.${novelty}`)}</div>}
      </Table.Td>
      <Table.Td w="100%">
        <PatternText pattern={pattern} />
      </Table.Td>
      <Table.Td style={members.length > maxUnbrokenMembers ? { minWidth: 200 } : unbroken}>
        {members.join(", ")}
      </Table.Td>
      <Table.Td ta="right">{formatValueWithUnit(count, "count", language)}</Table.Td>
      <Table.Td style={unbroken}>
        {lastAtMs === null ? (
          time
        ) : (
          <button
            type="button"
            className="plain-button link"
            aria-label={t("logs/lines-at", { time })}
            onClick={() => showLines(lastAtMs)}
          >
            {time}
          </button>
        )}
      </Table.Td>
    </Table.Tr>
  );
}

function PatternText({ pattern }: { readonly pattern: ShownPattern }): ReactElement {
  const { t, has } = useTranslator();
  const { novelty, kind, template, example, explanation } = pattern;
  return (
    <>
      {explanation !== null && <div className="strong">{t(explanation.code)}</div>}
      <details open={novelty === "new" && kind === "error"}>
        <Text component="summary" size="xs" ff="monospace" className="log-text" style={{ cursor: "pointer" }}>
          {template === "" ? "–" : escapeInvisibleChars(template)}
        </Text>
        {example.map((line) => (
          <Text key={line} size="xs" ff="monospace" c="dimmed" className="log-text" pt={4}>
            {escapeInvisibleChars(line)}
          </Text>
        ))}
        {explanation !== null && has(`${explanation.code}.remedy`) && (
          <Text size="xs" pt={4}>
            {t(`${explanation.code}.remedy`)}
          </Text>
        )}
      </details>
    </>
  );
}
