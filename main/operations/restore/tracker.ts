// Follows the copies on their hosts, and keeps their results. Any process may do so, because it changes nothing there.
import { maxKeepDays } from "../../../contract/model/restore";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { isCopyOnHost, quoteReason } from "../../../contract/logic/restore";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { BackupTracking } from "../../monitor/backups/start";
import type { Probe } from "../../remote/probe/probe";
import { quoteShellArgs } from "../../remote/ssh/quote";
import type { StoredDocument } from "../../base/store/state";
import { logStoreFailure } from "../../base/store/store-error";
import { diffTables, listLackingTables } from "./compare-tables";
import { listCopyTables } from "./copy-tables";
import { catchRefusal, readValue, Refusal, type RestoreDeps } from "./deps";
import { findEmptyTables, judgeEmptyTables } from "./empty-tables";
import { judgeCopy } from "./judge-copy";
import { readProductionRows } from "./production-rows";
import { addFileTimes, formatTableName, readProductionCatalog } from "./production-tables";
import { maxRestoreMs, stateDirectory } from "./program";
import { findRecord, parseRecords, type Records } from "./records";
import { listTests, summarizeTests } from "./schedule";
import { openRestoreStore, putCopy, type Expectation, type StoredCopy, type StoredRestores } from "./store";

export interface CopyTracker {
  readonly getStore: () => StoredDocument<StoredRestores>;
  /** Returns the cluster's copies, after asking the hosts about those that had not ended. */
  readonly refresh: (clusterId: string) => Promise<readonly StoredCopy[]>;
  /** Adds the tests to each source. */
  readonly listForPoll: BackupTracking["listForPoll"];
  readonly close: () => void;
}

/** A copy is recorded before its command is sent, so for this long it may not be on its host yet. */
const startMs = 3 * 60_000;

export function startCopyTracking(deps: RestoreDeps): CopyTracker {
  const pending = new Map<string, Promise<StoredCopy>>();
  let store: StoredDocument<StoredRestores> | undefined;
  let isClosed = false;
  const getStore = (): StoredDocument<StoredRestores> => (store ??= openRestoreStore(deps));

  async function update(entry: StoredCopy): Promise<StoredCopy> {
    const next = await readCopy(deps, getStore().read(), entry);
    // Progress alone is not worth a write.
    const summarize = ({ copy }: StoredCopy): string => [copy.state, copy.expiresAt, copy.problem?.code].join();
    if (!isClosed && summarize(next) !== summarize(entry)) await getStore().update((stored) => putCopy(stored, next));
    return next;
  }

  /** Readings of one copy take turns, so that none is older than its request. */
  function follow(entry: StoredCopy): Promise<StoredCopy> {
    const { copyId } = entry.copy;
    const reading = (pending.get(copyId) ?? Promise.resolve(entry))
      .then((latest) => (isCopyOnHost(latest.copy) ? update(latest) : latest))
      .finally(() => pending.get(copyId) === reading && pending.delete(copyId));
    pending.set(copyId, reading);
    return reading;
  }

  const listCopies = (clusterId: string): readonly StoredCopy[] =>
    getStore()
      .read()
      .copies.filter((one) => one.clusterId === clusterId);

  return {
    getStore,
    refresh: (clusterId) => Promise.all(listCopies(clusterId).map(follow)),
    listForPoll: async (clusterId, poll) => {
      const listed = await deps.backups.listForPoll(clusterId, poll);
      if (listed.sources.length === 0) return listed;
      const running = listCopies(clusterId).filter(
        ({ copy }) => copy.state === "restoring" && !pending.has(copy.copyId),
      );
      const following = Promise.all(running.map(follow)).catch((error: unknown) => logStoreFailure("restores", error));
      if (poll.isOneShot) await following;
      const sources = listed.sources.map((status) => {
        const tests = summarizeTests(getStore().read(), { clusterId, source: status.source }, deps.clock.nowMs());
        return { ...status, ...(tests && { tests }) };
      });
      return { ...listed, sources };
    },
    close: () => void (isClosed = true),
  };
}

export function createRecordsProbe(copyId: string): Probe<Records> {
  const script = `copy=${quoteShellArgs([`${stateDirectory}/${copyId}`])}
if [ ! -e "$copy" ]; then echo absent; elif [ ! -r "$copy/records" ]; then echo closed; fi
for file in "$copy/records" "$copy/size"; do [ ! -r "$file" ] || while IFS= read -r line; do printf '%s\\n' "$line"; done <"$file"; done; :`;
  return { ask: { kind: "read", script }, maxBytes: 32 << 20, parse: parseRecords };
}

