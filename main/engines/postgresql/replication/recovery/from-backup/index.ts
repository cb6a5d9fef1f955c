import { mergePartialRecoveryPlans } from "../../../../api/plan-parts";
import type { EngineRebuild } from "../../../../api/rebuild";
import { listContainerBlockers, warnOfLostSlots } from "../../../../shared/plans/rebuild-member";
import { describeDataFiles } from "../../../server/reading/data-files";
import { findServer } from "../../model/server-lookup";
import type { PostgresClusterSnapshot } from "../../snapshot";
import { conditions } from "../conditions";
import { assessOtherManagers } from "../other-managers";
import { listPatroniBlockers } from "../patroni-guard";
import { listStartBlockers } from "../rejoining/join-context";
import { buildStartStep } from "../steps";
import { planReplicationLogin } from "./replication-login";

export const postgresqlRebuild: EngineRebuild<PostgresClusterSnapshot> = {
  refillAction: "postgresql/rebuild-from-primary",
  fenceAction: "postgresql/fence-primary",
  listBlockers: listPatroniBlockers,
  listMembers: ({ servers }) =>
    servers.map((server) => {
      const { member, node, reachability, memberState, memberConfig, dataFiles } = server;
      const { dataDirectory, account } = memberConfig.settings;
      return {
        member,
        node,
        reachability,
        isDown: memberState.kind === "stopped",
        ledLast: server.ledLast !== null,
        data: describeDataFiles(dataFiles),
        blockers: [...listContainerBlockers(server), ...listStartBlockers(server)],
        files: { dataDirectory, account, keepsWalLink: true },
        stops: [],
        conditions: {
          stopped: conditions.stopped(member),
          empty: conditions.dataAbsent(member),
          filled: conditions.dataPresent(member),
        },
      };
    }),
  prepareCopy: (snapshot, order, lookUp) => {
    const leader = findServer(snapshot, order.leader);
    if (leader === null) return {};
    return mergePartialRecoveryPlans(planReplicationLogin(snapshot, leader, order, lookUp), warnOfLostSlots(order));
  },
  planLeader: (snapshot, { leader: member, gone }) => {
    const leader = findServer(snapshot, member);
    if (leader === null) return {};
    const isAlone =
      gone.length === 0
        ? conditions.noOtherPrimary(member)
        : conditions.noOtherPrimaryAttested({ member, attested: gone.join(", ") });
    const leads = [conditions.solePrimary(member)];
    return mergePartialRecoveryPlans(assessOtherManagers(snapshot), {
      steps: [buildStartStep(leader, "primary", [isAlone], leads)],
      assumptions: [isAlone],
      goal: leads,
    });
  },
};
