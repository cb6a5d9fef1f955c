import { Popover } from "@mantine/core";
import { IconCrown, IconDatabaseExport, IconEqual, IconPencil, IconStack2, type Icon } from "@tabler/icons-react";
import { memo, useMemo, type ReactElement, type ReactNode } from "react";
import type { Message } from "../../../contract/i18n/message";
import { describeCanary } from "../../../contract/logic/statements/client-check";
import { summarizeBackups } from "../../../contract/logic/statements/last-backup";
import { describeLeadership } from "../../../contract/logic/statements/leadership";
import { describeExceededTolerance } from "../../../contract/logic/statements/tolerance";
import { hasTrait } from "../../../contract/logic/traits";
import { judgeVerification } from "../../../contract/logic/verification";
import type { Assessment } from "../../../contract/model/assessment";
import type { LastBackup } from "../../../contract/model/backups";
import type { CanaryStatus } from "../../../contract/model/client-check";
import type { HealthLevel } from "../../../contract/model/health";
import type { Leadership } from "../../../contract/model/topology";
import { findLimitingTolerance, type FaultTolerance } from "../../../contract/model/tolerance";
import { TimeAgo, useElapsedTimeText } from "../../components/time";
import { useTranslator, type Translator } from "../../i18n/translator";
import { useHistoricalViewTime } from "../../state/clock";
import type { ClusterPage } from "../../state/route";
import { navigate } from "../../state/store";
import { useEventHistory } from "../../state/use-event-history";
import { useStableValue } from "../../state/use-stable-value";
import { findLeadStart } from "./health-facts-model";
import { findPlannedStop } from "../../../contract/logic/platform";

const leaderHistoryMs = 7 * 86_400_000;

/** The strip below the topology: who leads, how many failures the cluster tolerates, the last backup and verification. */
export function HealthFacts({ assessment }: { readonly assessment: Assessment }): ReactElement {
  const { t } = useTranslator();
  const { clusterId, engine, traits, tolerances } = assessment;
  const isNow = useHistoricalViewTime().atMs === undefined;
  const leadership = useStableValue(describeLeadership(assessment));
  const shortages = useStableValue(
    tolerances.map((one) => ((one.tolerates ?? 0) < 0 ? describeExceededTolerance(one, assessment) : null)),
  );
  const backup = useStableValue(summarizeBackups(assessment));
  return (
    <div
      className="card health-facts"
      data-stopped={findPlannedStop(assessment.findings) !== undefined || undefined}
      role="group"
      aria-label={t("ui/facts")}
    >
      {assessment.clientCheck?.canary && <CanaryFact clusterId={clusterId} canary={assessment.clientCheck.canary} />}
      <LeaderFact clusterId={clusterId} leadership={leadership} isNow={isNow} />
      <RedundancyFact tolerances={tolerances} shortages={shortages} />
      <BackupFact clusterId={clusterId} backup={backup} />
      {!(["no-data", "no-verification"] as const).some((trait) => hasTrait(traits, `${engine}/title`, trait)) && (
        <VerificationFact clusterId={clusterId} last={assessment.consistency.verification} />
      )}
    </div>
  );
}

interface FactProps {
  readonly icon: Icon;
  readonly label: string;
  readonly level?: HealthLevel | undefined;
  readonly note: ReactNode;
  readonly children: ReactNode;
}

function Fact({ icon: FactIcon, label, level, note, children }: FactProps): ReactElement {
  return (
    <div className="fact">
      <FactIcon size={18} aria-hidden />
      <div>
        <div className="dim small">{label}</div>
        <div className={level === undefined ? "fact-value" : "fact-value told"} data-level={level}>
          {children}
        </div>
        <div className="dim small cut" title={typeof note === "string" ? note : undefined}>
          {note}
        </div>
      </div>
    </div>
  );
}

function TabLink(props: {
  readonly clusterId: string;
  readonly page: ClusterPage;
  readonly children: ReactNode;
}): ReactElement {
  const { clusterId, page, children } = props;
  const timeFields = useHistoricalViewTime();
  return (
    <button
      type="button"
      className="plain-button"
      onClick={() => navigate({ kind: "cluster", clusterId, page, ...timeFields })}
    >
      {children}
    </button>
  );
}

const canaryLevels = {
  writing: undefined,
  failing: "critical",
  unknown: "unknown",
  unusable: "watch",
  suspended: "unknown",
} as const;

function CanaryFact({
  clusterId,
  canary,
}: {
  readonly clusterId: string;
  readonly canary: CanaryStatus;
}): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [, detail] = describeCanary(canary);
  return (
    <Fact
      icon={IconPencil}
      label={t("ui/canary")}
      level={canaryLevels[canary.state]}
      note={detail ? translateMessage(detail) : t("ui/canary.about")}
    >
      <TabLink clusterId={clusterId} page="recovery">
        {t(`ui/canary.${canary.state}`, { tookMs: canary.latencyMs ?? 0 })}
      </TabLink>
    </Fact>
  );
}

interface LeaderFactProps {
  readonly clusterId: string;
  readonly leadership: Leadership;
  readonly isNow: boolean;
}

