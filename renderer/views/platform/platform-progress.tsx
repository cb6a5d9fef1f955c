import { Button, Progress } from "@mantine/core";
import { useEffect, useState, type ReactElement } from "react";
import type { HealthLevel } from "../../../contract/model/health";
import type { PlatformRun, StageProgress } from "../../../contract/model/platform";
import { request } from "../../api";
import { useTranslator } from "../../i18n/translator";
import { navigate, unwrapOrShowError, useStore } from "../../state/store";
import { useStableValue } from "../../state/use-stable-value";
import { NeedsRole } from "../../components/needs-role";

const progressIntervalMs = 1_000;

/** Follows the platform's last start or stop, which the CLI may have approved. */
export function usePlatformRun(clusterId: string): PlatformRun | null {
  const [run, setRun] = useState<PlatformRun | null>(null);
  useEffect(() => {
    let isCurrent = true;
    const read = (): void =>
      void request("platform:read", { clusterId }).then((reply) => isCurrent && reply.ok && setRun(reply.value));
    read();
    const timer = setInterval(read, progressIntervalMs);
    return () => {
      isCurrent = false;
      setRun(null);
      clearInterval(timer);
    };
  }, [clusterId]);
  return useStableValue(run);
}

const levelByState: Partial<Record<StageProgress["state"], HealthLevel>> = {
  done: "ok",
  partly: "watch",
  failed: "critical",
};

/** The current step of one cluster, for its box in the diagram. */
export function StageProgressBar({ stage: { name, state, runIds } }: { readonly stage: StageProgress }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const steps = useStore(({ runs }) => runs[runIds.at(-1) ?? ""]?.steps) ?? [];
  const current = steps.find((one) => one.state === "sent" || one.state === "checking");
  const share = ["gate", "done", "partly"].includes(state)
    ? 1
    : steps.filter((one) => one.state === "kept").length / Math.max(1, steps.length);
  return (
    <>
      <span className="small cut">
        {current === undefined ? t(`platform/stage.${state}`) : translateMessage(current.step.title)}
      </span>
      <Progress
        aria-label={name}
        w="100%"
        size="sm"
        value={100 * share}
        color={`var(--${levelByState[state] ?? "blue"})`}
      />
    </>
  );
}

export function PlatformRunCard({
  run,
  resume,
}: {
  readonly run: PlatformRun;
  readonly resume: () => void;
}): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { platformRunId, direction, state, operator, approvedAt, stages } = run;
  const describe = (own: StageProgress["state"]): string =>
    t(
      state === "interrupted" && (own === "running" || own === "gate")
        ? "platform/run.interrupted"
        : `platform/stage.${own}`,
    );
  return (
    <section className="card pad stack tight" aria-live="polite" style={{ overflowWrap: "anywhere" }}>
      <div className="row between">
        <h2>
          {t("platform/run", {
            title: `platform/${direction}`,
            state: `platform/run.${state}`,
            operator,
            at: approvedAt,
          })}
        </h2>
        {state === "running" && (
          <NeedsRole request="operation:pause">
            <Button
              variant="default"
              flex="none"
              onClick={() => void unwrapOrShowError(request("operation:pause", { operationId: platformRunId }))}
            >
              {t("platform/halt")}
            </Button>
          </NeedsRole>
        )}
        {(state === "incomplete" || state === "interrupted") && (
          <NeedsRole request="platform:plan">
            <Button flex="none" onClick={resume}>
              {t("platform/resume")}
            </Button>
          </NeedsRole>
        )}
      </div>
      {stages.map(({ clusterId, name, state: own, notes }) => (
        <div key={clusterId} className="row">
          <Button
            variant="subtle"
            size="compact-sm"
            flex="none"
            onClick={() => navigate({ kind: "cluster", clusterId, page: "recovery" })}
          >
            {name}
          </Button>
          <span className="nowrap" style={levelByState[own] && { color: `var(--${levelByState[own]}-text)` }}>
            {describe(own)}
          </span>
          <span className="dim">{notes.map(translateMessage).join(" ")}</span>
        </div>
      ))}
    </section>
  );
}
