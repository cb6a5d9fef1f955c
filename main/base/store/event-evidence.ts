import { evidenceDetailSchema, type EvidenceDetail, type EvidenceId } from "../../../contract/model/metric";
import { compareSeverity } from "../../../contract/logic/level";
import { redactAll } from "../../../contract/logic/redact";
import type { HistoryTables } from "./history";
import type { EventIntervalRow } from "./monitoring-period";

/** A raw probe response, saved from the poll that first detected a problem (finding). */
export interface EvidenceRow {
  readonly clusterId: string;
  readonly fromMs: number;
  readonly isCritical: boolean;
  readonly detail: EvidenceDetail;
}

/** Looks up a raw probe response from the latest poll. */
export type RawProbeResponseLookup = (evidenceId: EvidenceId) => EvidenceDetail | null;

const maxBytes = { raw: 8_192, ask: 3_072, row: 12_288 };
/**
 * The maximum number of raw probe responses saved per poll. The limit is needed because a network outage raises a
 * finding for every host at once.
 */
const maxEvidencePerPoll = 36;
/** The maximum fraction of the events' space that is used for evidence, so that evidence never displaces months of event history. */
const maxDatabaseFraction = 1 / 3;

/**
 * Selects the raw probe responses to save as evidence for newly detected problems, up to a limit per poll. The most
 * severe problem's responses are all taken first, and then one from each other problem in turn. Secrets are redacted
 * and long text is truncated.
 */
export function selectEvidenceToSave(
  changed: readonly EventIntervalRow[],
  lookupEvidence: RawProbeResponseLookup,
): readonly EvidenceRow[] {
  return changed
    .flatMap(({ clusterId, fromMs, overMs, told }) =>
      told.kind === "finding" && overMs === null ? [{ clusterId, fromMs, ...told.finding }] : [],
    )
    .sort((one, other) => compareSeverity(one.level, other.level))
    .flatMap((one, findingIndex) => one.evidence.map((id, at) => ({ ...one, id, turn: findingIndex === 0 ? 0 : at })))
    .sort((one, other) => one.turn - other.turn)
    .slice(0, maxEvidencePerPoll)
    .flatMap(({ clusterId, fromMs, id, level }) => {
      const original = lookupEvidence(id);
      if (original === null) return [];
      // Truncate the response to twice the size limit, then redact secrets; it is cut to its final size afterwards.
      // Cutting to the final size first could split a secret, which redaction would then miss.
      const clean = redactAll({ ...original, raw: truncateToBytes(original.raw, 2 * maxBytes.raw) });
      const detail = {
        ...clean,
        ask: truncateToBytes(clean.ask, maxBytes.ask),
        raw: truncateToBytes(clean.raw, maxBytes.raw),
      };
      return [{ clusterId, fromMs, isCritical: level === "critical", detail }];
    });
}

function truncateToBytes(text: string, bytes: number): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytes));
  return read === text.length ? text : `${text.slice(0, read)}…`;
}

/**
 * Saves evidence rows. At the row limit, it first deletes old rows from the cluster that has the most evidence,
 * starting with those of non-critical findings.
 */
export function saveEvidence(database: HistoryTables, rows: readonly EvidenceRow[]): void {
  if (rows.length === 0) return;
  const maxRows = Math.floor((maxDatabaseFraction * database.maxBytes) / maxBytes.row);
  const insertRow = database.prepare("INSERT INTO evidence VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING");
  const counted = database.prepare("SELECT count(*) AS count FROM evidence");
  const drop = database.prepare(
    `DELETE FROM evidence WHERE rowid IN (SELECT rowid FROM evidence
      WHERE cluster = (SELECT cluster FROM evidence GROUP BY cluster ORDER BY count(*) DESC LIMIT 1) ORDER BY critical, began LIMIT ?)`,
  );
  for (const { clusterId, fromMs, isCritical, detail } of rows) {
    if ((counted.get() as { count: number }).count >= maxRows) drop.run(Math.ceil(maxRows / 500));
    const { raw, ...summary } = detail;
    insertRow.run(clusterId, detail.id, fromMs, Number(isCritical), JSON.stringify(summary), Buffer.from(raw));
  }
}

/**
 * Returns the raw probe response that was saved for a finding active at `atMs`, or null. Responses saved for findings
 * that had already ended are ignored, because they describe an earlier state of the cluster.
 */
export function readHistoricalEvidence(
  database: HistoryTables,
  clusterId: string,
  id: EvidenceId,
  atMs: number,
): EvidenceDetail | null {
  const row = database
    .prepare(
      `SELECT evidence.told, raw FROM evidence JOIN episode USING (cluster, began)
        WHERE cluster = ?1 AND id = ?2 AND began <= ?3 AND (ended IS NULL OR ended > ?3)
          AND watch = (SELECT max(began) FROM watch WHERE cluster = ?1 AND began <= ?3)
          AND ?2 IN (SELECT value FROM json_each(episode.told, '$.finding.evidence'))
        ORDER BY began DESC LIMIT 1`,
    )
    .get(clusterId, id, atMs) as { told: string; raw: Uint8Array | null } | undefined;
  if (row === undefined) return null;
  const raw = Buffer.from(row.raw ?? []).toString();
  return redactAll(evidenceDetailSchema.safeParse({ ...(JSON.parse(row.told) as object), raw }).data ?? null);
}
