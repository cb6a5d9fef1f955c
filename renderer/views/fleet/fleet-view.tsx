import { Button } from "@mantine/core";
import { IconFileImport, IconPlus } from "@tabler/icons-react";
import { lazy, Suspense, useMemo, useRef, useState, type ReactElement } from "react";
import type { ClusterSummary } from "../../../contract/model/assessment";
import type { HealthLevel } from "../../../contract/model/health";
import { downgradeStaleHealthLevel } from "../../../contract/logic/level";
import { findCausingClusterId } from "../../../contract/logic/platform";
import { useTranslator } from "../../i18n/translator";
import { useTimeDerivedValue } from "../../state/clock";
import { ReportMenu } from "../../components/report-menu";
import { RootCauseAlert } from "../../components/root-cause";
import { useStore } from "../../state/store";
import { useLastingOperations } from "../../state/use-operations";
import { useRelatedClusterGroups, useRootCauses } from "../../state/use-platforms";
import { OperationBanners } from "../operation/operation-banners";
import { GettingStartedPanel } from "./first-steps";
import { countFleetHosts, groupFleetByStatus } from "./fleet-model";
import { FleetList } from "./fleet-list";
import { FleetHeadline } from "./headline";
import { IncidentCard } from "./incident-card";
import { Handover } from "./handover";
import { useLoadDailyHealth } from "../../state/daily-health";
import { NeedsRole } from "../../components/needs-role";

const AddCluster = lazy(() =>
  import("../add-cluster/add-cluster").then((file) => ({ default: file.AddClusterDialog })),
);
const ImportHosts = lazy(() => import("../hosts/import-hosts").then((file) => ({ default: file.ImportHosts })));

/** The maximum number of incident cards. Further critical clusters appear as ordinary rows. */
const maxIncidentCards = 4;

/** The fleet overview: overall status, current incidents with recommended actions, and the list of clusters. */
export function FleetView(): ReactElement {
  const { t } = useTranslator();
  const known = useStore((state) => state.fleet);
  const fleet = useMemo(() => known && [...known.values()], [known]);
  const levels = useTimeDerivedValue((now) =>
    (fleet ?? []).map((one) => downgradeStaleHealthLevel(one, now)).join(" "),
  );
  useLoadDailyHealth((fleet ?? []).map(({ clusterId }) => clusterId));
  const [dialog, setDialog] = useState<"add" | "import" | null>(null);
  const importButton = useRef<HTMLButtonElement>(null);
  const operations = useLastingOperations();
  const statusGroups = groupFleetByStatus(fleet ?? [], levels.split(" ") as HealthLevel[], operations);
  const causes = useRootCauses(useRelatedClusterGroups());
  const isRoot = ({ clusterId }: ClusterSummary): boolean =>
    causes.some((one) => one.kind === "cluster" && one.clusterId === clusterId);
  const cards = statusGroups.critical
    .filter(
      ({ worstFinding }) => !statusGroups.critical.some((one) => one.clusterId === findCausingClusterId(worstFinding)),
    )
    .toSorted((one, other) => Number(isRoot(other)) - Number(isRoot(one)))
    .slice(0, maxIncidentCards);
  return (
    <>
      <div className="row between" style={{ alignItems: "start" }}>
        <div>
          <FleetHeadline groups={statusGroups} isRead={fleet !== null} />
          {fleet !== null && fleet.length > 0 && <FleetCounts fleet={fleet} />}
        </div>
        {fleet !== null && fleet.length > 0 && (
          <div className="row">
            <ReportMenu clusterId={null} />
            <NeedsRole request="hosts:preview-import">
              <Button
                ref={importButton}
                data-control="import"
                variant="default"
                leftSection={<IconFileImport size={16} aria-hidden />}
                onClick={() => setDialog("import")}
              >
                {t("ui/import")}
              </Button>
            </NeedsRole>
            <NeedsRole request="discovery:start">
              <Button
                data-control="add-cluster"
                variant="default"
                leftSection={<IconPlus size={16} aria-hidden />}
                onClick={() => setDialog("add")}
              >
                {t("ui/add")}
              </Button>
            </NeedsRole>
          </div>
        )}
      </div>
      {fleet?.length === 0 && (
        <GettingStartedPanel
          addCluster={() => setDialog("add")}
          importHosts={() => setDialog("import")}
          importButton={importButton}
        />
      )}
      <OperationBanners operations={operations} />
      {causes.slice(0, maxIncidentCards).map((cause) => (
        <RootCauseAlert key={JSON.stringify(cause)} cause={cause} />
      ))}
      {cards.map((one) => (
        <IncidentCard key={one.clusterId} cluster={one} />
      ))}
      {fleet !== null && fleet.length > 0 && (
        <div className="fleet-wide stack">
          {cards.length < fleet.length && <FleetList groups={statusGroups} cards={cards} />}
          <Handover fleet={fleet} />
        </div>
      )}
      <Suspense>
        <AddCluster isOpen={dialog === "add"} close={() => setDialog(null)} />
        <ImportHosts
          isOpen={dialog === "import"}
          close={() => {
            setDialog(null);
            importButton.current?.focus();
          }}
        />
      </Suspense>
    </>
  );
}

function FleetCounts({ fleet }: { readonly fleet: readonly ClusterSummary[] }): ReactElement {
  const { t } = useTranslator();
  const { all: hosts, unreachable: unreachableCount } = countFleetHosts(fleet);
  return (
    <p className="dim" style={{ marginTop: 3 }}>
      {t("ui/count-clusters", { count: fleet.length })}
      {t("ui/comma")}
      {t("ui/count-hosts", { count: hosts })}
      {unreachableCount > 0 && `${t("ui/comma")}${t("ui/count-silent", { count: unreachableCount })}`}
    </p>
  );
}
