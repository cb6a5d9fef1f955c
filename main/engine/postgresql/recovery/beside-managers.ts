import type { Risk } from "../../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { ServersSnapshot } from "../snapshot";

/** Whether such a tool is paused nobody tells: while the primary is away it may promote a server of its own choice. */
export function managersBeside({ servers }: ServersSnapshot): {
  readonly warnings: readonly Sentence[];
  readonly risk?: Risk & "R3";
} {
  const found = servers.flatMap(({ managers, node }) =>
    managers.kind === "value" ? managers.value.map((manager) => `${manager} (${node})`) : [],
  );
  return found.length === 0
    ? { warnings: [] }
    : { warnings: [sentence("postgresql/warning.other-managers", { managers: found.join(", ") })], risk: "R3" };
}

/** A host that answers and hides the processes of others (`hidepid`) may have such a tool all the same. */
export function managersNotSeen({ servers }: ServersSnapshot): readonly Sentence[] {
  const unseen = servers.filter(
    ({ managers, reachability }) => managers.kind !== "value" && reachability.state === "reachable",
  );
  const nodes = [...new Set(unseen.map(({ node }) => node))].join(", ");
  return nodes === "" ? [] : [sentence("postgresql/warning.managers-not-seen", { nodes })];
}
