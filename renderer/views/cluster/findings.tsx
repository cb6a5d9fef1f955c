import { Button } from "@mantine/core";
import { IconArrowRight, IconChevronDown, IconSearch, IconTool } from "@tabler/icons-react";
import { Fragment, type ReactElement, type ReactNode } from "react";
import { getNamedNode } from "../../../contract/i18n/facts";
import { isActivityFinding } from "../../../contract/logic/activity-text";
import {
  listSuggestedActions,
  selectTopSuggestedActions,
  type SuggestedAction,
} from "../../../contract/logic/suggested-actions";
import type { Assessment } from "../../../contract/model/assessment";
import {
  failoverUnfinishedCode,
  getFindingCause,
  getFindingMessage,
  getProblemLevel,
  getShortFindingMessage,
  getStandingSinceMs,
  inMaintenanceCode,
  isProbablyDown,
  isThingsToCheck,
  listConsequentFindingsChronologically,
  listDownMembers,
} from "../../../contract/logic/findings";
import { describeLostLeader } from "../../../contract/logic/statements/leadership";
import { explainCandidate } from "../../../contract/logic/failover-choice";
import { formatExplainCommand } from "../../../contract/logic/finding-reference";
import { hasFindingTrait } from "../../../contract/logic/traits";
import {
  findWayBack,
  getCauseLabel,
  getDiagnosis,
  isAwaitingCause,
  listRepairs,
  selectBestCauses,
} from "../../../contract/logic/diagnoses";
import { describeClients, findProblem } from "../../../contract/logic/problems";
import type { Diagnosis } from "../../../contract/model/diagnosis";
import { maxEvidencePerFinding, type Finding } from "../../../contract/model/health";
import { formatNameList } from "../../../contract/logic/verdicts";
import { useActionLabels } from "../../i18n/action-labels";
import { isHostFinding } from "../../../contract/model/host-codes";
import { useTranslator } from "../../i18n/translator";
import { useHistoricalViewTime } from "../../state/clock";
import { CommandBlock } from "../../components/command-block";
import { useOpenEvidenceDrawer } from "../../components/evidence-drawer";
import { HealthLevelIcon } from "../../components/level-icon";
import { Timestamp, useElapsedTimeText } from "../../components/time";
import type { RecoveryActionAndTarget } from "../../state/route";
import { navigate, useStore } from "../../state/store";
import { InventoryActions } from "./inventory-actions";
import { findLine } from "../recovery/lines-model";
import { useFailoverTargetLagText } from "../recovery/last-lag";
import { useLastRunDuration } from "../recovery/last-run-duration";
import { AcceptFinding } from "./acceptances";
import { DiagnosisCauses, DiskUsageBar, InvestigateAgain } from "./diagnosis";
import { RepairSettingButtons } from "../server-settings/repair-buttons";
import { LargestParts } from "./parts";
import { NeedsRole } from "../../components/needs-role";
import { findRepairPlace } from "../../terminal/terminal-buttons";
import { FindingTasks } from "../tasks/task-buttons";

const maxConsequences = 4;
const maxCriticalInCard = 3;

type FindingsData = Assessment & { readonly isOld: boolean };

interface RootsProps {
  /** The roots to show, worst first. */
  readonly roots: readonly Finding[];
  readonly assessment: FindingsData;
}

/**
 * Lists a cluster's findings (detected problems). The most severe one is shown with its related findings and recovery
 * actions. The others follow on one line each; critical ones stay in the same card, because they are part of the outage.
 */
export function ClusterFindingList({
  roots,
  assessment,
  label,
}: RootsProps & { readonly label: string }): ReactElement | null {
  const { t } = useTranslator();
  const [worst, ...rest] = roots;
  if (worst === undefined) return null;
  const critical = rest.filter(({ level }) => level === "critical").slice(0, maxCriticalInCard);
  const others = rest.filter((one) => !critical.includes(one));
  return (
    <>
      <WorstFinding finding={worst} alsoCritical={critical} assessment={assessment} label={label} />
      {others.length > 0 && (
        <section className="card" aria-label={t("ui/findings-more")}>
          <h2 style={{ padding: "10px 14px 4px" }}>{t("ui/findings-more")}</h2>
          <FindingRows roots={others} assessment={assessment} className="" />
        </section>
      )}
    </>
  );
}

