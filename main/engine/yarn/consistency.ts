import type { Consistency, FactTable } from "../../../contract/model/consistency";
import { sentence } from "../../../contract/i18n/message";
import { factTable } from "../shared/fact-table";
import { figureOf, known } from "../shared/figure-of";
import { compareWitnesses } from "../shared/witnesses";
import { activeAmong, activeOf, clusterOf, followedBy, listedIn, nodeManagerOf, type YarnSnapshot } from "./snapshot";

const mebibyte = 1 << 20;

export function yarnConsistency(snapshot: YarnSnapshot): Consistency {
  return {
    witnesses: [
      // A standby reports only its own state. Each NodeManager is connected to the ResourceManager that it considers
      // active.
      compareWitnesses(
        "yarn/claim.active",
        [
          ...activeAmong(snapshot).map(({ member, answer }) => ({
            member,
            says: known(member, "text", answer.evidence.id),
          })),
          ...snapshot.nodeManagers
            .filter(({ standing }) => standing.kind === "running")
            .map((one) => ({
              member: one.member,
              says: figureOf(
                one.follows,
                "text",
                (addresses) =>
                  followedBy(snapshot, one)?.member ??
                  sentence(addresses.length === 0 ? "yarn/follows-nobody" : "yarn/follows-stranger"),
              ),
            })),
        ],
        ({ says }) => says,
      ),
    ],
    tables: [nodeManagerTable(snapshot), queueTable(snapshot), waitingTable(snapshot)],
    maps: [],
  };
}

const evidenceOf = ({ resourceManagers }: YarnSnapshot): FactTable["evidence"] =>
  resourceManagers.map(({ answer }) => answer.evidence.id);

/** Lists the NodeManagers as reported by the active ResourceManager. */
function nodeManagerTable(snapshot: YarnSnapshot): FactTable {
  const from = activeOf(snapshot)?.answer.evidence.id ?? "";
  const listed = listedIn(snapshot);
  return factTable({
    name: "yarn/table.nodeManagers",
    rows: (listed ?? []).map((of) => ({ subject: nodeManagerOf(snapshot, of)?.member ?? of.name, from, of })),
    columns: [
      ["yarn/column.state", "text", ({ state }) => state],
      ["yarn/column.rack", "text", ({ rack }) => rack],
      ["yarn/column.containers", "count", ({ containers }) => containers],
      ["yarn/column.used", "bytes", ({ usedMb }) => usedMb * mebibyte],
      ["yarn/column.free", "bytes", ({ availableMb }) => availableMb * mebibyte],
      ["yarn/column.report", "text", ({ report }) => (report === "" ? { none: sentence("yarn/is-well") } : report)],
    ],
    complete: listed !== null,
    evidence: evidenceOf(snapshot),
  });
}

function queueTable(snapshot: YarnSnapshot): FactTable {
  const from = activeOf(snapshot)?.answer.evidence.id ?? "";
  const view = clusterOf(snapshot);
  const untold = { none: sentence("yarn/no-share") };
  return factTable({
    name: "yarn/table.queues",
    rows: (view?.queues ?? []).map((of) => ({ subject: of.name, from, of })),
    columns: [
      ["yarn/column.used", "bytes", ({ usedMb }) => usedMb * mebibyte],
      ["yarn/column.share", "bytes", ({ shareMb }) => (shareMb === null ? untold : shareMb * mebibyte)],
      ["yarn/column.most", "bytes", ({ mostMb }) => (mostMb === null ? untold : mostMb * mebibyte)],
      ["yarn/column.wanted", "bytes", ({ wantedMb }) => wantedMb * mebibyte],
    ],
    complete: view !== null,
    evidence: evidenceOf(snapshot),
  });
}

/** Lists pending applications with the reason that YARN gives for each. */
function waitingTable(snapshot: YarnSnapshot): FactTable {
  const waiting = activeOf(snapshot)?.waiting;
  const from = waiting?.evidence.id ?? "";
  return factTable({
    name: "yarn/table.waiting",
    rows: (waiting?.kind === "value" ? waiting.value : []).map((of) => ({ subject: of.id, from, of })),
    columns: [
      ["yarn/column.name", "text", ({ name }) => name],
      ["yarn/column.user", "text", ({ user }) => user],
      ["yarn/column.queue", "text", ({ queue }) => queue],
      ["yarn/column.waits", "duration", ({ waitMs }) => waitMs],
      ["yarn/column.reason", "text", ({ said }) => said],
    ],
    complete: waiting?.kind === "value",
    evidence: evidenceOf(snapshot),
  });
}
