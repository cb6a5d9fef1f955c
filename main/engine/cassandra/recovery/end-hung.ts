import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { keepDown } from "../../shared/keep-down";
import { hungPid, layout, nothingToDo } from "../../shared/member-process";
import { nodeIn, type CassandraSnapshot } from "../snapshot";

/** Kills a hung node and leaves it stopped, so that clients and other nodes stop waiting for it immediately. */
export const endHungNode: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/end-hung-node",
  risk: "R2",
  answers: ["cassandra/NodeHung"],
  verifyWithinMs: 60_000,

  objections: () => [],
  targets: (snapshot) =>
    snapshot.nodes.map((node) => ({
      target: node.member,
      objections: hungPid(node) === null ? [sentence("cassandra/does-not-hang", { member: node.member })] : [],
    })),

  plan: (snapshot, target) => {
    const node = nodeIn(snapshot, target);
    if (node === null) return nothingToDo;
    return { ...keepDown("cassandra", node), assumptions: layout("cassandra", snapshot.nodes) };
  },
};
