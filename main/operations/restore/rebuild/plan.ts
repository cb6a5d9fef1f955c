// Plans a rebuild from backup: first its copy, and once that is ready, the run that installs it.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { isCopyOnHost } from "../../../../contract/logic/restore";
import type { Cluster } from "../../../../contract/model/inventory";
import type { Plan } from "../../../../contract/model/recovery";
import type { RestoreRequest } from "../../../../contract/model/restore";
import type { SqlDialect } from "../../../engines/api/backups";
import { resolveLookups } from "../../../engines/api/lookups";
import { mergePartialRecoveryPlans } from "../../../engines/api/plan-parts";
import type { EngineRebuild } from "../../../engines/api/rebuild";
import { isOutOfReach } from "../../../engines/shared/safety/total-loss";
import { listSignsOfLife } from "../../../fleet/inventory/signs-of-life";
import type { ComposedRecovery } from "../../../recovery/runner/plan/composed";
import { readValue, Refusal } from "../deps";
import { checkZone } from "../judge-copy";
import { planDraft, refreshSources, type PlannedCopy, type RestoreServices } from "../operations";
import { draftCopy } from "../plan";
import { findRecord, listRecords, type Records } from "../records";
import type { Expectation, StoredCopy } from "../store";
import { createRecordsProbe } from "../tracker";
import {
  composeRebuild,
  listLossBlockers,
  surveyMembers,
  type Attestation,
  type CheckedCopy,
  type SurveyedMember,
} from "./compose";
import { createFileSurveyProbe, type FileSite } from "./member-files";

export const rebuildAction = "restore/rebuild";

export interface PlannedRebuild {
  readonly cluster: Cluster;
  readonly plan: Plan;
}

interface Loss {
  readonly dialect: SqlDialect;
  readonly members: readonly SurveyedMember[];
  readonly newLogin: EngineRebuild<unknown>["newLogin"];
}

function refuseFor(reasons: readonly Message[]): void {
  const [first, ...more] = reasons;
  if (first !== undefined) throw new Refusal(first, ...more);
}

/** Throws Refusal. */
export async function planRebuild(
  deps: RestoreServices,
  cluster: Cluster,
  request: RestoreRequest,
  attestation: Attestation,
): Promise<PlannedCopy | PlannedRebuild> {
  await refreshSources(deps, cluster, request.source);
  const loss = await requireTotalLoss(deps, cluster, attestation);
  const hosts = loss.members.filter(({ isDown, node }) => isDown && node === (request.node ?? node));
  const leaders = hosts
    .filter(({ blockers }) => blockers.length === 0)
    .toSorted((one, other) => Number(other.ledLast === true) - Number(one.ledLast === true));
  if (hosts.length === 0) throw new Refusal(createMessage("restore/rebuild.no-member"));
  if (leaders.length === 0) refuseFor(hosts.flatMap(({ blockers }) => blockers));

  const copy = await findCheckedCopy(deps, cluster, { ...loss, members: leaders }, request);
  if (copy === null) {
    const lastLeaderNode = loss.members.find(({ ledLast }) => ledLast)?.node;
    const slots = deps.backups.tracker.listStatuses(cluster).flatMap(({ reading }) => reading?.slot ?? []);
    const settings = {
      replica_user: loss.newLogin?.user ?? "",
      login_file: loss.newLogin?.file ?? "",
      archive_slots: [...new Set(slots)],
    };
    return planDraft(
      deps,
      await draftCopy(deps, cluster, request, { nodes: leaders.map(({ node }) => node), settings, lastLeaderNode }),
    );
  }
  const response = await deps.runner.plan(cluster, compose(copy, attestation), copy.leader);
  if (response.state === "planned") return { cluster, plan: response.plan };
  const [first = createMessage("recovery/nothing-to-do"), ...more] = response.objections;
  throw new Refusal(first, ...more);
}

/** The run checks this again. It is checked here so that no restore of hours ends in a refusal. */
function requireTotalLoss(deps: RestoreServices, cluster: Cluster, { areOthersGone }: Attestation): Promise<Loss> {
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    const { dialect, rebuild } = engine.backups ?? {};
    if (dialect === undefined || rebuild === undefined) throw new Refusal(createMessage("restore/rebuild.unsupported"));
    const { snapshot } = await deps.monitor.observe(engine, cluster);
    const members = await resolveLookups(
      async (node, probe) => (await deps.backups.access.ask(node, "restore", probe)).reading,
      (lookUp) => surveyMembers(rebuild.listMembers(snapshot, lookUp), { dialect }, lookUp),
    );
    refuseFor([...listLossBlockers(members, areOthersGone), ...rebuild.listBlockers(snapshot)]);
    const claim = { nodes: members.filter(isOutOfReach).map(({ node }) => node), givesUpData: true };
    refuseFor(await listSignsOfLife(deps.access, deps.getEngineForCluster(cluster), cluster, claim));
    return { dialect, members, newLogin: rebuild.newLogin };
  });
}

