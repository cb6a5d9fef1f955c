import type { EngineSafetyFacts } from "../../api/safety";
import { createStartFacts } from "../../shared/start/server-files/start-facts";
import { findEtcdMember, type EtcdSnapshot } from "../snapshot";
import { inspectEtcdConfiguration } from "./configuration";
import { describeEtcdStart } from "./start";
import { listEtcdTakeoverGroups } from "./takeover";

export const etcdSafety: EngineSafetyFacts<EtcdSnapshot> = {
  listTakeoverGroups: listEtcdTakeoverGroups,
  ...createStartFacts({
    findMember: findEtcdMember,
    describeStart: describeEtcdStart,
    inspectConfiguration: inspectEtcdConfiguration,
  }),
};
