import type { EngineSafetyFacts } from "../../../api/safety";
import { createStartFacts } from "../../../shared/start/server-files/start-facts";
import { findServer, type EnsembleSnapshot } from "../../snapshot";
import { inspectZookeeperConfiguration } from "./configuration";
import { listZookeeperConnections } from "./connections";
import { describeZookeeperStart } from "./start";
import { listZookeeperTakeoverGroups } from "./takeover";

export const zookeeperSafety: EngineSafetyFacts<EnsembleSnapshot> = {
  listTakeoverGroups: listZookeeperTakeoverGroups,
  listConnections: listZookeeperConnections,
  // Sessions move to another server, and a transaction is a single request.
  readWorkInFlight: () => [],
  ...createStartFacts({
    findMember: findServer,
    describeStart: describeZookeeperStart,
    inspectConfiguration: inspectZookeeperConfiguration,
  }),
};
