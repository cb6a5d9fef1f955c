import type { Balance } from "../../../contract/model/balance";
import { sentence } from "../../../contract/i18n/message";
import { known, missing } from "../shared/figure-of";
import { shareOut } from "../shared/shares";
import { activeOf, clusterOf, nodeManagerOf, type YarnSnapshot } from "./snapshot";

/**
 * There is no balance target. The scheduler places containers where capacity is free and never moves them, so
 * imbalances resolve over time.
 */
export function yarnBalance(snapshot: YarnSnapshot): readonly Balance[] {
  const id = activeOf(snapshot)?.answer.evidence.id ?? null;
  const view = clusterOf(snapshot);
  const unread = { member: "YARN", amount: missing(sentence("yarn/no-one-active"), id) };
  const shares = (view?.nodeManagers ?? [])
    .filter(({ state }) => state === "RUNNING")
    .flatMap((node) => {
      const totalMb = node.usedMb + node.availableMb;
      if (id === null || totalMb === 0) return [];
      return [
        {
          member: nodeManagerOf(snapshot, node)?.member ?? node.name,
          amount: known(node.usedMb / totalMb, "ratio", id),
        },
      ];
    });
  return [shareOut("yarn/balance.memory", "ratio", view === null ? [unread] : shares, ({ amount }) => amount)];
}
