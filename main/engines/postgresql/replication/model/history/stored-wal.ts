import type { Reading } from "../../../../../remote/probe/probe";
import type { PlanLookup } from "../../../../api/recovery";
import { lookUpWalTail, type StoredWal, type WalTail } from "../../../server/model/wal/wal-tail";
import type { PostgresServerSnapshot } from "../../snapshot";
import { findTimeline } from "./timelines";

/** Returns null if the server's timeline is unknown. */
export function locateWal(server: PostgresServerSnapshot): StoredWal | null {
  const { member, node, memberConfig, memberState, canary } = server;
  const timeline = findTimeline(server);
  if (timeline === null) return null;
  const process = memberState.kind === "stopped" ? "stopped" : "running";
  return { member, node, settings: memberConfig.settings, timeline, process, mayHaveCanary: canary !== undefined };
}

/** Reads the WAL of a stopped or hung server from a position on. Returns null if no read was made. */
export function lookUpWal(
  server: PostgresServerSnapshot,
  fromBytes: number,
  lookUp?: PlanLookup,
): Reading<WalTail> | null {
  const wal = locateWal(server);
  return wal === null || lookUp === undefined ? null : lookUpWalTail(wal, fromBytes, lookUp);
}
