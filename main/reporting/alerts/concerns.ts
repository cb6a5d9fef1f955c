import { getMessageTemplate } from "../../../contract/i18n/format-message";
import { type Message, createMessage } from "../../../contract/i18n/message";
import { getFindingMessage, listRootCauseFindings } from "../../../contract/logic/findings";
import { type OwnFault, describeOwnFault, listHiddenKinds } from "../../../contract/logic/own-faults";
import { listResumableSteps } from "../../../contract/logic/resumable-steps";
import type { Assessment } from "../../../contract/model/assessment";
import type { ScheduledRecovery } from "../../../contract/model/automatic";
import type { CorruptFile } from "../../../contract/model/corrupt-file";
import type { RunRecord } from "../../../contract/model/recovery";
import type { Concern } from "./reminders";
import type { Monitor } from "../../monitor/poll/monitor";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import { describeRunFailure, getActionAndTargetLabels } from "../../recovery/runner/describe-run";
import { catalogues } from "../../catalogue";
import type { LocalServices } from "../../services";

interface ConcernSources extends Pick<LocalServices, "inventory"> {
  readonly ownFaults: { list(): readonly CorruptFile[] };
  readonly runner: Pick<RecoveryRunner, "runs">;
  readonly byItself: { upcoming(): Readonly<Record<string, ScheduledRecovery>> };
  readonly fences: { listBlocked(): readonly Concern[] };
  readonly monitor: Pick<Monitor, "latest">;
}

/** An operator who watches a run fail, or a hold that expires, needs no alert. */
const patienceMs = 60_000;

/** Lists everything besides findings that needs a person now. */
export function listConcerns({
  inventory,
  ownFaults,
  runner,
  byItself,
  fences,
  monitor,
}: ConcernSources): readonly Concern[] {
  const runs = inventory.read().flatMap(({ clusterId }) =>
    listUnattendedRuns(runner.runs(clusterId)).map((run): Concern => {
      const id = run.runId.slice(0, 8);
      return {
        ...{ clusterId, subject: id, afterMs: run.isAutomatic || wasInterrupted(run) ? 0 : patienceMs },
        level: "critical",
        messages: [
          createMessage("team/RunUnfinished", { ...getActionAndTargetLabels(run), id }),
          ...describeRunFailure(run),
          ...describeClusterState(monitor.latest(clusterId)),
        ],
        remedy: [
          createMessage("team/RunUnfinished.remedy", { id }),
          ...(listResumableSteps(run).length > 0 ? [createMessage("team/resume.hint", { id })] : []),
        ],
      };
    }),
  );
  const scheduled = Object.entries(byItself.upcoming()).flatMap(([clusterId, upcoming]): readonly Concern[] => {
    const { heldBy, mode, startsAt } = upcoming;
    const labels = getActionAndTargetLabels(upcoming);
    // Whoever began the maintenance wanted the recovery to wait.
    if (mode !== "on" || heldBy?.code === "recovery/held.maintenance") return [];
    const about = { clusterId, subject: "", level: "degraded" } as const;
    if (heldBy === null)
      return [
        { ...about, isCountdown: true, messages: [createMessage("team/Countdown", { ...labels, at: startsAt })] },
      ];
    return [
      {
        ...about,
        afterMs: patienceMs / 2,
        messages: [createMessage("team/RecoveryWaits", labels), heldBy],
        remedy: [createMessage("team/RecoveryWaits.remedy")],
      },
    ];
  });
  return [...runs, ...scheduled, ...fences.listBlocked(), ...ownFaults.list().map(describeOwnFault).map(toConcern)];
}

function toConcern({ kind, subject, level, title, sentence }: OwnFault): Concern {
  const pausesRecovery = kind === "file-damaged" || kind === "newer";
  return {
    clusterId: "",
    subject,
    level,
    messages: [pausesRecovery ? createMessage("team/DataDamaged") : title, sentence],
    hiddenCodes: listHiddenKinds(kind).map((one) => `store/fault.${one}`),
    ...(kind === "channel-failing" && { skippedChannel: subject }),
  };
}

function wasInterrupted({ state, acts }: RunRecord): boolean {
  return state === "in-doubt" || (state === "stopped" && !acts.some(({ kind }) => kind === "stop-asked"));
}

/** A later run shows that someone has dealt with a failure, but it does not settle a doubt. */
function listUnattendedRuns(runs: readonly RunRecord[]): readonly RunRecord[] {
  return runs.filter((run, index) => {
    const wasUndoneOnPurpose = run.state === "undone" && run.acts.some(({ kind }) => kind === "undo-approved");
    if (!run.needsAcknowledgement || run.state === "done" || wasUndoneOnPurpose) return false;
    return (
      run.state === "in-doubt" ||
      !runs
        .slice(index + 1)
        .some(
          (later) => later.state !== "refused" && (later.fencesFor === undefined || later.fencesFor === run.fencesFor),
        )
    );
  });
}

const maxStateFindings = 3;

export function describeClusterState(assessment: Assessment | null): readonly Message[] {
  if (assessment === null) return [];
  const has = (code: string): boolean => getMessageTemplate(catalogues.en, code) !== undefined;
  const findings = listRootCauseFindings(assessment.findings).slice(0, maxStateFindings);
  return [
    createMessage(findings.length === 0 ? "team/state.healthy" : "team/state.findings"),
    ...findings.map((one) => getFindingMessage(one, has)),
  ];
}
