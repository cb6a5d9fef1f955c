// Reads the largest parts of a finding's total, beside its investigation.
import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../../contract/i18n/message";
import { sumBy } from "../../../contract/logic/activity";
import { divideTotal, hasParts } from "../../../contract/logic/parts";
import { redactAll } from "../../../contract/logic/redact";
import type { LoadTable } from "../../../contract/model/balance";
import type { Diagnosis } from "../../../contract/model/diagnosis";
import type { Finding } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import type { Breakdown } from "../../../contract/model/parts";
import type { Engine } from "../../engines/api/engine";
import type { Inquiry, InvestigatedServer } from "../../engines/api/investigation";
import type { SettingFields } from "../../engines/api/member";
import { listPartsSources, type PartsInquiry, type PartsSource } from "../../engines/api/totals";
import { hostTotals } from "../../engines/registry";
import { selectLeaders, selectSubject } from "../../engines/shared/investigate/causes";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import type { Probes } from "../../remote/probe/probe";
import { getErrorText } from "../../remote/ssh/ssh-error";

const sampleIntervalMs = 1_000;
/** A server in trouble may not answer, and the cause must not wait for that. */
const maxExtraWaitMs = 5_000;
/** Tables that take less of a full disk's contents did not fill it. */
const minShareOfDisk = 0.1;

export function hasPartsToRead<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  finding: Finding,
): boolean {
  return listSources(engine, finding).some((one) => typeof one === "function" || one === "stored-objects");
}

/** Adds the parts to a diagnosis that is under way. */
export async function addParts<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  cluster: Cluster,
  inquiry: Inquiry<S>,
  pending: Promise<Diagnosis>,
): Promise<Diagnosis> {
  const server = selectServer(inquiry);
  const member = cluster.members.find((one) => one.member === server?.member);
  if (server === undefined || member === undefined || !hasPartsToRead(engine, inquiry.finding)) return pending;

  const memberConfig = buildMemberConfig(engine, member);
  const reader: PartsInquiry<S> = {
    ...inquiry,
    server,
    port: Number(memberConfig.settings["port"] ?? 0),
    read: (probe) => inquiry.read(server.node, probe),
    waitForNextSample: () => pause(sampleIntervalMs),
  };
  const readSource = async (source: PartsSource<S>): Promise<readonly Breakdown[]> => {
    if (typeof source === "function") return source(reader);
    if (source !== "stored-objects" || server.isStopped) return [];
    return divideStoredObjects((await engine.activity?.readLoad?.(memberConfig, reader)) ?? [], await pending);
  };
  const reads = listSources(engine, inquiry.finding).map((source) => readSource(source).catch(describeFault));
  const diagnosis = await pending;
  return { ...diagnosis, parts: redactAll(await collectInTime(reads)) };
}

async function collectInTime(reads: readonly Promise<readonly Breakdown[]>[]): Promise<Breakdown[]> {
  const unanswered = [{ title: createMessage("parts/work"), reason: createMessage("parts/unanswered") }];
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<Breakdown[]>((resolve) => (timer = setTimeout(resolve, maxExtraWaitMs, unanswered)));
  const all = await Promise.all(reads.map((read) => Promise.race([read, late])));
  clearTimeout(timer);
  return all.flat();
}

function listSources<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  { code }: Finding,
): readonly PartsSource<S>[] {
  return listPartsSources(engine.health.totals[code] ?? hostTotals[code]);
}

function selectServer(inquiry: Inquiry<unknown>): InvestigatedServer | undefined {
  const subjects = selectSubject(inquiry);
  const candidates = subjects.length > 0 ? subjects : selectLeaders(inquiry);
  const reachable = candidates.filter(({ isReachable }) => isReachable);
  return reachable.find(({ isStopped }) => !isStopped) ?? reachable[0];
}

function describeFault(error: unknown): readonly Breakdown[] {
  const reason = createMessage("investigate/fault", { problem: getErrorText(error) });
  return [{ title: createMessage("parts/work"), reason }];
}

/** A table of sizes has the names in its first column. */
function divideStoredObjects(tables: readonly LoadTable[], { diskUsage }: Diagnosis): readonly Breakdown[] {
  const minBytes = minShareOfDisk * sumBy(diskUsage?.parts ?? [], ({ bytes }) => bytes);
  return tables.flatMap(({ title, columns, rows, problem }): readonly Breakdown[] => {
    const at = columns.findIndex(({ unit }) => unit === "bytes");
    if (at < 0) return [];
    if (problem !== null) return [{ title, reason: problem }];
    const parts = rows.map((row) => ({ name: String(row[0]), amount: Number(row[at]) }));
    const sizes = divideTotal(title, "bytes", parts, null);
    return hasParts(sizes) && sumBy(parts, ({ amount }) => amount) >= minBytes ? [sizes] : [];
  });
}
