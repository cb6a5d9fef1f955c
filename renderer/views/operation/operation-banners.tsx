import { Alert, Button } from "@mantine/core";
import type { ReactElement } from "react";
import { describeProgress, isActive } from "../../../contract/logic/operation";
import type { Operation } from "../../../contract/model/operation";
import { useTranslator } from "../../i18n/translator";
import type { Route } from "../../state/route";
import { navigate } from "../../state/store";
import { useLastingOperations } from "../../state/use-operations";
import { Notes } from "../patch/notes";
import { OperationActions } from "./operation-actions";

const maxShownNotes = 4;

/** Leads a page with the operations that last: those of one cluster, or of all. */
export function OperationBanners({ clusterId }: { readonly clusterId?: string }): ReactElement[] {
  return useLastingOperations()
    .filter(({ clusterIds }) => clusterId === undefined || clusterIds.includes(clusterId))
    .map((operation) => <OperationBanner key={operation.operationId} operation={operation} />);
}

function findPage({ kind, clusterIds: [clusterId = ""] }: Operation): Route {
  if (kind === "patch") return { kind };
  return kind === "platform" ? { kind, clusterId } : { kind: "cluster", clusterId, page: "recovery" };
}

function OperationBanner({ operation }: { readonly operation: Operation }): ReactElement {
  const { t, translateMessage } = useTranslator();
  const { title, state, parts, waitsFor, problems, owes } = operation;
  const begun = parts.filter(({ stage }) => stage === "begun").map((one) => ({ name: one.name, message: one.state }));
  const notes = isActive(operation) ? [...problems, ...begun, ...waitsFor] : [...owes, ...problems];
  const isAsPlanned = problems.length === 0 && (isActive(operation) || state === "out" || state === "paused");
  return (
    <Alert
      role="status"
      color={isAsPlanned ? "blue" : "orange"}
      title={`${translateMessage(title)} · ${translateMessage(describeProgress(operation))}`}
    >
      <div className="row between">
        <div className="grow">
          <Notes notes={notes.slice(0, maxShownNotes)} />
        </div>
        <Button variant="default" flex="none" onClick={() => navigate(findPage(operation))}>
          {t("operation/open")}
        </Button>
        <OperationActions operation={operation} />
      </div>
    </Alert>
  );
}
