import type { AffectedResource } from "../../../../contract/model/health";
import { type FindingRule } from "../../api/rules";
import { createMemberHealthRuleFactory } from "../../shared/health/member-rule";
import { type EnsembleSnapshot, type ZookeeperServer } from "../snapshot";

export type Rule = FindingRule<EnsembleSnapshot>;
type EvidenceReadings = Pick<
  ZookeeperServer,
  "measured" | "srvr" | "list" | "disk" | "liveness" | "lastSnapshot" | "mntr" | "leader"
>;

export const clusterSubject: AffectedResource = { kind: "cluster" };
export const joinMemberNames = (servers: readonly ZookeeperServer[]): string =>
  servers.map(({ member }) => member).join(", ");

/** Creates a rule that checks each server individually. */
export const createServerRule = createMemberHealthRuleFactory<
  keyof EvidenceReadings,
  ZookeeperServer,
  EnsembleSnapshot
>(({ servers }) => servers, "measured");

export const createMetricReader =
  (name: string) =>
  ({ measured }: ZookeeperServer): number | null =>
    measured.kind === "value" ? measured.value.number(name) : null;

export function hasState(
  server: ZookeeperServer,
  ...kinds: readonly ZookeeperServer["memberState"]["kind"][]
): boolean {
  return kinds.includes(server.memberState.kind);
}

export function toSubject(server: ZookeeperServer): AffectedResource {
  return { kind: "member", member: server.member };
}