function FindingRows({ roots, assessment, className }: RootsProps & { readonly className: string }): ReactElement {
  return (
    <ul className={`${className} plain-list findings`}>
      {roots.map((one) => (
        <OtherFinding key={one.code + JSON.stringify(one.subject)} finding={one} assessment={assessment} />
      ))}
    </ul>
  );
}

/** The findings that the steps of a failover stand for. Only those steps offer recoveries, in the right order. */
export function FoldedFindings({ roots, assessment }: RootsProps): ReactElement {
  const { t } = useTranslator();
  return (
    <details className="below">
      <summary className="small dim">{t("ui/checklist.findings")}</summary>
      <FindingRows roots={roots} assessment={{ ...assessment, recoveries: [] }} className="card why" />
    </details>
  );
}

/** Lists the states that work in progress passes through. They offer no action. */
export function ExpectedFindings({ findings }: { readonly findings: readonly Finding[] }): ReactElement {
  const { t, translateMessage, has } = useTranslator();
  const work = findings.find(({ expected }) => expected !== undefined)?.expected?.work;
  const texts = findings.map((one) => translateMessage(getShortFindingMessage(one, has)));
  return (
    <p className="card pad dim" role="status">
      {work !== undefined && (
        <span className="strong">{t("ui/findings-expected", { ...work.facts, work: work.code })} </span>
      )}
      {texts.join(" ")}
    </p>
  );
}

interface FindingProps {
  readonly finding: Finding;
  readonly assessment: FindingsData;
}

function WorstFinding(
  props: FindingProps & { readonly alsoCritical: readonly Finding[]; readonly label: string },
): ReactElement {
  const { finding, alsoCritical, assessment, label } = props;
  const translator = useTranslator();
  const { translateMessage, t } = translator;
  const isNow = useHistoricalViewTime().atMs === undefined && !assessment.isOld;
  const shown = selectTopSuggestedActions(finding, assessment.findings, assessment.recoveries);
  // List the servers that are down under the problem's headline, which often names only the servers that suffer from
  // the failure. A problem about a single server or its host needs no such list.
  const all = finding.subject.kind === "member" || isHostFinding(finding) ? [] : listDownMembers(assessment.findings);
  const down = Object.values(finding.facts).includes(all.join(", ")) ? [] : all;
  const best = shown.find(({ objections }) => objections.length === 0);
  const diagnosis = getDiagnosis(finding, assessment.findings);
  const isAwaited = isAwaitingCause(finding, assessment.findings);
  const isRemedyShown = isNow && best === undefined && !isAwaited;
  const level = getProblemLevel(finding, assessment.findings);
  const problem = findProblem(assessment, finding);
  const clients = problem && level === "critical" ? describeClients(problem, finding, assessment) : null;
  const lostLeader = describeLostLeader(assessment);
  // The title of a probable outage has named the lost hosts.
  const links = listConsequentFindingsChronologically(finding, assessment.findings).filter(
    (one) => one.level !== "unknown" || !(isProbablyDown(finding) || finding.code === failoverUnfinishedCode),
  );
  const actionRows = shown.map((action) => (
    <ActionRow
      key={`${action.action} ${action.target}`}
      act={action}
      isBest={action === best}
      clusterId={assessment.clusterId}
    />
  ));
  return (
    <section className="incident" data-level={level} aria-label={label}>
      <HealthLevelIcon level={level} size={22} />
      <div style={{ gridColumn: "2 / 4" }}>
        <FindingTitle finding={finding} />
        {clients !== null && (
          <p>
            <span className="strong">{translateMessage(clients)}</span> {lostLeader && translateMessage(lostLeader)}
          </p>
        )}
        {finding.reason !== undefined && (
          <p>{findLine(translator, finding.reason) ?? translateMessage(finding.reason)}</p>
        )}
        <FindingCause finding={finding} />
        {down.length > 0 && <p className="strong">{t("ui/servers-down", { members: formatNameList(down) })}</p>}
        <ConsequenceChain links={links} />
        <LargestParts finding={finding} findings={assessment.findings} />
        <FindingDetails finding={finding} remedy={diagnosis !== null ? "hidden" : isRemedyShown ? "shown" : "folded"} />
        {diagnosis === null && <RepairSettingButtons repairs={listRepairs(finding, null, translator.has)} />}
        {isNow && isAwaited && <p className="small dim">{t("ui/diagnosis.running")}</p>}
        {isNow && isActivityFinding(finding) && (
          <p>
            <button
              type="button"
              className="plain-button link"
              onClick={() => navigate({ kind: "cluster", clusterId: assessment.clusterId, page: "activity" })}
            >
              {t("ui/activity.open")}
            </button>
          </p>
        )}
        {isNow && <FindingTasks clusterId={assessment.clusterId} finding={finding} />}
        {isNow && <InventoryActions clusterId={assessment.clusterId} finding={finding} />}
        {isNow && <AcceptFinding clusterId={assessment.clusterId} finding={finding} />}
      </div>
      {diagnosis !== null && (
        <DiagnosisPanel {...{ finding, assessment, diagnosis, isNow }} hasRecovery={best !== undefined}>
          {shown.length > 0 && <div className="acts">{actionRows}</div>}
        </DiagnosisPanel>
      )}
      {diagnosis === null && shown.length > 0 && <div className="below card acts">{actionRows}</div>}
      {alsoCritical.length > 0 && <FindingRows roots={alsoCritical} assessment={assessment} className="below card" />}
    </section>
  );
}

