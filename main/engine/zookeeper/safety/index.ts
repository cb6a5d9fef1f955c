import type { EngineSafetyFacts } from "../../api/safety";
import { createStartFacts } from "../../shared/start/server-files/start-facts";
import { findServer, type EnsembleSnapshot } from "../snapshot";
import { inspectZookeeperConfiguration } from "./configuration";
import { describeZookeeperStart } from "./start";
import { listZookeeperTakeoverGroups } from "./takeover";

export const zookeeperSafety: EngineSafetyFacts<EnsembleSnapshot> = {
  listTakeoverGroups: listZookeeperTakeoverGroups,
  // Sessions move to another server, and a transaction is a single request.
  readWorkInFlight: () => [],
  ...createStartFacts({
    findMember: findServer,
    describeStart: describeZookeeperStart,
    inspectConfiguration: inspectZookeeperConfiguration,
  }),
};
