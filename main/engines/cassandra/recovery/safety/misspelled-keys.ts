import { createMessage } from "../../../../../contract/i18n/message";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import { warnOfFailedCheck } from "../../../shared/safety/failed-check";
import { filterFile } from "../../../shared/start/server-files/read";
import { parseJsonRows } from "../../reading/parsers";
import { buildCqlRequest } from "../../settings";
import { isServingClients, type CassandraNode } from "../../snapshot";

/**
 * Cassandra does not start with an unknown key in cassandra.yaml. Only a near miss of a key that the running node knows
 * (4.0 and later) is refused, because any other may belong to a newer version that is already installed.
 */
export function assessKeySpelling(node: CassandraNode, lookUp: PlanLookup): PartialRecoveryPlan {
  const { member, memberConfig, local } = node;
  if (!isServingClients(node) || (local.kind === "value" && local.value.release.startsWith("3."))) return {};
  const known = lookUp(node.node, {
    ask: buildCqlRequest(memberConfig, "SELECT JSON name FROM system_views.settings"),
    parse: (text) =>
      parseJsonRows("the names of the settings", text).map((row) => row.text("name").replace(/\..*/, "")),
  });
  const file = filterFile(
    node,
    lookUp,
    memberConfig.settings.configFile,
    String.raw`sed -n 's/^\([A-Za-z0-9_-]*\) *:.*/key \1/p'`,
  );
  if (known?.kind !== "value") return { warnings: warnOfFailedCheck("safety/check.setting-names", member, known) };
  // The caller has already reported a file that cannot be read.
  if (file.kind !== "read") return {};
  const blockers = [...file.text.matchAll(/^key (.+)$/gm)].flatMap(([, key = ""]) => {
    const intended = known.value.includes(key) ? undefined : known.value.find((name) => isNearMiss(key, name));
    return intended === undefined ? [] : [createMessage("cassandra/key-misspelled", { member, key, intended })];
  });
  return { blockers };
}

/** Returns true if one character was added, dropped or replaced, or two were swapped. */
function isNearMiss(one: string, other: string): boolean {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  const hasSameRest = (skipped: number, otherSkipped: number): boolean =>
    one.slice(at + skipped) === other.slice(at + otherSkipped);
  const isSwapped = one[at] === other[at + 1] && one[at + 1] === other[at] && hasSameRest(2, 2);
  return isSwapped || hasSameRest(1, 1) || hasSameRest(1, 0) || hasSameRest(0, 1);
}
