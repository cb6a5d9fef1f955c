import type { FindingGroup } from "../../api/findings";
import { describeShards, isServing } from "../model/shards";
import type { SearchSnapshot } from "../snapshot";
import { createClusterRule } from "./common";

export const writeWaitFindings = {
  "elasticsearch/WritesAwaitCopies": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: createClusterRule((layout, snapshot) => {
      if (layout.writeWaits?.kind !== "value") return null;
      const waits = layout.writeWaits.value;
      const waiting = layout.shards.filter(({ index, copies }) => {
        const wanted = waits.get(index);
        if (wanted === undefined) return false;
        const activeCount = copies.filter((copy) => isServing(snapshot, copy)).length;
        // A shard without any copy has a finding of its own.
        return activeCount > 0 && activeCount < (wanted === "all" ? copies.length : Number(wanted));
      });
      return waiting.length === 0 ? null : { facts: describeShards(waiting) };
    }),
  },
} satisfies FindingGroup<"elasticsearch", SearchSnapshot>;
