import type { SharedTraits } from "../../api/traits";

export const redisServerTraits: SharedTraits = {
  leads: ["role.master"],
  "link-source": ["column.master"],
  "link-state": ["column.link"],
  "link-lag": ["column.lagBytes"],
  "link-up": ["link.up"],
  activity: ["table.slowCalls"],
};
