// Says why a Kafka server has exited.
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { resolveLookups } from "../../../api/lookups";
import { createCause, type ServerSelector } from "../../../shared/investigate/causes";
import { checkExit } from "../../../shared/investigate/check-exit";
import { checkDirectories } from "../../../shared/investigate/check-paths";
import { listHostPaths } from "../../../shared/investigate/path-state";
import { refineCauses, type Refiner } from "../../../shared/investigate/refine";
import { readStorageIdentity } from "../../recovery/safety/storage";
import { getLogDirectoryPaths } from "../../settings";
import { findServer, type KafkaSnapshot } from "../../snapshot";
import { lookUpClusterId } from "../../reading/zookeeper";
import { listExitChecks, type OutputFile } from "../../../shared/process/exit-checks";
import { checkControllerLinks } from "./peers";

export function createExitChecks(select: ServerSelector<KafkaSnapshot>): readonly Check<KafkaSnapshot>[] {
  const checks = [
    refineCauses(checkExit({}, select), {
      "kafka/log.cluster-id-mismatch": compareClusterIds,
      "kafka/log.no-controller": (inquiry, server) => checkControllerLinks(() => [server])(inquiry),
      "kafka/log.foreign-directory": nameForeignDirectory,
      "kafka/log.map-limit": (_inquiry, { node }, general) =>
        Promise.resolve({ causes: [{ ...general, commands: [{ node, text: "sysctl vm.max_map_count=1048576" }] }] }),
    }),
    checkDirectories(select),
  ];
  return listExitChecks("kafka", checks, { select, findOutputFile });
}

/** `kafka-server-start.sh -daemon` writes this file. */
function findOutputFile(snapshot: KafkaSnapshot, member: string): OutputFile | null {
  const logPath = findServer(snapshot, member)?.memberConfig.settings.logFile ?? "";
  return logPath === "" ? null : { path: logPath.replace(/[^/]+$/, "kafkaServer.out"), logPath };
}

async function compareClusterIds(
  { snapshot, read }: Inquiry<KafkaSnapshot>,
  { member }: InvestigatedServer,
): Promise<CheckResult> {
  const server = findServer(snapshot, member);
  if (server === null) return {};
  const [path = ""] = getLogDirectoryPaths(server.memberConfig);
  const { clusterId: own } = await resolveLookups(read, (lookUp) => readStorageIdentity(server, lookUp, path));
  if (own === undefined) return {};

  const [served] = snapshot.servers.flatMap((one) => (one.served.kind === "value" ? one.served.value.clusterId : []));
  if (served && served !== own)
    return { causes: [createCause("kafka/cause.other-cluster", { member, path, own, served }, { recoveries: [] })] };

  const registered = await resolveLookups(read, (lookUp) => lookUpClusterId(server, lookUp));
  if (registered?.kind !== "value" || registered.value === null || registered.value === own) return {};
  const facts = { own, zooKeepers: server.memberConfig.settings.zooKeepers };
  return { causes: [createCause("kafka/cause.zookeeper-lost-data", facts, { recoveries: [] })] };
}

/** `KafkaException: Found directory /data/lost+found, 'lost+found' is not in the form of topic-partition or …` */
const nameForeignDirectory: Refiner<KafkaSnapshot> = (_inquiry, server, { quotes }) => {
  const named = quotes.flatMap(({ text }) => /Found directory (\/.{1,500}?), '/.exec(text)?.[1] ?? []);
  const [path] = listHostPaths(server, named);
  if (path === undefined) return Promise.resolve({});
  // `rmdir` fails on a directory that has content, so the command cannot lose anything.
  const commands = [{ node: server.node, text: quoteShellArgs(["rmdir", path]) }];
  const facts = { member: server.member, path };
  return Promise.resolve({
    causes: [createCause("kafka/cause.foreign-directory", facts, { commands, recoveries: [] })],
  });
};
