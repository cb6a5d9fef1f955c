import type { FindingRule } from "../../api/rules";
import { createMemberHealthRuleFactory } from "../../shared/health/member-rule";
import { listRunningServers, type MysqlServer, type MysqlSnapshot, type RunningServer } from "../snapshot";

export type Rule = FindingRule<MysqlSnapshot>;

type ReadingName =
  | "state"
  | "channels"
  | "gtids"
  | "sessions"
  | "status"
  | "liveness"
  | "bootOptions"
  | "events"
  | "transactions"
  | "historyLength"
  | "staleReaders"
  | "groupMembers";

export const createServerRule = createMemberHealthRuleFactory<ReadingName, MysqlServer, MysqlSnapshot>(
  ({ servers }) => servers,
  "state",
);

export const createRunningServerRule = createMemberHealthRuleFactory<ReadingName, RunningServer, MysqlSnapshot>(
  listRunningServers,
  "state",
);

export function joinNames(servers: readonly { readonly member: string }[]): string {
  return servers.map(({ member }) => member).join(", ");
}

export function listStateEvidence(servers: readonly MysqlServer[]): readonly string[] {
  return servers.map(({ state }) => state.evidence.id);
}
