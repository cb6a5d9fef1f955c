import { createMessage } from "../../../../contract/i18n/message";
import type { DataHeadline } from "../../../../contract/model/consistency";
import { type HbaseSnapshot, type RegionServer, isDown } from "../snapshot";

/** The Master counts a dead server's regions as open until its session expires, so the servers' own counts decide then. */
export function describeOnlineRegions({ leader, status, servers }: HbaseSnapshot): DataHeadline {
  const name = "hbase/headline";
  if (status === null) {
    const note = createMessage(leader === null ? "hbase/no-leader" : "hbase/table.tables.empty");
    return { name, level: "unknown", value: null, note };
  }
  const all = status.tables.reduce((sum, { total }) => sum + total, 0);
  const open = status.tables.reduce((sum, table) => sum + table.open, 0);
  const counts = servers.filter(({ liveName }) => liveName !== null).flatMap((one) => countServed(one) ?? []);
  const count = Math.min(
    open,
    counts.reduce((sum, one) => sum + one, 0),
  );
  const unreadCount = status.live.length - counts.length;
  if (count < all && unreadCount > 0) {
    const value = createMessage("hbase/headline.at-least", { count, all });
    return { name, level: "unknown", value, note: createMessage("hbase/headline.unread", { count: unreadCount }) };
  }
  return {
    name,
    level: count < all ? "degraded" : "ok",
    value: createMessage("hbase/headline.count", { count, all }),
    note: createMessage("hbase/headline.tables", { count: status.tables.filter(({ total }) => total > 0).length }),
  };
}

function countServed(server: RegionServer): number | null {
  if (isDown(server)) return 0;
  const reading = server.readings.server;
  if (reading?.kind !== "value") return null;
  return server.isServing ? reading.value.regionCount : 0;
}
