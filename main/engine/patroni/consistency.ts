import type { Consistency, FactTable, WitnessTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import { factTable } from "../shared/fact-table";
import { figureOf } from "../shared/figure-of";
import { compareWitnesses } from "../shared/witnesses";
import { lagFigure, timelineFigure, tagsFigure } from "./members";
import { answering, leaderIn, memberNamed, soleLeader, type PatroniMember, type PatroniSnapshot } from "./snapshot";

export function patroniConsistency(snapshot: PatroniSnapshot): Consistency {
  const claim = (name: string, says: (member: PatroniMember) => Figure): WitnessTable =>
    compareWitnesses(`patroni/claim.${name}`, snapshot.members, says);
  return {
    witnesses: [
      claim("leader", ({ cluster }) =>
        figureOf(cluster, "text", (view) => {
          const leader = leaderIn(view);
          return leader === null ? sentence("patroni/names-no-leader") : memberNamed(snapshot, leader);
        }),
      ),
      claim("timeline", timelineFigure),
      claim("members", ({ cluster }) =>
        figureOf(cluster, "text", ({ members }) => members.map(({ name }) => name).join(" ")),
      ),
      claim("paused", ({ cluster }) => figureOf(cluster, "flag", ({ isPaused }) => isPaused)),
      claim("systemIdentifier", ({ status }) =>
        figureOf(status, "text", ({ systemIdentifier }) => systemIdentifier ?? sentence("patroni/not-told")),
      ),
    ],
    tables: [roleTable(snapshot), memberTable(snapshot), historyTable(snapshot)],
    maps: [],
  };
}

/** Builds a table that compares each server's role according to Patroni, PostgreSQL and the process list. */
function roleTable(snapshot: PatroniSnapshot): FactTable {
  const { members } = snapshot;
  return factTable({
    name: "patroni/table.roles",
    rows: members.map((of) => ({ subject: of.member, from: of.status.evidence.id, of })),
    columns: [
      ["patroni/column.bySaying", "text", ({ status }) => figureOf(status, "text", (of) => `${of.role}, ${of.state}`)],
      ["patroni/column.inRecovery", "flag", ({ server }) => figureOf(server, "flag", (of) => of.isInRecovery)],
      [
        "patroni/column.byProcesses",
        "flag",
        ({ postmaster }) =>
          figureOf(postmaster, "flag", (of) =>
            of.kind === "running" ? (of.takesWrites ?? sentence("patroni/not-told")) : false,
          ),
      ],
      ["patroni/column.timeline", "count", timelineFigure],
      ["patroni/column.lag", "bytes", (member) => lagFigure(member, snapshot)],
    ],
    complete: answering(snapshot).length === members.length,
    evidence: members.flatMap(({ status, server, postmaster }) =>
      [status, server, postmaster].map(({ evidence }) => evidence.id),
    ),
  });
}

/** Builds a table of the member list in the DCS, which can be up to ttl old. */
function memberTable({ view, members }: PatroniSnapshot): FactTable {
  const from = members.find(({ cluster }) => cluster.kind === "value")?.cluster.evidence.id ?? "";
  return factTable({
    name: "patroni/table.members",
    rows: (view?.members ?? []).map((of) => ({ subject: of.name, from, of })),
    columns: [
      ["patroni/column.role", "text", ({ role }) => role],
      ["patroni/column.state", "text", ({ state }) => state],
      ["patroni/column.timeline", "count", ({ timeline }) => timeline ?? sentence("patroni/not-told")],
      ["patroni/column.listedLag", "bytes", ({ lagBytes }) => lagBytes ?? sentence("patroni/not-told")],
      ["patroni/column.tags", "text", ({ tags }) => tagsFigure(tags, from)],
    ],
    complete: view !== null,
    evidence: members.map(({ cluster }) => cluster.evidence.id),
  });
}

function historyTable(snapshot: PatroniSnapshot): FactTable {
  const teller = soleLeader(snapshot) ?? answering(snapshot).find(({ history }) => history.kind === "value");
  const changes = teller?.history.kind === "value" ? teller.history.value : [];
  const from = teller?.history.evidence.id ?? "";
  return factTable({
    name: "patroni/table.history",
    rows: changes
      .slice(-20)
      .reverse()
      .map((of) => ({ subject: String(of.timeline), from, of })),
    columns: [
      ["patroni/column.changedAt", "instant", ({ at }) => at ?? sentence("patroni/not-told")],
      ["patroni/column.newLeader", "text", ({ newLeader }) => newLeader ?? sentence("patroni/not-told")],
      ["patroni/column.reason", "text", ({ reason }) => reason],
    ],
    complete: teller?.history.kind === "value",
    evidence: teller === undefined ? [] : [from],
  });
}
