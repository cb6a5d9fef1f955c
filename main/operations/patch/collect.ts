// Reads and tries all that a plan is made from.
import { readFile } from "node:fs/promises";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { HostLabel } from "../../../contract/model/readiness";
import type { PatchWork } from "../../../contract/model/patch";
import { createConcurrencyLimiter } from "../../base/limiter";
import { readDuties } from "../readiness/duties/read";
import { listFailureDomains } from "../readiness/domains";
import type { LossScene } from "../readiness/loss";
import type { PatchDeps } from "./deps";
import {
  listAffectedClusters,
  listClustersOn,
  readKernelValue,
  readScene,
  viewCluster,
  type ClusterView,
} from "./read";
import { checkInSync } from "./servers";
import { tryCluster, tryHostTasks, tryServers, type ClusterTrial, type Trial, type TrialDeps } from "./trials";

export interface HostFacts {
  readonly node: string;
  readonly rack: string;
  readonly affects: readonly string[];
  /** One for each cluster on the host, in the order in which they start. */
  readonly servers: readonly (Trial & { readonly of: ClusterTrial })[];
  readonly tasks: Trial;
}

export interface PatchFacts {
  readonly scene: LossScene;
  readonly hosts: readonly HostFacts[];
}

const maxConcurrentTrials = 16;
const maxReadAttempts = 3;
const rereadPauseMs = 2_000;

export interface Readings {
  readonly inventory: readonly Cluster[];
  readonly scene: LossScene;
  /** The clusters on the hosts, in the order in which they start. */
  readonly views: readonly ClusterView[];
  readonly labels: readonly HostLabel[];
  /** Null unless the hosts are to reboot. */
  readonly machines: Machines | null;
}

export async function takeReadings(deps: PatchDeps, nodes: readonly string[], work: PatchWork): Promise<Readings> {
  const inventory = deps.inventory.read();
  const limiter = createConcurrencyLimiter(maxConcurrentTrials);
  for (let attempt = 1; ; attempt += 1) {
    const views = await Promise.all(
      listClustersOn(inventory, nodes).map(({ clusterId }) => limiter.run(() => viewCluster(deps, clusterId))),
    );
    const scene = await readScene(deps, listAffectedClusters(inventory, nodes));
    if (attempt === maxReadAttempts || views.every((view) => isSettled(view, scene))) {
      const machines = work.reboots ? await readMachines(deps, scene) : null;
      const staysUp = !work.reboots && work.outForMs === null;
      return {
        inventory,
        scene: staysUp ? scene : await addDuties(deps, scene, nodes),
        views,
        labels: deps.listHostLabels(),
        machines,
      };
    }
    await deps.pause(rereadPauseMs);
  }
}

/** A host may hold the client address of a cluster that has no server there. */
async function addDuties(deps: PatchDeps, scene: LossScene, nodes: readonly string[]): Promise<LossScene> {
  const duties = await readDuties(deps, nodes);
  const unobserved = deps.inventory
    .read()
    .filter(({ clusterId }) => !scene.observed.has(clusterId) && duties.some((duty) => duty.clusterId === clusterId));
  const { observed } = await readScene(deps, unobserved);
  return { ...scene, duties, observed: new Map([...observed, ...scene.observed]) };
}

/** One slow reading, or a replica that is behind for a moment, must not leave a cluster out for the night. */
function isSettled({ cluster, engine, snapshot }: ClusterView, { observed }: LossScene): boolean {
  const predicted = observed.get(cluster.clusterId)?.assessment.ifGone ?? [];
  return predicted.length >= cluster.members.length && checkInSync(engine, snapshot) === null;
}

export async function tryHosts(
  { runner, clock }: TrialDeps,
  { inventory, scene, views, labels, machines }: Readings,
  nodes: readonly string[],
  work: PatchWork,
): Promise<PatchFacts> {
  const deps: TrialDeps = { runner, clock, reads: new Map() };
  const limiter = createConcurrencyLimiter(maxConcurrentTrials);
  const trials = await Promise.all(
    views.map((view) => {
      const assessment = scene.observed.get(view.cluster.clusterId)?.assessment;
      if (assessment === undefined) throw new Error(`${view.cluster.name} was not polled`);
      return limiter.run(() => tryCluster(deps, view, nodes, assessment));
    }),
  );
  const assessments = [...scene.observed.values()].map(({ assessment }) => assessment);
  const domains = listFailureDomains(nodes, { labels, assessments, bootIds: new Map() });
  const racks = domains.filter(({ kind }) => kind === "rack");

  const collectHost = async (node: string): Promise<HostFacts> => {
    const own = trials.filter(({ cluster }) => cluster.members.some((one) => one.node === node));
    const servers: HostFacts["servers"][number][] = [];
    for (const of of own) servers.push({ ...(await tryServers(deps, of, node, work)), of });
    const blockers = machines === null ? [] : checkMachine(node, machines);
    const isRefused = blockers.length > 0 || servers.some((one) => one.blockers.length > 0);
    return {
      node,
      rack: racks.find((one) => one.nodes.includes(node))?.name ?? "",
      affects: listAffectedIds(inventory, scene, node),
      servers,
      tasks:
        isRefused || own[0] === undefined
          ? { plans: [], blockers, remarks: [] }
          : await tryHostTasks(deps, own[0], node, work),
    };
  };
  return { scene, hosts: await Promise.all(nodes.map((node) => limiter.run(() => collectHost(node)))) };
}

function listAffectedIds(inventory: readonly Cluster[], { duties = [] }: LossScene, node: string): readonly string[] {
  const own = duties.filter((duty) => duty.node === node);
  const clusters = listAffectedClusters(inventory, [node, ...own.flatMap(({ hosts = [] }) => hosts)]);
  return [
    ...new Set([...clusters.map(({ clusterId }) => clusterId), ...own.flatMap(({ clusterId }) => clusterId ?? [])]),
  ];
}

interface Machines {
  readonly bootIds: ReadonlyMap<string, string>;
  readonly ownBootId: string | null;
}

async function readMachines(deps: PatchDeps, { observed }: LossScene): Promise<Machines> {
  const hosts = [...observed.values()].flatMap(({ assessment }) => assessment.nodes);
  const nodes = new Set(hosts.filter(({ reachability }) => reachability.state === "reachable").map(({ node }) => node));
  const read = await Promise.all(
    [...nodes].map(async (node) => {
      const id = await readKernelValue(deps, node, "random/boot_id");
      return id ? [[node, id] as const] : [];
    }),
  );
  const own = process.platform === "linux" ? await readFile("/proc/sys/kernel/random/boot_id", "utf8") : null;
  return { bootIds: new Map(read.flat()), ownBootId: own?.trim() ?? null };
}

/** A reboot takes down all that runs on the same kernel. */
function checkMachine(node: string, { bootIds, ownBootId }: Machines): readonly Message[] {
  const id = bootIds.get(node);
  if (id === ownBootId) return [createMessage("patch/own-host")];
  const others = [...bootIds].filter(([name, other]) => name !== node && other === id).map(([name]) => name);
  return others.length === 0 ? [] : [createMessage("patch/same-machine", { nodes: others.join(", ") })];
}
