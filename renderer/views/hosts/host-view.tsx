import { Alert, Button } from "@mantine/core";
import { useEffect, useState, type ReactElement } from "react";
import { decideIfHostCanStop, rateLosses } from "../../../contract/logic/host-stop";
import { findTakeOut } from "../../../contract/logic/patch";
import type { PatchPlan, PatchRun } from "../../../contract/model/patch";
import { request } from "../../api";
import { useActionLabels } from "../../i18n/action-labels";
import { useTranslator } from "../../i18n/translator";
import { EnvironmentTag } from "../../components/environment-tag";
import { HealthLevelIcon } from "../../components/level-icon";
import { unwrapOrShowError, navigate, loadCluster, useStore } from "../../state/store";
import { useRecoveryRefusal } from "../../state/server-link";
import { HostMaintenance, hourMs, MaintenanceDurationPicker, MaintenanceEnd } from "./host-maintenance";
import { PatchPlanView } from "../patch/patch-plan";
import { PatchProgress } from "../patch/patch-progress";
import { usePatches } from "../patch/use-patches";
import { HostCharts } from "./host-charts";
import { RecoveryRiskLabel } from "../recovery/offers";
import { NeedsRole } from "../../components/needs-role";
import type { HostShutdownImpact } from "../../../contract/model/readiness";
import { useHostStop } from "./use-host-stop";
import { HostFacts } from "./host-facts";

/**
 * The host page: what the host is and runs, the impact of stopping it on each of its clusters, and the actions to take before maintenance.
 */
export function HostView({ node }: { readonly node: string }): ReactElement {
  const { t } = useTranslator();
  const isReadOnly = useRecoveryRefusal() !== null;
  const { reply, reload } = usePatches();
  const [forMs, setForMs] = useState(hourMs);
  const [planned, setPlanned] = useState<PatchPlan | "asked" | null>(null);

  async function requestPlan(acceptsOutage: boolean): Promise<void> {
    setPlanned("asked");
    setPlanned(await unwrapOrShowError(request("patch:plan-take-out", { node, forMs, acceptsOutage })));
  }
  const close = (): void => void reload().then(() => setPlanned(null));

  if (planned !== null && planned !== "asked")
    return <PatchPlanView plan={planned} include={() => void requestPlan(true)} close={close} />;
  const run = reply?.ok ? findTakeOut(reply.value, node) : undefined;
  const offer = (
    <section className="card pad row wraps">
      <span className="dim grow">{t("ui/patch.take-out.help")}</span>
      <NeedsRole request="patch:plan-take-out">
        <MaintenanceDurationPicker forMs={forMs} choose={setForMs} />
        <Button disabled={isReadOnly} loading={planned === "asked"} onClick={() => void requestPlan(false)}>
          {t("ui/patch.take-out")}…
        </Button>
      </NeedsRole>
    </section>
  );
  return (
    <>
      {run === undefined ? (
        <HostStopImpact key={node} node={node} takeOut={offer} />
      ) : (
        <TakenOutHost node={node} run={run} />
      )}
      <HostCharts node={node} />
    </>
  );
}

/** Whether the host may stop is no longer the question. */
function TakenOutHost({ node, run }: { readonly node: string; readonly run: PatchRun }): ReactElement {
  const maintenance = useStore((state) => state.maintenance.find((one) => one.node === node));
  return (
    <>
      <h1 style={{ overflowWrap: "anywhere" }}>{node}</h1>
      <PatchProgress run={run} />
      {maintenance !== undefined && (
        <p className="dim">
          <MaintenanceEnd known={maintenance} />
        </p>
      )}
    </>
  );
}

