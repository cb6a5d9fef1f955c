// Says what keeps the WAL that fills a disk: a replication slot, or the archiver.
import type { Cause } from "../../../../../../contract/model/diagnosis";
import { ParseError } from "../../../../../remote/probe/probe";
import { loadScript } from "../../../../../remote/ssh/script";
import type { Inquiry, MeasuredContent, ServerDirectory } from "../../../../api/investigation";
import { createCause } from "../../../../shared/investigate/causes";
import { canJudgeRights, listHostPaths } from "../../../../shared/investigate/path-state";
import { resolveHostPath } from "../../../../shared/paths";
import type { PostgresqlEngineId } from "../../messages";
import type { ReplicationSlot } from "../../reading/probes";
import type { PostgresTopology } from "./server";

type HeldSlot = Pick<ReplicationSlot, "name" | "retainedBytes" | "isActive">;

interface WalHolders {
  readonly unarchivedBytes: number;
  readonly slots: readonly HeldSlot[];
}

const script = loadScript(new URL("./wal-holders.sh", import.meta.url));

export function listDataDirectories(engine: PostgresqlEngineId, dataDirectory: string): readonly ServerDirectory[] {
  if (dataDirectory === "") return [];
  const entries = [{ pattern: /^(?:pg_)?log$/, content: `${engine}/content.logs` }] as const;
  return [
    { path: dataDirectory, content: "investigate/content.data", entries },
    { path: resolveHostPath(dataDirectory, "pg_wal"), content: `${engine}/content.wal` },
  ];
}

export async function explainWal<S>(
  { engine, findDetails }: PostgresTopology<S>,
  { read, snapshot }: Inquiry<S>,
  { server, content, bytes }: MeasuredContent,
): Promise<Cause | null> {
  const [directory] = listHostPaths(server, [server.files.directories[0]?.path ?? ""]);
  if (content !== `${engine}/content.wal` || directory === undefined) return null;
  const { member, node } = server;
  const command = {
    argv: ["/bin/sh", "-c", script, "sh", directory],
    runAs: canJudgeRights(server) ? server.account : "root",
  } as const;
  const stored = await read(node, { ask: { kind: "run", command }, parse: parseWalHolders });
  const onDisk = stored.kind === "value" ? stored.value : { unarchivedBytes: 0, slots: [] };
  // A slot's file is written only at a checkpoint, so a running server knows better.
  const current = findDetails(snapshot, member)?.slots;
  const slots = current?.kind === "value" ? current.value : onDisk.slots;
  const [slot] = slots.toSorted((one, other) => (other.retainedBytes ?? 0) - (one.retainedBytes ?? 0));
  const heldBytes = Math.min(bytes, Math.max(slot?.retainedBytes ?? 0, onDisk.unarchivedBytes));
  if (heldBytes < bytes / 2) return null;

  const facts = { member, bytes, heldBytes };
  if (slot === undefined || onDisk.unarchivedBytes >= (slot.retainedBytes ?? 0))
    return createCause(`${engine}/cause.wal-unarchived`, facts);
  const state = server.isStopped ? "stopped" : slot.isActive ? "active" : "idle";
  const recoveries = state === "idle" ? [{ action: `${engine}/drop-slot`, target: slot.name }] : [];
  return createCause(`${engine}/cause.wal-of-slot`, { ...facts, slot: slot.name, state }, { recoveries });
}

/**
 * ```
 * newest 00000001000000000000001C 16777216
 * ready 0
 * slot analytics             50331744
 * ```
 * An invalidated or unused slot has the position 0.
 */
export function parseWalHolders(text: string): WalHolders {
  const [, high, low = "", size, ready] = /^newest \w{8}(\w{8})(\w{8}) +(\d+)\nready (\d+)$/m.exec(text) ?? [];
  if (high === undefined) throw new ParseError("the contents of pg_wal", text);
  const endBytes = Number.parseInt(high, 16) * 2 ** 32 + (Number.parseInt(low, 16) + 1) * Number(size);
  const slots = [...text.matchAll(/^slot (\w+) +([1-9]\d*)$/gm)].map(([, name = "", position]) => ({
    name,
    retainedBytes: endBytes - Number(position),
    isActive: false,
  }));
  return { unarchivedBytes: Number(ready) * Number(size), slots };
}
