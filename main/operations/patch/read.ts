// The readings that patching takes.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { HostVersions } from "../../../contract/model/patch";
import type { RebootRemark } from "../../engines/api/reboot";
import { listHostPaths } from "../../engines/shared/investigate/path-state";
import { createOnDemandReader } from "../../monitor/activity/server-load";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import { findPlatformGraph } from "../../fleet/inventory/platform-graph";
import type { Probe, Reading } from "../../remote/probe/probe";
import type { LossScene } from "../readiness/loss";
import { inspectNextBoots, listDataDirectories } from "../readiness/next-boot";
import { startSurvey } from "../readiness/survey";
import { loadScript } from "../../remote/ssh/script";
import { isHostKeyError } from "../../remote/ssh/ssh-error";
import type { PatchDeps, PatchedEngine } from "./deps";
import { shareReads, type SharedReads } from "../../remote/ssh/shared-reads";

/** One fresh poll of a cluster, with the readings that only recoveries take. */
export interface ClusterView {
  readonly cluster: Cluster;
  readonly snapshot: unknown;
  readonly engine: PatchedEngine<unknown>;
  inspectBoots(members: readonly string[], reads?: SharedReads): Promise<readonly RebootRemark[]>;
  /** The paths are those on the member's host. */
  listDataDirectories(member: string): readonly string[];
}

/** `last` takes the poll that a check has just made, for a question that decides nothing about safety. */
export function viewCluster(
  deps: PatchDeps,
  clusterId: string,
  poll: "fresh" | "last" = "fresh",
): Promise<ClusterView> {
  const cluster = deps.getCluster(clusterId);
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    const last = poll === "last" ? deps.monitor.findLastReadings(clusterId) : undefined;
    const snapshot =
      last === undefined ? (await deps.monitor.observe(engine, cluster)).snapshot : engine.reading.snapshot(last);
    const inspectBoots: ClusterView["inspectBoots"] = async (members, reads = new Map()) => {
      const polled = deps.monitor.findLastReadings(clusterId) ?? [];
      const servers = polled.filter(({ memberConfig }) => members.includes(memberConfig.member));
      const sharing = { ...deps, access: shareReads(deps.access, reads) };
      return [...(await inspectNextBoots(sharing, engine, snapshot, servers)).values()].flat();
    };
    const listOnHost: ClusterView["listDataDirectories"] = (name) =>
      cluster.members
        .filter(({ member }) => member === name)
        .map((one) => buildMemberConfig(engine, one))
        .flatMap((config) => listHostPaths(describeOwner(config), listDataDirectories(engine, snapshot, config)));
    // The engine is only ever given this snapshot, so its type can be forgotten.
    const patched = engine as PatchedEngine<unknown>;
    return { cluster, snapshot, engine: patched, inspectBoots, listDataDirectories: listOnHost };
  });
}

export function describeOwner({
  settings,
}: {
  readonly settings: Cluster["members"][number]["settings"];
}): Readonly<Record<"control" | "account", string>> {
  return { control: String(settings["control"] ?? ""), account: String(settings["account"] ?? "") };
}

export async function readScene(deps: PatchDeps, clusters: readonly Cluster[]): Promise<LossScene> {
  const survey = startSurvey(deps, "once");
  const observed = await Promise.all(clusters.map((cluster) => survey.observeRequired(cluster)));
  return { observed: new Map(observed.flatMap((one) => [...one])), failoverBlockers: new Map() };
}

/** Lists the clusters that have a server on any of the hosts, in the order in which they start. */
export function listClustersOn(inventory: readonly Cluster[], nodes: readonly string[]): readonly Cluster[] {
  const wanted = new Set(nodes);
  const own = inventory.filter(({ members }) => members.some(({ node }) => wanted.has(node)));
  const ordered = new Set(own.flatMap(({ clusterId }) => findPlatformGraph(inventory, clusterId).clusters));
  return [...ordered].filter((one) => own.includes(one));
}

/** Adds the clusters that rely on those. */
export function listAffectedClusters(inventory: readonly Cluster[], nodes: readonly string[]): readonly Cluster[] {
  const own = listClustersOn(inventory, nodes);
  const dependents = own.flatMap(({ clusterId }) => findPlatformGraph(inventory, clusterId).listDependents(clusterId));
  return [...new Set([...own, ...dependents])];
}

export function listMembersOn({ members }: Cluster, nodes: readonly string[]): readonly string[] {
  return members.filter(({ node }) => nodes.includes(node)).map(({ member }) => member);
}

/** A host is at its busiest while it boots. */
const readDeadlineMs = 15_000;

function readText(deps: PatchDeps, node: string, script: string): Promise<Reading<string>> {
  const probe: Probe<string> = {
    ask: { kind: "read", script },
    parse: (text) => text.trim(),
    deadlineMs: readDeadlineMs,
  };
  return createOnDemandReader(deps)(node, probe);
}

/** Returns what a script prints, or null if the host does not answer. */
async function readLine(deps: PatchDeps, node: string, script: string): Promise<string | null> {
  const reading = await readText(deps, node, script);
  return reading.kind === "value" ? reading.value : null;
}

const packageLockScript = loadScript(new URL("./package-lock.sh", import.meta.url));
const needsRebootScript = loadScript(new URL("./needs-reboot.sh", import.meta.url));

/** A host that does not answer is left to the next check. */
export async function findPackageLockHolder(deps: PatchDeps, node: string): Promise<string | null> {
  return (await readLine(deps, node, `(${packageLockScript}\n)`)) || null;
}

/** The reboot has been approved, so only a clear no prevents it. */
export async function readRebootNeed(deps: PatchDeps, node: string): Promise<boolean> {
  return (await readLine(deps, node, `(${needsRebootScript}\n)`)) !== "no";
}

export function readKernelValue(
  deps: PatchDeps,
  node: string,
  name: "osrelease" | "random/boot_id",
): Promise<string | null> {
  return readLine(deps, node, `read -r line </proc/sys/kernel/${name} && echo "$line"`);
}

export type BootState =
  | { readonly kind: "booting" | "up" }
  /** `needsOperator` is true if no wait can help, as with a changed host key. */
  | { readonly kind: "unreachable"; readonly reason: Message; readonly needsOperator: boolean };

export async function readBootState(deps: PatchDeps, node: string): Promise<BootState> {
  deps.access.retryNow([node]);
  const reading = await readText(deps, node, "systemctl is-system-running 2>/dev/null; echo");
  if (reading.kind !== "value") {
    const link = deps.access.node(node).state();
    return {
      kind: "unreachable",
      reason: reading.reason,
      needsOperator: link.state === "broken" && isHostKeyError(link.error),
    };
  }
  if (reading.value === "stopping")
    return { kind: "unreachable", reason: createMessage("patch/host-unreachable"), needsOperator: false };
  return { kind: reading.value === "initializing" || reading.value === "starting" ? "booting" : "up" };
}

export async function readVersions(deps: PatchDeps, node: string, poll?: "last"): Promise<HostVersions> {
  const servers = new Set<string>();
  for (const { clusterId } of listClustersOn(deps.inventory.read(), [node])) {
    const { cluster, engine, snapshot } = await viewCluster(deps, clusterId, poll);
    const members = listMembersOn(cluster, [node]);
    for (const { member, product, version, exactVersion = version } of engine.reading.versions?.reported(snapshot) ??
      [])
      if (members.includes(member)) servers.add(`${product} ${exactVersion}`);
  }
  return { kernel: await readKernelValue(deps, node, "osrelease"), servers: [...servers] };
}
