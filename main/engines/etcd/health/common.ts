import type { AffectedResource } from "../../../../contract/model/health";
import { type FindingRule } from "../../api/rules";
import { createMemberHealthRuleFactory } from "../../shared/health/member-rule";
import { type EtcdMember, type EtcdSnapshot } from "../snapshot";

export type Rule = FindingRule<EtcdSnapshot>;

export const cluster: AffectedResource = { kind: "cluster" };
export const joinMemberNames = (members: readonly EtcdMember[]): string =>
  members.map(({ member }) => member).join(", ");

type EvidenceReadings = Pick<EtcdMember, "status" | "metrics" | "liveness" | "members" | "quorumRead">;

/** Creates a rule that checks each member separately. */
export const createMemberRule = createMemberHealthRuleFactory<keyof EvidenceReadings, EtcdMember, EtcdSnapshot>(
  ({ members }) => members,
  "status",
);
