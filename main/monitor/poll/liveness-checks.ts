import type { EvidenceId } from "../../../contract/model/metric";
import type { Member } from "../../../contract/model/inventory";
import type { AnyEngine } from "../../engines/api/engine";
import { buildLivenessProbes } from "../../remote/probe/liveness-probes";
import { buildProbeResultId, type Reading, type ProbeResultWithRawResponse } from "../../remote/probe/probe";
import type { ProbeRunner } from "../../remote/probe/run-probes";
import type { SshConnectionPool } from "../../remote/ssh/access";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import type { LivenessCheck } from "./liveness";

type TakenReadings = ReadonlyMap<EvidenceId, ProbeResultWithRawResponse>;

const noReadings: TakenReadings = new Map();
const refusalCodes: readonly string[] = ["wire/statement-failed", "wire/permission-denied"];

/**
 * Returns true if the server responded to the request, even if it responded with an error such as permission denied.
 */
function hasResponse(reading: Reading<unknown>): boolean {
  return reading.kind !== "failed" || refusalCodes.includes(reading.reason.code);
}

/**
 * Prepares a cluster's liveness checks, which are lightweight requests sent between polls. The returned function takes
 * a poll's results and returns a check for each service that responded. A service that did not respond needs no check,
 * because Evenkeel already polls an unhealthy cluster frequently.
 */
export function prepareLivenessChecks(
  deps: { readonly access: SshConnectionPool; readonly take: ProbeRunner },
  anyEngine: AnyEngine,
  members: readonly Member[],
): (taken: TakenReadings) => readonly LivenessCheck[] {
  const all = members.flatMap((one) => {
    const { node, member } = one;
    const probes = anyEngine.open((engine) =>
      buildLivenessProbes(engine.reading.probes(buildMemberConfig(engine, one))),
    );
    return Object.entries(probes).map(([name, probe]) => ({
      evidenceId: buildProbeResultId(node, member, name),
      node,
      timesOutSoon: probe.ask.kind === "redis",
      send: async (): Promise<boolean> => {
        const results = await deps.take(deps.access.node(node), member, { [name]: probe }, noReadings);
        return Object.values(results).every(({ reading }) => hasResponse(reading));
      },
    }));
  });
  return (taken) =>
    all.filter(({ evidenceId }) => {
      const reading = taken.get(evidenceId)?.reading;
      return reading !== undefined && hasResponse(reading);
    });
}