/** Shows a title's first sentence as the headline, and the rest in ordinary type. */
function FindingTitle({ finding }: { readonly finding: Finding }): ReactElement {
  const { translateMessage, has } = useTranslator();
  const text = translateMessage(getFindingMessage(finding, has));
  const [, headline = text, rest = ""] = /^(.+?(?:\. |。))(.+)$/s.exec(text) ?? [];
  return (
    <h2 className="finding-title">
      <span>{headline}</span>
      {rest !== "" && <span className="detail">{rest}</span>} <FindingAge sinceMs={getStandingSinceMs(finding)} />
    </h2>
  );
}

interface DiagnosisPanelProps extends FindingProps {
  readonly diagnosis: Diagnosis;
  readonly isNow: boolean;
  /** True if a recovery can run, which then stands in for the finding's general remedy. */
  readonly hasRecovery: boolean;
  readonly children?: ReactNode;
}

/** Puts the cause with its evidence beside the repair. The children are the suggested recoveries. */
function DiagnosisPanel({
  finding,
  assessment,
  diagnosis,
  isNow,
  hasRecovery,
  children,
}: DiagnosisPanelProps): ReactElement {
  const { t, translateMessage, has } = useTranslator();
  const hasOwnRepair = diagnosis.causes.some(({ repair }) => repair !== null);
  const wayBack = hasRecovery ? null : findWayBack(finding, assessment.findings, has);
  const repairs =
    hasRecovery && !hasOwnRepair
      ? []
      : [...(wayBack === null ? [] : [wayBack]), ...listRepairs(finding, diagnosis, has)];
  return (
    <div className="below card diagnosis">
      <section>
        <h3>
          <IconSearch size={14} aria-hidden />{" "}
          {t(`investigate/label.${getCauseLabel(selectBestCauses(diagnosis.causes))}`)}
        </h3>
        <DiagnosisCauses diagnosis={diagnosis} />
        {isNow && !hasFindingTrait(finding, "about-job") && (
          <InvestigateAgain clusterId={assessment.clusterId} takenAt={diagnosis.takenAt} />
        )}
      </section>
      <section>
        <h3>
          <IconTool size={14} aria-hidden />{" "}
          {t(repairs.some(isThingsToCheck) ? "investigate/label.next" : "investigate/label.repair")}
        </h3>
        {repairs.map((repair) => (
          <p key={JSON.stringify(repair)}>{translateMessage(repair)}</p>
        ))}
        <RepairSettingButtons repairs={repairs} />
        {diagnosis.causes
          .flatMap(({ commands }) => commands)
          .map((one) => (
            <div key={`${one.node} ${one.text}`}>
              <p className="small dim">{t("ui/diagnosis.on-host", { node: one.node })}</p>
              <CommandBlock text={one.text} place={findRepairPlace(one, finding)} />
            </div>
          ))}
        {children}
      </section>
      {diagnosis.diskUsage && (
        <section className="wide">
          <DiskUsageBar usage={diagnosis.diskUsage} />
        </section>
      )}
    </div>
  );
}

