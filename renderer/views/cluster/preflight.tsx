import { Alert, Button, Group, Loader, Modal, Stack, Text } from "@mantine/core";
import { useEffect, useState, type ReactElement } from "react";
import type { RequestReply } from "../../../contract/ipc/channels";
import type { HealthLevel } from "../../../contract/model/health";
import {
  countByStatus,
  groupBlockers,
  listWorkingTargets,
  type PreflightRecovery,
  type PreflightStatus,
} from "../../../contract/model/preflight";
import { escapeInvisibleChars } from "../../../contract/logic/visible";
import { request } from "../../api";
import { useTranslator } from "../../i18n/words";
import { LevelIcon } from "../../components/level-sign";

const levelByStatus: Readonly<Record<PreflightStatus, HealthLevel>> = {
  blocked: "degraded",
  partly: "watch",
  "would-work": "ok",
  "not-checked": "unknown",
};
const wrappingStyle = { whiteSpace: "pre-wrap", overflowWrap: "anywhere" } as const;

export function PreflightCard({ clusterId }: { readonly clusterId: string }): ReactElement {
  const { word } = useTranslator();
  return (
    <Group component="section" className="card" justify="space-between" wrap="nowrap" px={14} py={10}>
      <Text size="sm">{word("discover/preflight.purpose")}</Text>
      <PreflightButton clusterId={clusterId} />
    </Group>
  );
}

interface ReportProps {
  readonly clusterId: string;
  /** An existing result to show instead of running the check. */
  readonly result?: RequestReply<"preflight:run">;
}

function PreflightButton(props: ReportProps): ReactElement {
  const { word } = useTranslator();
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button variant="default" flex="none" onClick={() => setOpen(true)}>
        {word("discover/preflight.title")}
      </Button>
      <Modal
        opened={isOpen}
        onClose={() => setOpen(false)}
        title={word("discover/preflight.title")}
        size="xl"
        closeButtonProps={{ "aria-label": word("ui/close") }}
      >
        <PreflightReport {...props} />
      </Modal>
    </>
  );
}

function PreflightReport({ clusterId, result }: ReportProps): ReactElement {
  const { word, said } = useTranslator();
  const [reply, runAgain] = usePreflight(clusterId, result);
  if (reply === null) return <PreflightRunning />;
  const again = (
    <Button variant="default" size="xs" onClick={runAgain}>
      {word("discover/preflight.again")}
    </Button>
  );
  if (!reply.ok)
    return (
      <Stack align="start">
        <Alert color="orange">{said(reply.sentence)}</Alert>
        {again}
      </Stack>
    );
  const { name, problems, recoveries } = reply.value;
  return (
    <Stack gap="sm">
      <Group justify="space-between" wrap="nowrap">
        <Text fw={600}>{word("discover/preflight.summary", { name, ...countByStatus(reply.value) })}</Text>
        {again}
      </Group>
      <Text size="sm">{word("discover/preflight.method")}</Text>
      {problems.map((problem, at) => (
        <Alert key={at} color="orange" style={wrappingStyle}>
          {said(problem)}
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

/** A one-line preflight summary for a newly added cluster, with a button that opens the full report. */
export function PreflightNotice(props: { readonly clusterId: string; readonly dismiss: () => void }): ReactElement {
  const { word, said } = useTranslator();
  const [reply] = usePreflight(props.clusterId);
  const counts = reply?.ok === true ? countByStatus(reply.value) : null;
  const isMissing = reply !== null && (!reply.ok || counts?.blocked !== 0 || reply.value.problems.length > 0);
  return (
    <Alert
      role="status"
      color={isMissing ? "orange" : "gray"}
      withCloseButton
      closeButtonLabel={word("discover/preflight.dismiss")}
      onClose={props.dismiss}
      mb="sm"
    >
      {reply === null ? (
        <PreflightRunning />
      ) : (
        <Group justify="space-between" wrap="nowrap">
          <Text size="sm">
            {reply.ok
              ? word("discover/preflight.summary", { name: reply.value.name, ...counts })
              : said(reply.sentence)}{" "}
            {reply.ok && reply.value.problems.slice(0, 1).map(said)}
          </Text>
          <PreflightButton clusterId={props.clusterId} result={reply} />
        </Group>
      )}
    </Alert>
  );
}

function usePreflight(
  clusterId: string,
  result?: RequestReply<"preflight:run">,
): readonly [RequestReply<"preflight:run"> | null, () => void] {
  const [reply, setReply] = useState<RequestReply<"preflight:run"> | null>(result ?? null);
  const isPending = reply === null;
  useEffect(() => {
    if (!isPending) return undefined;
    let isCurrent = true;
    void request("preflight:run", { clusterId }).then((answer) => isCurrent && setReply(answer));
    return () => void (isCurrent = false);
  }, [clusterId, isPending]);
  return [reply, () => setReply(null)];
}

function PreflightRunning(): ReactElement {
  const { word } = useTranslator();
  return (
    <Group gap="xs" aria-live="polite">
      <Loader size="xs" />
      <Text size="sm">{word("discover/preflight.running")}</Text>
    </Group>
  );
}

function RecoveryRow({ recovery }: { readonly recovery: PreflightRecovery }): ReactElement {
  const { word, said } = useTranslator();
  const { action, status, checks, reasons } = recovery;
  const working = listWorkingTargets(recovery);
  const scenarios = new Set(checks.flatMap(({ scenario }) => (scenario === null ? [] : [said(scenario)])));
  const warnings = new Set(checks.flatMap((check) => check.warnings.map(said)));
  const planned = working.length === 0 ? [] : [word("discover/preflight.planned-for", { targets: working.join(", ") })];
  return (
    <Group component="li" align="start" wrap="nowrap" gap="xs" aria-label={word(action)}>
      <Group gap={6} w={150} wrap="nowrap" flex="none">
        <LevelIcon level={levelByStatus[status]} size={16} />
        <Text size="sm" fw={600}>
          {word(`discover/preflight.${status}`)}
        </Text>
      </Group>
      <div style={{ minWidth: 0 }}>
        <Text size="sm" fw={600}>
          {word(action)}
        </Text>
        {groupBlockers(recovery).map(({ blocker, targets }, at) => (
          <Text key={at} size="sm" style={wrappingStyle}>
            [{escapeInvisibleChars(targets.join(", "))}] {said(blocker)}
          </Text>
        ))}
        <Text size="sm" className={status === "blocked" && checks.length === 0 ? "" : "dim"} style={wrappingStyle}>
          {[...planned, ...scenarios, ...reasons.map(said)].join(" ")}
        </Text>
        {warnings.size > 0 && (
          <details>
            <summary className="small dim">{word("discover/preflight.warnings", { count: warnings.size })}</summary>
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
