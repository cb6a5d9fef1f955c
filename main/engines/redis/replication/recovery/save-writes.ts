import { createMessage } from "../../../../../contract/i18n/message";
import { strandedWritesCode } from "../../../../../contract/logic/findings";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { findArchivePlace } from "../../../shared/plans/archive-place";
import { planSave } from "../../../shared/plans/save-writes";
import { listSnapshotCopies } from "../../server/recovery/resync";
import type { WritesCopy } from "../../../api/safety";
import { isFenced, type ReplicationServer, type ReplicationSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { commandTimeoutMs } from "./steps";

/** Copies all data of a fenced master. It needs no comparison, which cannot tell a lost write from a later change. */
export const saveLostWrites = defineMemberAction<ReplicationSnapshot, ReplicationServer>({
  action: "redis-replication/save-lost-writes",
  traits: ["saves-writes"],
  baseEffect: "change",
  isSetup: true,
  answers: [strandedWritesCode],
  verifyWithinMs: commandTimeoutMs,
  listMembers: ({ servers }) => servers.filter(isFenced),
  listMemberBlockers: (_snapshot, server) =>
    listCopies(server).length === 0
      ? [createMessage("redis-replication/no-snapshot-path", { member: server.member })]
      : [],
  plan: (_snapshot, server, _options, lookUp = () => null) => {
    const place = findArchivePlace(server, listCopies(server), lookUp);
    if (place.kind !== "found") return { blockers: [place.reason] };
    const fenced = conditions.fenced(server.member);
    return { ...planSave(server, place, fenced), assumptions: [fenced] };
  },
});

function listCopies(server: ReplicationServer): readonly WritesCopy[] {
  return listSnapshotCopies("redis-replication", server, conditions.fenced(server.member));
}