async function readCopy(deps: RestoreDeps, stored: StoredRestores, entry: StoredCopy): Promise<StoredCopy> {
  const { copy, expected } = entry;
  const { copyNode } = copy;
  if (expected === undefined) return entry;
  const records = await catchRefusal(() => readValue(deps, copyNode, createRecordsProbe(copy.copyId)));
  if (records instanceof Refusal) return judgeUnread(entry, records.sentence, deps.clock.nowMs());
  if (findRecord(records, "closed"))
    return judgeUnread(entry, createMessage("restore/other-login"), deps.clock.nowMs());
  if (findRecord(records, "absent")) return judgeAbsent(entry, deps.clock.nowMs());
  const judged = { ...entry, copy: judgeCopy(copy, expected, records, entry.production ?? null) };
  if (judged.copy.state === "ready" && expected.table !== "" && entry.production === undefined) {
    const reference = deps.backups.tracker.getReference(entry.clusterId);
    const production = await readProductionRows(deps, reference, expected, records);
    return { ...entry, production, copy: judgeCopy(copy, expected, records, production) };
  }
  const isComparable = judged.copy.state === "passed" && expected.dialect !== undefined;
  return isComparable ? compareWithProduction(deps, stored, judged, expected, records) : judged;
}

/** A host that never answers again is given up once the unit's own time limit has passed. */
function judgeUnread(entry: StoredCopy, problem: Message, nowMs: number): StoredCopy {
  const copy = { ...entry.copy, problem };
  const isOver = nowMs - copy.startedAt > maxRestoreMs + maxKeepDays * 86_400_000;
  return { ...entry, copy: isOver ? { ...copy, state: "not-run", endedAt: nowMs, checks: [], commands: [] } : copy };
}

function judgeAbsent(entry: StoredCopy, nowMs: number): StoredCopy {
  const { copy } = entry;
  if (copy.state === "restoring" && nowMs - copy.startedAt < startMs) return entry;
  const problem = createMessage("restore/problem.rebooted", { copyNode: copy.copyNode });
  const state = copy.state === "ready" ? "removed" : "not-run";
  return { ...entry, copy: { ...copy, state, problem, endedAt: nowMs, checks: [], commands: [] } };
}

async function compareWithProduction(
  deps: RestoreDeps,
  stored: StoredRestores,
  entry: StoredCopy,
  expected: Expectation,
  records: Records,
): Promise<StoredCopy> {
  const { copy, clusterId } = entry;
  const cluster = deps.findCluster(clusterId);
  if (cluster === null) return entry;
  const reference = deps.backups.tracker.getReference(clusterId);
  const production = await catchRefusal(() => readProductionCatalog(deps, reference));
  if (production instanceof Refusal) {
    const text = quoteReason("restore/check.not-compared", production.sentence);
    return { ...entry, copy: { ...copy, checks: [...copy.checks, { isMade: false, text }] } };
  }
  const difference = diffTables(listCopyTables(records), production.tables, expected.databases);
  const missing = await addFileTimes(deps, cluster, reference, difference.missing);
  const earlier = listTests(stored, entry).find(({ missed }) => missed !== undefined)?.missed;
  const lacking = listLackingTables({ ...difference, missing }, expected.backupAt, earlier);
  const missed = { atMs: deps.clock.nowMs(), names: missing.map(formatTableName) };
  const empty = entry.source.tool === "dump" ? await findEmptyTables(deps, reference, records, production.tables) : [];
  return { ...entry, missed, copy: judgeEmptyTables(addComparison(copy, lacking, missed.names), empty) };
}

function addComparison(
  copy: StoredCopy["copy"],
  lacking: readonly string[],
  missing: readonly string[],
): StoredCopy["copy"] {
  if (lacking.length > 0)
    return { ...copy, state: "failed", problem: createMessage("restore/lacks", { tables: formatNameList(lacking) }) };
  const text = createMessage(missing.length === 0 ? "restore/check.same" : "restore/check.newer", {
    tables: formatNameList(missing),
  });
  return { ...copy, checks: [...copy.checks, { isMade: missing.length === 0, text }] };
}
