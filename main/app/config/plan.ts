// Checks a file against an installation, and lists the requests that would make them agree.
import { createMessage } from "../../../contract/i18n/message";
import { ipcRequests } from "../../../contract/ipc/channels";
import { describeInvalidArgument } from "../../../contract/ipc/invalid-argument";
import type { ConfigRemark } from "../../../contract/ipc/requests/config";
import type { Cluster } from "../../../contract/model/inventory";
import { catalogues } from "../../catalogue";
import { listAcceptanceMistakes, listAcceptanceRemovals } from "./acceptances";
import { describeInstallation, listItems, type ConfigWithCommands } from "./document";
import { listStrayHosts } from "./hosts";
import { compareItems, listRepeatedItems, type Item, type ItemChange } from "./item";
import { summarizeCluster, type ClusterEntry } from "./match-clusters";
import { locateError, stopAtMistakes } from "./mistakes";
import type { InstallationState } from "./state";

export interface ConfigPlan {
  /** The installation with the clusters of the file, before any item is changed. */
  readonly state: InstallationState;
  readonly changes: readonly ItemChange[];
  /** What the installation has and the file does not. */
  readonly removals: readonly ItemChange[];
}

/** Throws MistakeError. */
export function planConfig(
  file: ConfigWithCommands & { readonly prunes: boolean },
  entries: readonly ClusterEntry[],
  before: InstallationState,
): ConfigPlan {
  const unlisted = before.clusters.filter((one) => !entries.some(({ saved }) => saved === one));
  // Saved clusters come first, because a host that a new cluster shares keeps its login.
  const listed = entries
    .toSorted((one, other) => Number(one.saved === null) - Number(other.saved === null))
    .map(({ cluster }) => cluster);
  const state = { ...before, clusters: [...unlisted, ...listed] };
  const listedState = { ...before, clusters: listed };
  const remaining = file.prunes ? listedState : state;

  const wanted = listItems(file, remaining);
  const areHostsKnown = entries.every(({ newHosts, discovered }) => newHosts.length === 0 || discovered !== undefined);
  const messageCodes = Object.keys(catalogues.en);
  // A template that yields nothing must not remove every cluster with its history.
  const wouldPruneAll = file.prunes && file.config.clusters == null && unlisted.length > 0;
  stopAtMistakes([
    ...(wouldPruneAll
      ? [{ path: ["clusters"], message: createMessage("config/prunes-all", { text: "clusters: {}" }) }]
      : []),
    ...wanted.flatMap((item) => checkItem(item, state)),
    ...listRepeatedItems(wanted),
    ...(areHostsKnown ? listStrayHosts(file.config, remaining) : []),
    ...entries.flatMap((entry) => listAcceptanceMistakes(entry, messageCodes)),
  ]);

  const described = describeInstallation(state);
  const saved = listItems(described, state);
  // An unlisted cluster is removed as a whole.
  const ofListed = new Set(listItems(describeInstallation(listedState), listedState).map(({ name }) => name));
  const { changes, removals } = compareItems(saved, wanted);
  return {
    state,
    changes,
    removals: [
      ...removals.filter(({ change }) => ofListed.has(change.item)).toReversed(),
      ...entries.flatMap(listAcceptanceRemovals),
      ...unlisted.map(planRemoval),
    ],
  };
}

/** Makes the checks of the item's request in advance, so that a mistake in one item keeps all from being applied. */
function checkItem({ path, check, set }: Item, { preferences }: InstallationState): readonly ConfigRemark[] {
  try {
    check?.();
  } catch (error) {
    return locateError(path, error);
  }
  const [name, argument] = set({ getClusterId: () => "", preferences });
  const { error } = ipcRequests[name].takes.safeParse(argument);
  return error === undefined ? [] : [{ path, message: describeInvalidArgument(name, error) }];
}

function planRemoval(cluster: Cluster): ItemChange {
  return {
    path: [],
    change: { item: `clusters.${cluster.name}`, before: summarizeCluster(cluster), after: null },
    waitsForRecoveries: true,
    build: () => ["cluster:forget", { clusterId: cluster.clusterId }],
  };
}