function FindingCause({ finding }: { readonly finding: Finding }): ReactElement | null {
  const { translateMessage, has } = useTranslator();
  const cause = getFindingCause(finding, has);
  return cause && <p className="why">{translateMessage(cause)}</p>;
}

function FindingAge({ sinceMs }: { readonly sinceMs: number }): ReactElement {
  const { t } = useTranslator();
  return <span className="tag age">{t("ui/for-age", { age: useElapsedTimeText(sinceMs) })}</span>;
}

/**
 * Lists the findings that are consequences of a root-cause finding, in the order in which they were detected. Findings
 * of the same type are shown once, with a count.
 */
function ConsequenceChain({ links }: { readonly links: readonly Finding[] }): ReactElement | null {
  const { translateMessage, has, t } = useTranslator();
  if (links.length === 0) return null;
  const kinds = links.filter((one, at) => links.findIndex(({ code }) => code === one.code) === at);
  return (
    <div className="chain">
      {kinds.slice(0, maxConsequences).map((one, at) => {
        const others = links.filter(({ code }) => code === one.code).length - 1;
        return (
          <Fragment key={one.code}>
            {at > 0 && <IconArrowRight size={14} className="dim" aria-hidden />}
            <span title={translateMessage(getFindingMessage(one, has))}>
              <span className="dim">
                <Timestamp atMs={getStandingSinceMs(one)} />
              </span>{" "}
              {translateMessage(getShortFindingMessage(one, has))}{" "}
              {others > 0 && <span className="dim">{t("ui/alike", { count: others })}</span>}
            </span>
          </Fragment>
        );
      })}
    </div>
  );
}

/**
 * Shows a finding's impact and evidence in a collapsed section. If Evenkeel has no recovery action to offer, the advice
 * on fixing the problem appears above that section, where it is always visible.
 */
function FindingDetails({
  finding,
  remedy: remedyPlace,
}: {
  readonly finding: Finding;
  /** The general remedy is hidden if the diagnosis gives the repair. */
  readonly remedy: "shown" | "folded" | "hidden";
}): ReactElement {
  const { t, translateMessage, has } = useTranslator();
  const show = useOpenEvidenceDrawer();
  const getFindingText = (part: "meaning" | "remedy"): string => {
    const one = getFindingMessage(finding, has, part);
    return has(one.code) ? translateMessage(one) : "";
  };
  const remedy = getFindingText("remedy");
  const node = getNamedNode(finding.facts) ?? "";
  return (
    <>
      {remedyPlace === "shown" && remedy !== "" && <p style={{ marginTop: 4 }}>{remedy}</p>}
      {finding.code === inMaintenanceCode && finding.subject.kind === "node" && (
        <button type="button" className="plain-button link" onClick={() => navigate({ kind: "host", node })}>
          {t("ui/platform.open", { name: node })}
        </button>
      )}
      <details style={{ marginTop: 4 }}>
        <summary className="small dim">{t("ui/what-it-means")}</summary>
        <p style={{ marginTop: 4 }}>{getFindingText("meaning")}</p>
        {finding.threshold !== undefined && <p>{translateMessage(finding.threshold)}</p>}
        {remedyPlace === "folded" && <p>{remedy}</p>}
        {finding.evidence.length > 0 && (
          <p className="small row wraps" style={{ marginTop: 4 }}>
            <span className="dim">{t("ui/read-from")}</span>
            {finding.evidence.slice(0, maxEvidencePerFinding).map((id) => (
              <button key={id} type="button" className="plain-button link" onClick={() => show(id)}>
                {id}
              </button>
            ))}
          </p>
        )}
        <p className="small dim why">
          {t("ui/finding-reference")} <code className="mono">{formatExplainCommand(finding.code)}</code>
        </p>
      </details>
    </>
  );
}

interface ActionRowProps {
  readonly act: SuggestedAction;
  readonly isBest: boolean;
  readonly clusterId: string;
}

