import type { AffectedResource, FindingCode } from "../../../../contract/model/health";
import { createMemberHealthRuleFactory } from "../../shared/health/member-rule";
import type { KafkaServer, KafkaSnapshot } from "../snapshot";

export const cluster: AffectedResource = { kind: "cluster" };
export const defineServerRule = createMemberHealthRuleFactory<
  "served" | "liveness" | "directories" | "usage",
  KafkaServer,
  KafkaSnapshot
>(({ servers }) => servers, "served");

export const serverFindingCodes: readonly FindingCode[] = ["kafka/ServerStopped", "kafka/ServerHung"];

export const offsetsTopic = "__consumer_offsets";
