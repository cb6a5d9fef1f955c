import { createMessage } from "../../../../contract/i18n/message";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { parseKafkaResponse } from "./parsers";

/**
 * A server's version. No Kafka request returns the release, so the minor version is inferred from the newest
 * `metadata.version` that the server supports.
 */
export interface ServerVersions {
  readonly release: string;
  /** The release of the cluster's finalized `metadata.version`, or null if the server does not know it yet. */
  readonly finalized: string | null;
}

/** The highest `metadata.version` level of each release, from Kafka's `MetadataVersion` class. */
const lastMetadataLevels = {
  "3.3": 7,
  "3.4": 8,
  "3.5": 11,
  "3.6": 14,
  "3.7": 19,
  "3.8": 20,
  "3.9": 21,
  "4.0": 25,
  "4.1": 27,
  "4.2": 29,
  "4.3": 30,
  "4.4": 33,
};

/**
 * Identifies each release by a request version that it introduced, as [release, API key, version]. Used for
 * ZooKeeper-mode brokers, which have no `metadata.version`.
 */
const releaseMarkers = [
  ["3.9", 1, 17],
  ["3.8", 66, 1],
  ["3.7", 1, 16],
  ["3.6", 24, 4],
  ["3.5", 1, 15],
  ["3.4", 4, 7],
  ["3.3", 35, 4],
  ["3.2", 35, 3],
  ["3.1", 1, 13],
  ["3.0", 9, 8],
  ["2.8", 60, 0],
  ["2.7", 1, 12],
  ["2.6", 48, 0],
  ["2.5", 11, 7],
  ["2.4", 45, 0],
  ["2.3", 44, 0],
  ["2.2", 43, 0],
  ["2.1", 1, 10],
  ["2.0", 1, 8],
] as const;

function inferRelease(response: JsonFieldReader): string {
  const newest = new Map(response.objects("apiKeys").map((one) => [one.count("apiKey"), one.count("maxVersion")]));
  const [release] = releaseMarkers.find(([, key, version]) => (newest.get(key) ?? -1) >= version) ?? [];
  if (release === undefined) throw new ValueUnavailableError(createMessage("probe/not-told"));
  return release;
}

const getReleaseForLevel = (level: number): string =>
  Object.entries(lastMetadataLevels).find(([, last]) => level <= last)?.[0] ?? `metadata.version ${level}`;

/**
 * Determines the Kafka release and the finalized `metadata.version` from an `ApiVersions` response:
 * `{"supportedFeatures":[{"name":"metadata.version","minVersion":7,"maxVersion":33}],"finalizedFeatures":[…]}`
 */
export function parseVersions(text: string): ServerVersions {
  const response = parseKafkaResponse("the server's version", text);
  const findMetadataFeature = (list: string) =>
    response.objects(list).find((one) => one.text("name") === "metadata.version");
  const [supported, finalized] = [findMetadataFeature("supportedFeatures"), findMetadataFeature("finalizedFeatures")];
  if (supported === undefined) return { release: inferRelease(response), finalized: null };
  return {
    release: getReleaseForLevel(supported.count("maxVersion")),
    finalized: finalized === undefined ? null : getReleaseForLevel(finalized.count("maxVersionLevel")),
  };
}
