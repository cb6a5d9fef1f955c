import { createMessage } from "../../../../../contract/i18n/message";
import { createContinueRefusal } from "../../../shared/start/cold-start/lost-majority";
import { countMajority } from "../../../shared/quorum/voter-start";
import { listWritableMembers, type PatroniMember, type PatroniSnapshot } from "../snapshot";

/** Patroni needs no majority of its own members, but its store often runs on the same hosts. */
export const continueWithoutLost = createContinueRefusal<PatroniSnapshot, PatroniMember>({
  engine: "patroni",
  answers: ["patroni/StoreLost", "patroni/NoLeader"],
  describeQuorum: (snapshot) => ({
    voters: snapshot.members,
    neededCount: countMajority(snapshot.members.length),
    isServing: listWritableMembers(snapshot).length > 0,
  }),
  procedure: createMessage("patroni/recover-store-first"),
});