const LeaderFact = memo(function LeaderFact({ clusterId, leadership, isNow }: LeaderFactProps): ReactElement {
  const { t } = useTranslator();
  const { kind, members } = leadership;
  const hasLeader = members.length > 0;
  return (
    <Fact
      icon={IconCrown}
      label={t("ui/leader")}
      level={kind === "none" ? "critical" : kind === "unknown" ? "unknown" : undefined}
      note={hasLeader ? isNow && <LeadStart clusterId={clusterId} members={members} /> : t(`ui/leader.${kind}.detail`)}
    >
      {kind === "sole" ? members[0] : t(`ui/leader.${kind}`, { count: members.length })}
    </Fact>
  );
});

function LeadStart({
  clusterId,
  members,
}: {
  readonly clusterId: string;
  readonly members: readonly string[];
}): ReactElement | null {
  const history = useEventHistory(clusterId, leaderHistoryMs);
  const start = useMemo(() => history && findLeadStart(history, members), [history, members]);
  return start && <LeadStartText {...start} />;
}

function LeadStartText({ atMs, isChange }: { readonly atMs: number; readonly isChange: boolean }): ReactElement {
  const { t, known } = useTranslator();
  const age = useElapsedTimeText(atMs);
  return (
    <span title={known({ state: "known", value: atMs, unit: "instant", evidence: "" })}>
      {t(isChange ? "ui/leader.changed" : "ui/leader.unchanged", { age })}
    </span>
  );
}

interface RedundancyProps {
  readonly tolerances: Assessment["tolerances"];
  /** For each tolerance, what is missing if it is already exceeded. */
  readonly shortages: readonly (Message | null)[];
}

/** Shows the tolerance that runs out first. A click lists them all. */
const RedundancyFact = memo(function RedundancyFact({ tolerances, shortages }: RedundancyProps): ReactElement {
  const translator = useTranslator();
  const { t, translateMessage } = translator;
  const describe = (one: FaultTolerance): string =>
    describeTolerance(translator, one, shortages[tolerances.indexOf(one)] ?? null);
  const limiting = findLimitingTolerance(tolerances);
  if (limiting === undefined)
    return (
      <Fact icon={IconStack2} label={t("ui/spare")} level="unknown" note="">
        {t("ui/tolerates-unknown")}
      </Fact>
    );
  return (
    <Fact
      icon={IconStack2}
      label={t("ui/spare")}
      level={rateTolerance(limiting)}
      note={translateMessage(limiting.object)}
    >
      <Popover width={440} shadow="md" position="top-start" trapFocus returnFocus>
        <Popover.Target>
          <button type="button" className="plain-button">
            {describe(limiting)}
          </button>
        </Popover.Target>
        <Popover.Dropdown>
          <ul className="events named">
            {tolerances.map((one) => (
              <li
                key={JSON.stringify(one.object)}
                title={one.has === null ? undefined : t("ui/needs-has", { needs: one.needs, has: one.has })}
              >
                <span>{translateMessage(one.object)}</span>
                <span className="strong told" data-level={one.isAside ? undefined : rateTolerance(one)}>
                  {describe(one)}
                </span>
              </li>
            ))}
          </ul>
        </Popover.Dropdown>
      </Popover>
    </Fact>
  );
});

function describeTolerance(
  { t, translateMessage }: Translator,
  { tolerates }: FaultTolerance,
  shortage: Message | null,
): string {
  if (shortage !== null) return translateMessage(shortage);
  if (tolerates === null) return t("ui/tolerates-unknown");
  return tolerates > 0 ? t("ui/tolerates", { count: tolerates }) : t("ui/tolerates-none");
}

function rateTolerance({ tolerates }: FaultTolerance): HealthLevel | undefined {
  if (tolerates === null) return "unknown";
  if (tolerates > 0) return undefined;
  return tolerates < 0 ? "critical" : "watch";
}

const BackupFact = memo(function BackupFact(props: {
  readonly clusterId: string;
  readonly backup: LastBackup;
}): ReactElement {
  const { clusterId, backup } = props;
  const { t } = useTranslator();
  const value = "atMs" in backup ? <TimeAgo atMs={backup.atMs} /> : t(`ui/backup.${backup.state}`);
  const hasTab = backup.state !== "not-needed" && backup.state !== "not-tracked";
  return (
    <Fact
      icon={IconDatabaseExport}
      label={t("ui/backup.last")}
      level={backup.state === "none" || backup.state === "out-of-reach" ? "watch" : undefined}
      note={t(`ui/backup.${backup.state}.detail`)}
    >
      {hasTab ? (
        <TabLink clusterId={clusterId} page="backups">
          {value}
        </TabLink>
      ) : (
        value
      )}
    </Fact>
  );
});

interface VerificationFactProps {
  readonly clusterId: string;
  readonly last: Assessment["consistency"]["verification"];
}

const VerificationFact = memo(function VerificationFact({ clusterId, last }: VerificationFactProps): ReactElement {
  const { t } = useTranslator();
  const judged = last && judgeVerification(last);
  return (
    <Fact
      icon={IconEqual}
      label={t("ui/verification.last")}
      level={judged?.result === "different" ? judged.level : undefined}
      note={t(judged?.headline.code ?? "ui/verification.never.detail")}
    >
      <TabLink clusterId={clusterId} page="consistency">
        {last === undefined ? t("ui/verification.never") : <TimeAgo atMs={last.updatedAt} />}
      </TabLink>
    </Fact>
  );
});
