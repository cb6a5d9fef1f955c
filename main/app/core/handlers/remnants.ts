// What removing a cluster would leave on its hosts.
import { createMessage } from "../../../../contract/i18n/message";
import { isCopyOnHost } from "../../../../contract/logic/restore";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import type { Cluster } from "../../../../contract/model/inventory";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { Remnant } from "../../../../contract/model/remnants";
import type { MemberStartCheck } from "../../../../contract/model/start-check";
import type { HandlerDeps } from "./handler-deps";

export async function listRemnants(deps: HandlerDeps, cluster: Cluster): Promise<Remnant[]> {
  const { clusterId } = cluster;
  const [{ members }, copies] = await Promise.all([
    deps.startChecks.read(cluster),
    deps.copies.refresh(clusterId),
    deps.facts.refresh(cluster),
  ]);
  const runs = deps.runner.runs(clusterId);
  const canary: Remnant = { kind: "canary", subject: "", text: createMessage("recovery/remnant.canary") };
  return [
    ...(cluster.canary === undefined ? [] : [canary]),
    ...members.flatMap((member) => describeStartCheck(member, runs)),
    ...copies
      .filter(({ copy }) => isCopyOnHost(copy))
      .map(({ copy: { copyId, copyNode } }): Remnant => ({
        kind: "copy",
        subject: copyId,
        text: createMessage("recovery/remnant.copy", { copyId, copyNode }),
      })),
    ...deps.fences.listUnsettled(cluster).map(({ member }): Remnant => ({
      kind: "fence",
      subject: member,
      text: createMessage("recovery/remnant.fence", { member }),
    })),
  ];
}

/** For a host that cannot be read, the journal says whether the check was last installed or removed. */
export function describeStartCheck({ member, state }: MemberStartCheck, runs: readonly RunRecord[]): Remnant[] {
  const remnant = { kind: "start-check", subject: member } as const;
  if (state === "installed" || state === "outdated")
    return [{ ...remnant, text: createMessage("recovery/remnant.start-check", { member }) }];
  const installedAt = runs.findLastIndex((run) => run.state !== "refused" && hasRecoveryTrait(run, "start-check"));
  const removedAt = runs.findLastIndex(
    (run) => run.state === "done" && run.target === member && hasRecoveryTrait(run, "removes-start-check"),
  );
  if (state !== "unread" || installedAt <= removedAt) return [];
  return [{ ...remnant, text: createMessage("recovery/remnant.start-check-unread", { member }) }];
}