/** Returns the newest copy for a rebuild, unless its source has got further since. */
async function findCheckedCopy(
  deps: RestoreServices,
  cluster: Cluster,
  { dialect, members }: Loss,
  { source: sourceName, serverZone }: RestoreRequest,
): Promise<CheckedCopy | null> {
  const isWanted = ({ copy, expected }: StoredCopy): boolean =>
    copy.isForRebuild === true &&
    expected?.zone === (serverZone ?? expected?.zone) &&
    isCopyOnHost(copy) &&
    copy.source === (sourceName ?? copy.source) &&
    members.some(({ node }) => node === copy.copyNode);
  const { copy, expected, source } = (await deps.copies.refresh(cluster.clusterId)).find(isWanted) ?? {};
  const leader = members.find(({ node }) => node === copy?.copyNode);
  if (copy === undefined || expected === undefined || leader === undefined) return null;
  const { copyId, copyNode, pointAt } = copy;
  if (pointAt === undefined) throw new Refusal(createMessage("restore/rebuild.restoring", { copyId, copyNode }));

  const site: FileSite = {
    dialect,
    copy: { copyId, directory: expected.directory, binaryLogs: source?.binaryLogs ?? "" },
  };
  const statuses = deps.backups.tracker.listStatuses(cluster);
  const reachedAt = statuses.find((one) => one.source.name === copy.source)?.reading?.recoveryPointAt ?? 0;
  if (reachedAt > (expected.reachedAt ?? 0) + clockToleranceMs) return null;
  if ((await readValue(deps, copyNode, createFileSurveyProbe(leader, site))).hasNewerLogs) return null;

  const records = await readValue(deps, copyNode, createRecordsProbe(copyId));
  const timelines = statuses.flatMap(({ reading }) => [reading?.lastTimeline ?? 0, reading?.strayTimeline ?? 0]);
  refuseFor(listCopyBlockers(records, Math.max(...timelines)));
  refuseFor(checkZone(expected, records).map(({ text }) => text));
  const doubts = copy.checks.filter(({ isMade, isNote }) => !isMade || isNote).map(({ text }) => text);
  return { ...site, ...describeCopy(records, copyId, expected), leader: leader.member, pointAt, doubts };
}

/** A recovery point is corrected for the host's clock at each reading. */
const clockToleranceMs = 2_000;

export function listCopyBlockers(records: Records, archivedTimeline: number): readonly Message[] {
  const timeline = Number(findRecord(records, "timeline")?.[0] ?? Infinity);
  const names = listRecords(records, "tablespace").join(", ");
  return [
    ...(timeline > archivedTimeline
      ? []
      : [createMessage("restore/rebuild.timeline-taken", { timeline, archivedTimeline })]),
    ...(names === "" ? [] : [createMessage("restore/rebuild.tablespaces", { names })]),
  ];
}

function describeCopy(
  records: Records,
  copyId: string,
  { directory, account }: Expectation,
): Pick<CheckedCopy, "dataBytes" | "restored"> {
  const roles = listRecords(records, "replication-role");
  const work = `${directory}/evenkeel-copy-${copyId}/work`;
  return {
    dataBytes: Number(findRecord(records, "data-bytes")?.[0]),
    restored: {
      version: findRecord(records, "server")?.[0] ?? "",
      replicationRoles: roles.map(([name = "", isSuperuser]) => ({ name, isSuperuser: isSuperuser === "t" })),
      hasLogin: findRecord(records, "has-login") !== undefined,
      archiveSlots: listRecords(records, "archive-slot").flat(),
      disabledEvents: listRecords(records, "disabled-event").flat(),
      files: { dataDirectory: `${work}/data`, configFile: `${work}/postgresql.conf`, account },
    },
  };
}

function compose(copy: CheckedCopy, attestation: Attestation): ComposedRecovery {
  return {
    action: rebuildAction,
    traits: ["rebuilds-from-backup", "needs-redirect"],
    baseEffect: "possible-loss",
    preparesMembers: true,
    plan: ({ backups }, snapshot, lookUp = () => null) =>
      backups?.rebuild === undefined
        ? mergePartialRecoveryPlans({ blockers: [createMessage("restore/rebuild.unsupported")] })
        : composeRebuild(backups.rebuild, snapshot, { ...attestation, copy }, lookUp),
  };
}
