// The one statement that a server runs with other settings than the saved ones. The finding and every plan quote it.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { ContradictionFacts } from "../../../contract/model/finding-facts";
import type { Cluster, Member } from "../../../contract/model/inventory";
import { quoteShellArgs } from "../../remote/ssh/quote";
import type { CommonFindingGroup } from "./findings";

function describeContradiction(
  { name }: Cluster,
  { member, contradicted = {}, found = {} }: Member,
): ContradictionFacts {
  const names = Object.keys(contradicted);
  const entered = names.filter((one) => Object.hasOwn(found, one));
  const useFound = ["settings", name, member, ...entered.flatMap((one) => ["--as-found", one])];
  return {
    member,
    settings: names.join(", "),
    entered: entered.join(" "),
    settle: entered.length === 0 ? "discover/settle.found" : "discover/settle.entered",
    discoverArguments: quoteShellArgs(["discover", name]),
    settingsArguments: quoteShellArgs(useFound),
  };
}

function listContradicted({ members }: Cluster): readonly Member[] {
  return members.filter(({ contradicted }) => contradicted !== undefined);
}

export const contradictedSettingsFindings = {
  "discover/SettingsContradicted": {
    level: "degraded",
    consequences: ["clients-refused on-failure"],
    find: (cluster) =>
      listContradicted(cluster).map((one) => ({
        subject: { kind: "member", member: one.member },
        facts: describeContradiction(cluster, one),
        evidence: [],
      })),
  },
} satisfies CommonFindingGroup<Cluster>;

/** A plan also reads the files of members that it does not change, so any member's contradiction blocks it. */
export function listContradictionBlockers(cluster: Cluster): readonly Message[] {
  return listContradicted(cluster).map((one) =>
    createMessage("discover/settings-contradicted", describeContradiction(cluster, one)),
  );
}
