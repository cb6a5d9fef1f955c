import type { AffectedResource } from "../../../../contract/model/health";
import { createMemberHealthRuleFactory } from "../../shared/health/member-rule";
import type { EtcdMember, EtcdSnapshot } from "../snapshot";

export const cluster: AffectedResource = { kind: "cluster" };
export const joinMemberNames = (members: readonly EtcdMember[]): string =>
  members.map(({ member }) => member).join(", ");

type EvidenceReadings = Pick<EtcdMember, "status" | "metrics" | "liveness" | "members" | "quorumRead">;

/** Creates a rule that checks each member separately. */
export const createMemberRule = createMemberHealthRuleFactory<keyof EvidenceReadings, EtcdMember, EtcdSnapshot>(
  ({ members }) => members,
  "status",
);
