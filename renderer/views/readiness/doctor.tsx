import { Alert, Button, Group, Loader, Stack, Text } from "@mantine/core";
import { useEffect, useState, type ReactElement } from "react";
import type { RequestOutput, RequestReply } from "../../../contract/ipc/channels";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import type { HealthLevel } from "../../../contract/model/health";
import {
  countPreflightResults,
  groupPreflightBlockers,
  listTargetsPassingPreflight,
  type RecoveryActionPreflightResult,
  type PreflightStatus,
} from "../../../contract/model/preflight";
import { request } from "../../api";
import { HealthLevelIcon } from "../../components/level-icon";
import { NeedsRole } from "../../components/needs-role";
import { useTranslator } from "../../i18n/translator";

const levelByStatus: Readonly<Record<PreflightStatus, HealthLevel>> = {
  blocked: "degraded",
  partly: "watch",
  "would-work": "ok",
  "not-checked": "unknown",
};
const wrappingStyle = { whiteSpace: "pre-wrap", overflowWrap: "anywhere" } as const;

/** Gives on request what `evenkeel readiness recoveries` prints: for every recovery, whether it could be planned. */
export function Doctor({ clusterId }: { readonly clusterId: string }): ReactElement {
  const { t } = useTranslator();
  const [isRequested, setRequested] = useState(false);
  return (
    <section className="card pad stack tight" aria-label={t("discover/preflight.title")}>
      <h3>{t("discover/preflight.title")}</h3>
      {isRequested ? (
        <PreflightReport clusterId={clusterId} />
      ) : (
        <div className="row between">
          <p>{t("discover/preflight.purpose")}</p>
          <NeedsRole request="preflight:run">
            <Button variant="default" flex="none" onClick={() => setRequested(true)}>
              {t("ui/doctor.run")}
            </Button>
          </NeedsRole>
        </div>
      )}
    </section>
  );
}

function PreflightReport({ clusterId }: { readonly clusterId: string }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [reply, runAgain] = usePreflight(clusterId);
  const [earlier, setEarlier] = useState<RequestOutput<"preflight:run"> | null>(null);
  if (reply === null) return <PreflightRunning />;
  const shown = reply.ok ? reply.value : earlier;
  const repeat = (): void => {
    setEarlier(shown);
    runAgain();
  };
  const failure = !reply.ok && <Alert color="orange">{translateMessage(reply.sentence)}</Alert>;
  const again = (
    <Button variant="default" size="xs" onClick={repeat}>
      {t("discover/preflight.again")}
    </Button>
  );
  if (shown === null)
    return (
      <Stack align="start">
        {failure}
        {again}
      </Stack>
    );
  const { name, problems, recoveries } = shown;
  return (
    <Stack gap="sm">
      {failure}
      <Group justify="space-between" wrap="nowrap">
        <Text fw={600}>{t("discover/preflight.summary", { name, ...countPreflightResults(shown) })}</Text>
        {again}
      </Group>
      <Text size="sm">{t("discover/preflight.method")}</Text>
      {problems.map((problem, at) => (
        <Alert key={at} color="orange" style={wrappingStyle}>
          {translateMessage(problem)}
        </Alert>
      ))}
      <Stack component="ul" gap="xs" className="plain-list">
        {recoveries.map((recovery) => (
          <RecoveryRow key={recovery.action} recovery={recovery} />
        ))}
      </Stack>
    </Stack>
  );
}

function usePreflight(clusterId: string): readonly [RequestReply<"preflight:run"> | null, () => void] {
  const [reply, setReply] = useState<RequestReply<"preflight:run"> | null>(null);
  const isPending = reply === null;
  useEffect(() => {
    if (!isPending) return undefined;
    let isCurrent = true;
    void request("preflight:run", { clusterId }).then((response) => isCurrent && setReply(response));
    return () => void (isCurrent = false);
  }, [clusterId, isPending]);
  return [reply, () => setReply(null)];
}

function PreflightRunning(): ReactElement {
  const { t } = useTranslator();
  return (
    <Group gap="xs" aria-live="polite">
      <Loader size="xs" />
      <Text size="sm">{t("discover/preflight.running")}</Text>
    </Group>
  );
}

function RecoveryRow({ recovery }: { readonly recovery: RecoveryActionPreflightResult }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { action, status, checks, reasons } = recovery;
  const working = listTargetsPassingPreflight(recovery);
  const scenarios = new Set(checks.flatMap(({ scenario }) => (scenario === null ? [] : [translateMessage(scenario)])));
  const warnings = new Set(checks.flatMap((check) => check.warnings.map(translateMessage)));
  const planned = working.length === 0 ? [] : [t("discover/preflight.planned-for", { targets: working.join(", ") })];
  return (
    <Group component="li" align="start" wrap="nowrap" gap="xs" aria-label={t(action)}>
      <Group gap={6} w={150} wrap="nowrap" flex="none">
        <HealthLevelIcon level={levelByStatus[status]} size={16} />
        <Text size="sm" fw={600}>
          {t(`discover/preflight.${status}`)}
        </Text>
      </Group>
      <div style={{ minWidth: 0 }}>
        <Text size="sm" fw={600}>
          {t(action)}
        </Text>
        {groupPreflightBlockers(recovery).map(({ blocker, targets }, at) => (
          <Text key={at} size="sm" style={wrappingStyle}>
            [{escapeInvisibleChars(targets.join(", "))}] {translateMessage(blocker)}
          </Text>
        ))}
        <Text size="sm" className={status === "blocked" && checks.length === 0 ? "" : "dim"} style={wrappingStyle}>
          {[...planned, ...scenarios, ...reasons.map(translateMessage)].join(" ")}
        </Text>
        {warnings.size > 0 && (
          <details>
            <summary className="small dim">{t("discover/preflight.warnings", { count: warnings.size })}</summary>
            {[...warnings].map((warning) => (
              <Text key={warning} size="sm" style={wrappingStyle}>
                {warning}
              </Text>
            ))}
          </details>
        )}
      </div>
    </Group>
  );
}
