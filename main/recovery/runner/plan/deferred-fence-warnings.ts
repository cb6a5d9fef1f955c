import { readFacts } from "../../../../contract/i18n/facts";
import { isGuardedByStartCheck } from "../../../../contract/logic/start-check";
import { isSharedMessage } from "../../../../contract/logic/traits";
import type { ReplacedPrimaryFacts } from "../../../../contract/model/message-facts";
import type { RunRecord } from "../../../../contract/model/recovery";
import { createWarning, type Warning } from "../../../../contract/model/warning";

/** Says what happens when an unreachable old leader's host boots. With the start check, it takes no writes before its fence. */
export function addDeferredFenceWarnings(
  warnings: readonly Warning[],
  fences: readonly { readonly member: string; readonly node: string }[],
  runs: readonly RunRecord[],
  successor: string,
): readonly Warning[] {
  const guarded = fences.map(({ member }) => member).filter((one) => isGuardedByStartCheck(runs, one, successor));
  const isPrevented = (one: Warning): boolean =>
    isSharedMessage(one, "warning.starts-when-switched-on") &&
    guarded.includes(readFacts<ReplacedPrimaryFacts>(one.facts).primary ?? "");
  return [
    ...warnings.filter((one) => !isPrevented(one)),
    ...fences.map(({ member, node }) =>
      guarded.includes(member)
        ? createWarning("recovery/warning.fence-guarded", [], { member, node })
        : createWarning("recovery/warning.fence-deferred", ["data-lost eventually"], { member, node }),
    ),
  ];
}