function HostStopImpact({ node, takeOut }: { readonly node: string; readonly takeOut: ReactElement }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const assessments = useStore((state) => state.assessments);
  const isInMaintenance = useStore(({ maintenance }) => maintenance.some((one) => one.node === node));
  const clusterIdsKey = useStore(({ fleet }) =>
    [...(fleet?.values() ?? [])]
      .filter(({ nodes }) => nodes.includes(node))
      .map(({ clusterId }) => clusterId)
      .join("\n"),
  );
  useEffect(() => {
    for (const clusterId of clusterIdsKey.split("\n")) if (clusterId !== "") void loadCluster(clusterId);
  }, [clusterIdsKey]);
  const known = clusterIdsKey.split("\n").map((clusterId) => assessments[clusterId]);
  const assessed = known.filter((one) => one !== undefined);
  const isLoaded = clusterIdsKey === "" || !known.includes(undefined);
  const reply = useHostStop(node, isLoaded ? assessed : null);
  if (reply === null) return <p className="dim">{t("ui/loading")}</p>;
  if (!reply.ok) return <Alert color="orange">{translateMessage(reply.sentence)}</Alert>;
  const stops = reply.value;
  const first = stops.flatMap((stop) => stop.first.map((action) => ({ act: action, stop })));
  const level = stops.length === 0 ? "unknown" : rateLosses(stops);
  return (
    <>
      <h1 style={{ overflowWrap: "anywhere" }}>{node}</h1>
      <HostFacts node={node} assessments={assessed} />
      <div>
        <h2 style={{ overflowWrap: "anywhere", fontSize: 18 }}>{t("ui/stop-host.title", { node })}</h2>
        <p aria-live="polite" className="row" style={{ marginTop: 4 }}>
          <HealthLevelIcon level={level} />
          <span className="strong">
            {t(stops.length === 0 ? "ui/stop-host.nothing" : `assess/may-stop.${decideIfHostCanStop(stops)}`)}
          </span>
        </p>
      </div>
      {stops.length > 0 && <p className="dim small">{t("assess/may-stop.by-name")}</p>}
      {stops.length > 0 && takeOut}
      {stops.length > 0 && (
        <details className="card pad" open={isInMaintenance}>
          <summary>{t("ui/stop-host.by-hand")}</summary>
          {first.length > 0 && (
            <div className="acts">
              {first.map(({ act, stop }) => (
                <PreparationAction key={`${stop.clusterId} ${act.action} ${act.target}`} act={act} stop={stop} />
              ))}
            </div>
          )}
          <HostMaintenance node={node} assessments={assessed} />
        </details>
      )}
      {stops.map((stop) => (
        <ClusterStopImpact key={stop.clusterId} stop={stop} />
      ))}
    </>
  );
}

interface PreparationActionProps {
  readonly act: HostShutdownImpact["first"][number];
  readonly stop: HostShutdownImpact;
}

function PreparationAction({ act, stop: { clusterId, name } }: PreparationActionProps): ReactElement {
  const actionLabels = useActionLabels();
  const title = actionLabels.title(act);
  return (
    <div>
      <span className="strong">{name}</span>
      <span className="small">
        <RecoveryRiskLabel risk={act.risk} />
        <span style={{ display: "block" }}>{actionLabels.effect(act)}</span>
      </span>
      <NeedsRole request="recovery:plan">
        <Button
          variant="default"
          size="compact-sm"
          onClick={() => navigate({ kind: "cluster", clusterId, page: "recovery", wanted: act })}
        >
          {title}…
        </Button>
      </NeedsRole>
    </div>
  );
}

function ClusterStopImpact({
  stop: { clusterId, name, members, reasons },
}: {
  readonly stop: HostShutdownImpact;
}): ReactElement {
  const { translateMessage } = useTranslator();
  const environment = useStore((state) => state.fleet?.get(clusterId)?.environment ?? null);
  return (
    <section className="card pad" aria-label={name}>
      <h2>
        <button
          type="button"
          className="plain-button"
          onClick={() => navigate({ kind: "cluster", clusterId, page: "overview" })}
        >
          {name}
        </button>{" "}
        <EnvironmentTag environment={environment} />
      </h2>
      {reasons.map(({ level, reason }) => (
        <p key={JSON.stringify(reason)} className={level === "ok" ? undefined : "told"} data-level={level}>
          {translateMessage(reason)}
        </p>
      ))}
      <ul className="events named outcomes">
        {members.map(({ member, level, outcome, notes = [] }) => (
          <li key={member}>
            <span className="strong">{member}</span>
            <span className={level === "ok" ? undefined : "told"} data-level={level}>
              {translateMessage(outcome)}
              {notes.map((note) => (
                <span key={JSON.stringify(note)} className="dim small" style={{ display: "block" }}>
                  {translateMessage(note)}
                </span>
              ))}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
