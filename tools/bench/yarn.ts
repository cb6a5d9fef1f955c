import type { Engine } from "../../main/engines/api/engine";
import type { MemberProbeResults } from "../../main/engines/api/member";
import { yarn } from "../../main/engines/yarn";
import type { YarnProbes } from "../../main/engines/yarn/reading/probes";
import type { yarnSettings } from "../../main/engines/yarn/settings";
import type { YarnSnapshot } from "../../main/engines/yarn/snapshot";
import { replayCase } from "../record/case";
import { assessMembers } from "../record/evaluate-case";
import { measure, computeMedian } from "./measure";

const nodeManagerCount = 2_000;

type YarnEngine = Engine<typeof yarnSettings, YarnProbes, YarnSnapshot>;
type Members = readonly MemberProbeResults<typeof yarnSettings, YarnProbes>[];

/** Measures the cost of assessing a large YARN cluster with every NodeManager monitored. */
export async function benchYarn(times: number): Promise<void> {
  await yarn.open(async (opened) => {
    const engine = opened as unknown as YarnEngine;
    const members = buildMembers(replayCase(engine, "healthy"));
    const assessCluster = () => assessMembers(engine, "large", members);
    if (assessCluster().level !== "ok") throw new Error("the healthy cluster has findings");
    const { name, wallMs, cpuMs } = await measure("to assess the cluster", times, () =>
      Promise.resolve(assessCluster()),
    );
    console.log(`\nYARN, ${nodeManagerCount} NodeManagers, medians of ${times}:`);
    console.log(
      `  ${computeMedian(wallMs).toFixed(0)} ms, client CPU ${computeMedian(cpuMs ?? []).toFixed(0)} ms, ${name}`,
    );
  });
}

/**
 * Returns the recorded ResourceManagers plus many copies of one NodeManager, all listed by the active ResourceManager.
 */
function buildMembers(recorded: Members): Members {
  const hosts = Array.from({ length: nodeManagerCount }, (_, at) => `w${at}`);
  const nodeManager = recorded.find(({ memberConfig }) => memberConfig.member === "y3:nodemanager");
  if (nodeManager === undefined) throw new Error("the recording has a NodeManager");
  const { memberConfig } = nodeManager;
  return [
    ...recorded.flatMap((one): Members => {
      const answer = one.readings.resourceManager;
      if (answer?.kind !== "value") return [];
      const nodeManagers = answer.value.nodeManagers
        .slice(0, 1)
        .flatMap((listed) => hosts.map((host) => ({ ...listed, host, name: `${host}:8042`, containers: 2 })));
      const resourceManager = { ...answer, value: { ...answer.value, nodeManagers } };
      return [{ ...one, readings: { ...one.readings, resourceManager } }];
    }),
    ...hosts.map((node) => ({
      ...nodeManager,
      memberConfig: {
        node,
        member: `${node}:nodemanager`,
        settings: { ...memberConfig.settings, name: `${node}:8042` },
      },
    })),
  ];
}
