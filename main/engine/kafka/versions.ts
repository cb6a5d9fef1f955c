import { sentence } from "../../../contract/sentence";
import { NotThere } from "../../probe/probe";
import { answered } from "./answers";

/** No request tells a server's release; the newest `metadata.version` that it supports does, to the minor version. */
export interface Versions {
  readonly release: string;
  /** The release that the cluster's metadata are written for; null while the server has not heard of it. */
  readonly finalized: string | null;
}

/** The last level of each release, from Kafka's `MetadataVersion`. */
const lastLevels = {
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

const releaseOf = (level: number): string =>
  Object.entries(lastLevels).find(([, last]) => level <= last)?.[0] ?? `metadata.version ${level}`;

/** `ApiVersions`: `{"supportedFeatures":[{"name":"metadata.version","minVersion":7,"maxVersion":33}],"finalizedFeatures":[…]}` */
export function parseVersions(text: string): Versions {
  const answer = answered("the server's version", text);
  const featureIn = (list: string) => answer.objects(list).find((one) => one.text("name") === "metadata.version");
  const [supported, finalized] = [featureIn("supportedFeatures"), featureIn("finalizedFeatures")];
  if (supported === undefined) throw new NotThere(sentence("probe/not-told"));
  return {
    release: releaseOf(supported.count("maxVersion")),
    finalized: finalized === undefined ? null : releaseOf(finalized.count("maxVersionLevel")),
  };
}