function ActionRow({ act, isBest, clusterId }: ActionRowProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { title, effect } = useActionLabels();
  const { action, target, objections } = act;
  const name = target === null ? t(action) : title({ action, target });
  if (objections.length > 0 || target === null)
    return (
      <div className="dim">
        <span>{name}</span>
        <span>{t("ui/not-now-because", { reason: translateMessage(objections[0] ?? { code: "", facts: {} }) })}</span>
      </div>
    );
  return (
    <div className="suggested">
      <NeedsRole request="recovery:plan">
        <Button
          className="names-action"
          variant={isBest ? "filled" : "default"}
          aria-label={t("ui/plan-of", { act: name })}
          onClick={() => navigate({ kind: "cluster", clusterId, page: "recovery", wanted: { action, target } })}
        >
          {name}…
        </Button>
      </NeedsRole>
      <span>
        {effect({ action, target })}
        <RecoveryCost clusterId={clusterId} act={{ action, target }} />
      </span>
    </div>
  );
}

/**
 * Shows why a replica is the one to promote, its lag, and how long this recovery took last time. A lag of zero adds
 * nothing to that reason, so it is left to the plan.
 */
function RecoveryCost({
  clusterId,
  act,
}: {
  readonly clusterId: string;
  readonly act: RecoveryActionAndTarget;
}): ReactElement | null {
  const assessment = useStore((state) => state.assessments[clusterId]);
  return assessment === undefined ? null : <RecoveryCostDetails assessment={assessment} act={act} />;
}

function RecoveryCostDetails({
  assessment,
  act,
}: {
  readonly assessment: Assessment;
  readonly act: RecoveryActionAndTarget;
}): ReactElement {
  const lag = useFailoverTargetLagText(assessment, act, assessment.takenAt);
  const { translateMessage } = useTranslator();
  const choice = explainCandidate(assessment, act);
  const wasBehind = assessment.members.find(({ member }) => member === act.target)?.lastLag?.bytes !== 0;
  const lastTime = useLastRunDuration(assessment.clusterId, act.action);
  return (
    <>
      {[choice === null || wasBehind ? lag : null, choice && translateMessage(choice), lastTime].map(
        (text) =>
          text !== null && (
            <div key={text} className="dim small">
              {text}
            </div>
          ),
      )}
    </>
  );
}

function OtherFinding({ finding, assessment }: FindingProps): ReactElement {
  const { t, translateMessage, has } = useTranslator();
  const { title } = useActionLabels();
  const { clusterId, findings, recoveries } = assessment;
  const [action] = listSuggestedActions(finding, findings, recoveries).filter(
    ({ objections }) => objections.length === 0,
  );
  const requested = action?.target == null ? null : { action: action.action, target: action.target };
  const age = useElapsedTimeText(getStandingSinceMs(finding));
  const level = getProblemLevel(finding, findings);
  const diagnosis = getDiagnosis(finding, findings);
  const isNow = useHistoricalViewTime().atMs === undefined && !assessment.isOld;
  return (
    <li className="row" style={{ alignItems: "start" }}>
      <span style={{ paddingTop: 2 }}>
        <HealthLevelIcon level={level} />
      </span>
      <details className="grow bare">
        <summary>
          <span className="told" data-level={level} style={{ fontWeight: 500 }}>
            {translateMessage(getFindingMessage(finding, has))}
          </span>{" "}
          <span className="dim small nowrap">{age}</span> <IconChevronDown size={12} className="dim" aria-hidden />
        </summary>
        {finding.reason !== undefined && <p>{translateMessage(finding.reason)}</p>}
        <FindingCause finding={finding} />
        <ConsequenceChain links={listConsequentFindingsChronologically(finding, findings)} />
        <LargestParts finding={finding} findings={findings} />
        {diagnosis !== null && <DiagnosisPanel {...{ finding, assessment, diagnosis, isNow }} hasRecovery={false} />}
        <FindingDetails finding={finding} remedy={diagnosis === null ? "shown" : "hidden"} />
        {isNow && <FindingTasks clusterId={clusterId} finding={finding} />}
        {isNow && <InventoryActions clusterId={clusterId} finding={finding} />}
        {isNow && <AcceptFinding clusterId={clusterId} finding={finding} />}
      </details>
      {requested === null && diagnosis === null && <RepairSettingButtons repairs={listRepairs(finding, null, has)} />}
      {requested !== null && (
        <NeedsRole request="recovery:plan">
          <Button
            variant="default"
            size="compact-sm"
            aria-label={t("ui/plan-of", { act: title(requested) })}
            onClick={() => navigate({ kind: "cluster", clusterId, page: "recovery", wanted: requested })}
          >
            {title(requested)}…
          </Button>
        </NeedsRole>
      )}
    </li>
  );
}
