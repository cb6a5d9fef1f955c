// Reads what people have decided in an installation.
import type { RequestInput, RequestName, RequestOutput } from "../../../contract/ipc/channels";
import type { AlertChannel } from "../../../contract/model/alerts";
import type { ImportedHost } from "../../../contract/model/hosts";
import type { Cluster } from "../../../contract/model/inventory";
import type { Preferences } from "../../../contract/model/preferences";
import type { HostLabel } from "../../../contract/model/readiness";
import type { DiscoveryServices } from "../../fleet/discover/find-cluster";
import type { SharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import type { ReadinessChecker } from "../../operations/readiness/checker";
import type { ComparisonStore } from "../../monitor/verify/store";

export interface ConfigServices extends DiscoveryServices {
  readonly readiness: ReadinessChecker;
  readonly comparisons: ComparisonStore;
  readonly editing: SharedHandlerFunctions;
  /** Sends one of the requests that the commands and the window send. Throws its refusal. */
  readonly send: <N extends RequestName>(name: N, argument: RequestInput<N>) => Promise<RequestOutput<N>>;
}

export interface InstallationState {
  readonly clusters: readonly Cluster[];
  readonly importedHosts: readonly ImportedHost[];
  readonly preferences: Preferences;
  readonly labels: readonly HostLabel[];
  readonly channels: readonly AlertChannel[];
  /** By cluster ID. */
  readonly verificationIntervalsMs: ReadonlyMap<string, number | null>;
}

export async function readState(deps: ConfigServices): Promise<InstallationState> {
  const clusters = deps.inventory
    .read()
    .map((one) => ({ ...one, acceptedWarnings: deps.listAcceptances(one.clusterId) }));
  return {
    clusters,
    importedHosts: deps.hosts.read(),
    preferences: deps.preferences.read(),
    labels: deps.readiness.store.labels.read(),
    channels: (await deps.send("alerts:list", undefined)).map(({ channel }) => channel),
    verificationIntervalsMs: new Map(
      clusters.map(({ clusterId }) => [clusterId, deps.comparisons.read(clusterId).everyMs]),
    ),
  };
}
