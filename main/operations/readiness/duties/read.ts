// Reads what hosts carry. No poll does, because it lists every process.
import { createMessage } from "../../../../contract/i18n/message";
import { hasRoleTrait } from "../../../../contract/logic/traits";
import { isIP } from "node:net";
import type { ConnectionsAndCredentials } from "../../../fleet/credentials/connections";
import { buildProcessTableScript, parseProcessTable } from "../../../engines/shared/control/process-table";
import { listHostAddressesScript, parseAddresses } from "../../../engines/shared/network/host-addresses";
import { loadEngines, loadKnownPrograms } from "../../../engines/registry";
import { createConcurrencyLimiter } from "../../../base/limiter";
import { createOnDemandReader } from "../../../monitor/activity/server-load";
import type { Services } from "../../../services";
import type { ResolvedLogin } from "../../../remote/ssh/config/resolved-login";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { SshError } from "../../../remote/ssh/ssh-error";
import { listClientHosts, listHostDuties, listSavedDuties, type DutyScene, type HostDuty } from "./duties";

export interface DutyDeps
  extends
    Pick<Services, "access" | "wire" | "clock" | "inventory" | "monitor">,
    Pick<ConnectionsAndCredentials, "resolve"> {}

const maxConcurrentHosts = 16;
const limits = { deadlineMs: 20_000, maxBytes: 8 << 20 };

/** The hosts' clusters must have been polled, because the duty of an address depends on who leads. */
export async function readDuties(deps: DutyDeps, nodes: readonly string[]): Promise<readonly HostDuty[]> {
  const [scene, jumpsByNode] = await Promise.all([buildScene(deps), readJumps(deps)]);
  const limiter = createConcurrencyLimiter(maxConcurrentHosts);
  const read = await Promise.all(nodes.map((node) => limiter.run(() => readHost(deps, node, scene))));
  return [...read.flat(), ...nodes.flatMap((node) => listSavedDuties(node, scene.inventory, jumpsByNode))];
}

async function buildScene({ inventory, monitor }: DutyDeps): Promise<DutyScene> {
  const clusters = inventory.read();
  const engines = await loadEngines();
  const listLeaderHosts = (clusterId: string): readonly string[] =>
    (monitor.latest(clusterId)?.members ?? []).flatMap((one) => (hasRoleTrait(one, "leads") ? one.node : []));
  return {
    inventory: clusters,
    // A pattern such as `python*` says nothing about a process.
    processNames: new Map(
      engines.map(({ id, discovery }) => [id, (discovery?.processNames ?? []).filter((name) => !name.includes("*"))]),
    ),
    leaderHosts: new Map(clusters.map(({ clusterId }) => [clusterId, listLeaderHosts(clusterId)])),
  };
}

async function readHost(deps: DutyDeps, node: string, scene: DutyScene): Promise<readonly HostDuty[]> {
  const programs = await loadKnownPrograms();
  const names = [...new Set(scene.inventory.flatMap(listClientHosts))].filter((host) => isIP(host) === 0);
  const lookUps = names.map(
    (name, index) =>
      `getent ahosts -- ${quoteShellArgs([name])} | while read -r word _; do echo "name${index} $word"; done`,
  );
  const script = [buildProcessTableScript(programs), listHostAddressesScript, ...lookUps, ":"].join("\n");
  const reading = await createOnDemandReader(deps)(node, {
    ask: { kind: "read", script },
    parse: (text) => text,
    ...limits,
  });
  const unread: HostDuty = {
    kind: "unread",
    node,
    effect: "none",
    message: createMessage("readiness/duty.unread", { node }),
  };
  if (reading.kind !== "value") return [unread];

  const text = reading.value;
  const listResolved = (index: number): readonly string[] =>
    [...text.matchAll(new RegExp(`^name${index} (\\S+)$`, "gm"))].flatMap(([, address]) => address ?? []);
  const resolved = new Map(names.map((name, index) => [name, listResolved(index)]));
  const host = { node, processes: parseProcessTable(text, programs), addresses: parseAddresses(text), resolved };
  return [...listHostDuties(host, scene), ...(/^hidden$/m.test(text) ? [unread] : [])];
}

/** A jump host is known by its address and port, under whichever name ssh_config has it. */
async function readJumps({ inventory, access, resolve }: DutyDeps): Promise<ReadonlyMap<string, readonly string[]>> {
  const saved = new Map(
    inventory.read().flatMap(({ nodes }) => nodes.map(({ node, login }) => [node, login] as const)),
  );
  const logins = new Map<string, ResolvedLogin>();
  for (const [node, login] of saved) {
    try {
      logins.set(node, access.node(node).login() ?? (await resolve(login)));
    } catch (error) {
      // A login that cannot be resolved reaches nothing, which its polls report.
      if (!(error instanceof SshError)) throw error;
    }
  }
  const locate = ({ hostName, port }: ResolvedLogin): string => `${hostName}:${port}`;
  const nodeByPlace = new Map([...logins].map(([node, login]) => [locate(login), node]));
  return new Map(
    [...logins].map(([node, { jumps }]) => [node, jumps.flatMap((jump) => nodeByPlace.get(locate(jump)) ?? [])]),
  );
}
