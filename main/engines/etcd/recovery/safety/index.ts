import type { EngineSafetyFacts } from "../../../api/safety";
import { createStartFacts } from "../../../shared/start/server-files/start-facts";
import { findEtcdMember, type EtcdSnapshot } from "../../snapshot";
import { inspectEtcdConfiguration } from "./configuration";
import { listEtcdConnections } from "./connections";
import { describeEtcdStart } from "./start";
import { listEtcdTakeoverGroups } from "./takeover";
import { readWorkInFlight } from "./work-in-flight";

export const etcdSafety: EngineSafetyFacts<EtcdSnapshot> = {
  listTakeoverGroups: listEtcdTakeoverGroups,
  listConnections: listEtcdConnections,
  readWorkInFlight,
  ...createStartFacts({
    findMember: findEtcdMember,
    describeStart: describeEtcdStart,
    inspectConfiguration: inspectEtcdConfiguration,
  }),
};
