// Reads whether servers start at boot, and what would keep them from coming back.
import type { Message } from "../../../contract/i18n/message";
import { removeDuplicates } from "../../../contract/logic/lists";
import { hasRoleTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster, Member } from "../../../contract/model/inventory";
import { preventsReturn } from "../../engines/api/reboot";
import { createBootProbes, type BootCondition } from "../../engines/shared/control/boot";
import { parseServiceControl } from "../../engines/shared/control/service-control";
import { createProbeRunner } from "../../remote/probe/run-probes";
import type { Services } from "../../services";
import type { Attempt, ObservedCluster, ServerBoot } from "./facts";
import { inspectNextBoots } from "./next-boot";

/** A stopped server may be fenced, and nobody should be told to start that at boot. Some members are no process. */
export function listExpectedMembers({ members }: Cluster, assessment: Assessment): readonly Member[] {
  const stopped = new Set(assessment.members.filter((one) => hasRoleTrait(one, "stopped")).map(({ member }) => member));
  return members.filter(({ member, settings }) => !stopped.has(member) && "control" in settings);
}

export async function readBoot(deps: Services, { member, node, settings }: Member): Promise<ServerBoot> {
  const control = parseServiceControl(String(settings["control"]));
  const probes = createBootProbes({ member, node, control, account: String(settings["account"] ?? "") });
  if ("code" in probes) return { member, node, conditions: [{ problem: probes }] };
  const named = Object.fromEntries(probes.map((probe, index) => [`boot${index}`, probe]));
  const results = await createProbeRunner(deps)(deps.access.node(node), member, named, new Map());
  const conditions = Object.values(results).map(({ reading }): Attempt<BootCondition> =>
    // The runner returns the value of each probe's parser.
    reading.kind === "value" ? { value: reading.value as BootCondition } : { problem: reading.reason },
  );
  return { member, node, conditions };
}

/** Lists what the reboot answer of readiness holds against a cluster's servers on one host. */
export async function listBootObstacles(
  deps: Services,
  { cluster, assessment }: ObservedCluster,
  node: string,
): Promise<readonly Message[]> {
  const members = listExpectedMembers(cluster, assessment).filter((one) => one.node === node);
  if (members.length === 0 || deps.runner.isRecoveryActive(cluster.clusterId)) return [];
  const boots = await Promise.all(members.map((member) => readBoot(deps, member)));
  const unmet = boots
    .flatMap(({ conditions }) => conditions)
    .flatMap((one) => (one.problem === undefined && !one.value.isMet ? one.value.reason : []));
  const remarks = await deps.getEngineForCluster(cluster).open(async (engine) => {
    const { snapshot } = await deps.monitor.observe(engine, cluster);
    const polled = deps.monitor.findLastReadings(cluster.clusterId) ?? [];
    const servers = polled.filter(({ memberConfig }) => members.some(({ member }) => member === memberConfig.member));
    return [...(await inspectNextBoots(deps, engine, snapshot, servers)).values()].flat();
  });
  return removeDuplicates([...unmet, ...remarks.filter(preventsReturn).map(({ message }) => message)]);
}
