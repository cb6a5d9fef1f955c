import type { EngineSafetyFacts } from "../../../api/safety";
import { createStartFacts } from "../../../shared/start/server-files/start-facts";
import { findServer, type KafkaSnapshot } from "../../snapshot";
import { inspectKafkaConfiguration } from "./configuration";
import { listKafkaConnections } from "./connections";
import { locateConfigFile } from "./launch-settings";
import { describeKafkaStart } from "./start";
import { listKafkaTakeoverGroups } from "./takeover";

export const kafkaSafety: EngineSafetyFacts<KafkaSnapshot> = {
  listTakeoverGroups: listKafkaTakeoverGroups,
  listConnections: listKafkaConnections,
  // Transactions and reassignments are kept in replicated logs, and continue under another broker.
  readWorkInFlight: () => [],
  ...createStartFacts({
    findMember: findServer,
    describeStart: describeKafkaStart,
    inspectConfiguration: inspectKafkaConfiguration,
    listPartlyCheckedFiles: (server) => [locateConfigFile(server) ?? []].flat(),
  }),
};
