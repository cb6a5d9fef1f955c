import { parseJsonRows } from "./parsers";

/**
 * A streaming session as one node reports it. Streaming occurs during repairs and when a node joins, leaves or is
 * replaced.
 */
export interface StreamSession {
  /** Such as `Repair`, `Rebuild` or `Bulk Load`. */
  readonly operation: string;
  readonly isOver: boolean;
  readonly sentBytes: number;
  readonly toSendBytes: number;
  readonly receivedBytes: number;
  readonly toReceiveBytes: number;
}

export const streamingSessionsQuery =
  "SELECT JSON id, operation, status, bytes_sent, bytes_to_send, bytes_received, bytes_to_receive FROM system_views.streaming";

/**
 * Parses `system_views.streaming`. The byte counts are null until the first file is transferred, or if there are no
 * files.
 * `[{"id": "0f6c…", "operation": "Unbootstrap", "status": "start", "bytes_sent": 1048576, "bytes_to_send": 9437184,
 * …}]`
 */
export function parseStreamingSessions(text: string): readonly StreamSession[] {
  return parseJsonRows("the streaming sessions", text).map((row) => ({
    operation: row.text("operation"),
    isOver: ["success", "failure"].includes(row.text("status")),
    sentBytes: row.countOrNull("bytes_sent") ?? 0,
    toSendBytes: row.countOrNull("bytes_to_send") ?? 0,
    receivedBytes: row.countOrNull("bytes_received") ?? 0,
    toReceiveBytes: row.countOrNull("bytes_to_receive") ?? 0,
  }));
}
