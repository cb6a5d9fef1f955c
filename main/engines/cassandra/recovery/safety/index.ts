import type { EngineSafetyFacts } from "../../../api/safety";
import { createStartFacts } from "../../../shared/start/server-files/start-facts";
import { findNode, type CassandraSnapshot } from "../../snapshot";
import { inspectCassandraConfiguration } from "./configuration";
import { listOptionFiles } from "./launch-settings";
import { describeCassandraStart } from "./start";
import { readWorkInFlight } from "./work-in-flight";

export const cassandraSafety: EngineSafetyFacts<CassandraSnapshot> = {
  listTakeoverGroups: () => [],
  readWorkInFlight,
  ...createStartFacts({
    findMember: findNode,
    describeStart: describeCassandraStart,
    inspectConfiguration: inspectCassandraConfiguration,
    listPartlyCheckedFiles: (node) => [node.memberConfig.settings.configFile, ...listOptionFiles(node)],
  }),
};
