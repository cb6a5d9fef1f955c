import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import {
  assessUnreadConfiguration,
  refuseInvalidSettings,
  requireDataInPlace,
  requireFiles,
  requireSameSetting,
} from "../../../shared/start/server-files/configuration";
import { hasEntry, listDirectory } from "../../../shared/start/server-files/read";
import { listFailedLogDirectories } from "../../model/directories";
import { parseListeners } from "../../discovery";
import { getLogDirectoryPaths } from "../../settings";
import { listControllers, type KafkaServer, type KafkaSnapshot } from "../../snapshot";
import { lookUpClusterId } from "../../reading/zookeeper";
import { booleanSettings, integerSettings, readLaunchSettings, type LaunchSettings } from "./launch-settings";
import { isFormattedAsOnlyVoter, readStorageIdentity } from "./storage";
import { warnOfFailedCheck } from "../../../shared/safety/failed-check";

type Values = LaunchSettings["values"];

export function inspectKafkaConfiguration(
  server: KafkaServer,
  lookUp: PlanLookup,
  snapshot: KafkaSnapshot,
): PartialRecoveryPlan {
  const { member, memberConfig, nodeId } = server;
  const { isBroker, usesZooKeeper, dataDirectory } = memberConfig.settings;
  const { file, values, logDirectories, metadataDirectory } = readLaunchSettings(server, lookUp);
  const metadata = usesZooKeeper || metadataDirectory === null ? [] : [metadataDirectory];
  const failed = listFailedLogDirectories(server).map(({ path }) => path);
  const holds = (names: RegExp) => (path: string) =>
    !failed.includes(path) && hasEntry(listDirectory(server, lookUp, path), names);
  const idSetting = values.has("node.id") ? "node.id" : "broker.id";
  const [rack, configuredRack] = [
    snapshot.layout?.brokers.find(({ id }) => id === nodeId)?.rack,
    values.get("broker.rack"),
  ];
  return mergePartialRecoveryPlans(
    file.kind === "read"
      ? refuseInvalidSettings(server, listInvalidSettings(values))
      : assessUnreadConfiguration(server, file),
    // The ID -1 lets ZooKeeper generate one.
    Number(values.get(idSetting)) >= 0 && nodeId >= 0
      ? requireSameSetting(server, idSetting, Number(values.get(idSetting)), nodeId)
      : {},
    isBroker
      ? requireDataInPlace(
          server,
          "log.dirs",
          { configured: logDirectories, saved: getLogDirectoryPaths(memberConfig) },
          holds(/-\d+$/),
        )
      : {},
    requireDataInPlace(
      server,
      values.has("metadata.log.dir") ? "metadata.log.dir" : "log.dirs",
      { configured: metadata, saved: [dataDirectory] },
      holds(/^__cluster_metadata-0$/),
    ),
    ...[...new Set([...metadata, ...(isBroker ? logDirectories : [])])]
      .filter((path) => !failed.includes(path))
      .map((path) => inspectDirectory(snapshot, server, lookUp, path)),
    {
      blockers: wouldVoteAlone(snapshot, server, lookUp, values) ? [createMessage("kafka/only-voter", { member })] : [],
    },
    requireFiles(server, lookUp, listStoreFiles(values)),
    {
      warnings:
        rack && configuredRack && rack !== configuredRack
          ? [createWarning("kafka/warning.rack-changes", [], { member, rack, configuredRack })]
          : [],
    },
  );
}

function listInvalidSettings(values: Values): readonly string[] {
  const findInvalid = (names: readonly string[], pattern: RegExp): readonly string[] =>
    names.filter((name) =>
      values
        .get(name)
        ?.split(",")
        .some((item) => !pattern.test(item.trim())),
    );
  return [
    ...findInvalid(integerSettings, /^[-+]?\d+$/),
    ...findInvalid(booleanSettings, /^(true|false)$/i),
    ...findInvalid(["listeners", "advertised.listeners"], /^$|^.+:\/\/.*:-?\d+$/),
    ...findInvalid(["process.roles"], /^(broker|controller|)$/),
    ...findInvalid(["controller.quorum.voters"], /^$|^\d+@.+:\d+$/),
  ];
}

function listStoreFiles(values: Values): readonly (string | undefined)[] {
  return parseListeners({ setting: (name) => values.get(name) ?? null })
    .filter(({ protocol }) => protocol.endsWith("SSL"))
    .flatMap(({ name }) =>
      ["ssl.keystore.location", "ssl.truststore.location"].map(
        (key) => values.get(`listener.name.${name.toLowerCase()}.${key}`) ?? values.get(key),
      ),
    );
}

function wouldVoteAlone(snapshot: KafkaSnapshot, server: KafkaServer, lookUp: PlanLookup, values: Values): boolean {
  const controllers = listControllers(snapshot);
  if (!controllers.includes(server) || (snapshot.quorum?.voters ?? controllers).length < 2) return false;
  return (
    /^\d+(?=@[^,]+$)/.exec(values.get("controller.quorum.voters") ?? "")?.[0] === String(server.nodeId) ||
    isFormattedAsOnlyVoter(server, lookUp)
  );
}

function inspectDirectory(
  snapshot: KafkaSnapshot,
  server: KafkaServer,
  lookUp: PlanLookup,
  path: string,
): PartialRecoveryPlan {
  const { member, memberConfig, memberState } = server;
  const { isUnformatted, clusterId, nodeId } = readStorageIdentity(server, lookUp, path);
  const hasLostFound =
    memberConfig.settings.isBroker &&
    readLaunchSettings(server, lookUp).logDirectories.includes(path) &&
    hasEntry(listDirectory(server, lookUp, path), /^lost\+found$/) === true;
  const faults = [
    ...(isUnformatted && !memberConfig.settings.usesZooKeeper
      ? [createWarning("kafka/directory-unformatted", ["start-fails now"], { member, path })]
      : []),
    ...(hasLostFound ? [createWarning("kafka/lost-found", ["start-fails now"], { member, path })] : []),
  ];
  const servedIds = snapshot.servers.flatMap(({ served }) =>
    served.kind === "value" && served.value.clusterId !== "" ? served.value.clusterId : [],
  );
  const isOfOtherCluster = clusterId !== undefined && servedIds.length > 0 && !servedIds.includes(clusterId);
  const isOfOtherNode = nodeId !== undefined && server.nodeId >= 0 && Number(nodeId) !== server.nodeId;
  if (isOfOtherCluster || isOfOtherNode)
    return {
      blockers: [
        createMessage("kafka/directory-of-another", { member, path, cluster: clusterId ?? "?", node: nodeId ?? "?" }),
      ],
    };
  const registered = clusterId === undefined || snapshot.quorum !== null ? null : lookUpClusterId(server, lookUp);
  const registeredId = registered?.kind === "value" ? registered.value : null;
  if (registeredId !== null && registeredId !== clusterId)
    return { blockers: [createMessage("kafka/zookeeper-lacks-cluster", { member, cluster: clusterId ?? "" })] };
  const warnings = warnOfFailedCheck("safety/check.cluster-id", member, registered);
  // Some units and images prepare their directories first. Trying that costs a stopped server nothing.
  return memberState.kind === "stopped" ? { warnings: [...faults, ...warnings] } : { blockers: faults, warnings };
}
