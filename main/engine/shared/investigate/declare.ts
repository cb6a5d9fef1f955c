import type { Finding, FindingKind } from "../../../../contract/model/health";
import type { Investigation, InvestigationTable } from "../../api/investigation";
import { checkClientPort } from "./check-client-port";
import { checkExit } from "./check-exit";
import { checkLogs } from "./check-logs";
import { checkNewLogErrors } from "./check-new-errors";
import { checkProcess } from "./check-process";

/** Investigations by the name of a finding, without the engine's prefix. A finding of all engines keeps its own. */
export type InvestigationsByName<S> = Readonly<Record<string, Investigation<S>>>;

/** A server that runs out of heap or descriptors stays up, and answers nothing. */
const exhaustionPattern = /lang\.OutOfMemoryError|too many open files|no space left on device/i;

const defaultsByKind: Partial<Record<FindingKind, Investigation<unknown>>> = {
  stopped: [checkExit()],
  "start-failure": [checkExit()],
  unresponsive: [checkProcess, checkLogs({ failure: exhaustionPattern })],
};

/** The findings that shared code adds to engines. Their rules have made the test or the comparison that names the cause. */
const commonInvestigations: InvestigationsByName<unknown> = {
  VersionUnsupported: "states-its-cause",
  AdvertisesLoopback: "states-its-cause",
  AdvertisedAddressUnreachable: "states-its-cause",
  ClientAddressOnReplica: "states-its-cause",
  ClientAddressOnStranger: "states-its-cause",
  ClientAddressReadOnly: "states-its-cause",
  ClientAddressDuplicated: "states-its-cause",
  ClientAddressUnreachable: "states-its-cause",
};

/** The same for the findings that have no engine's prefix. */
const safetyInvestigations: InvestigationTable<unknown> = {
  "access/LeaderUnreachable": [checkClientPort],
  "access/PortUnreachable": [checkClientPort],
  "access/LoginsRefused": "states-its-cause",
  "investigate/ServerAtFault": "states-its-cause",
  "limit/Near": "states-its-cause",
  "limit/Reached": "states-its-cause",
  "logs/NewError": [checkNewLogErrors()],
  "safety/FailoverBlocked": "states-its-cause",
  "verify/DataDiffers": "states-its-cause",
};

/** Builds an engine's table. A later entry replaces an earlier one of the same name. */
export function declareInvestigations<S>(
  engine: string,
  ...tables: readonly InvestigationsByName<S>[]
): InvestigationTable<S> {
  const entries = [commonInvestigations, ...tables].flatMap((table) => Object.entries(table));
  return Object.fromEntries(
    entries.map(([name, investigation]) => [name.includes("/") ? name : `${engine}/${name}`, investigation]),
  );
}

export function findInvestigation<S>(
  table: InvestigationTable<S>,
  { code, kind = "other" }: Pick<Finding, "code" | "kind">,
): Investigation<S> | undefined {
  return table[code] ?? safetyInvestigations[code] ?? defaultsByKind[kind];
}
