import { createMemberHealthRuleFactory } from "../../shared/health/member-rule";
import type { CassandraNode, CassandraSnapshot } from "../snapshot";

export const joinNodeNames = (nodes: readonly CassandraNode[]): string => nodes.map(({ member }) => member).join(", ");

export const defineNodeRule = createMemberHealthRuleFactory<"local" | "liveness", CassandraNode, CassandraSnapshot>(
  ({ nodes }) => nodes,
  "local",
);
