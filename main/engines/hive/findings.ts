import type { EngineFindings } from "../api/findings";
import { daemonFindings } from "../shared/daemons/findings";
import { declareFindings } from "../shared/findings";
import { checkLinks } from "../shared/investigate/check-link";
import { checkProcess } from "../shared/investigate/check-process";
import {
  checkCompactionError,
  checkKind,
  checkOpenTransaction,
  checkWorkers,
  exitChecks,
  listRegistryLinks,
  notRegisteredChecks,
  serviceChecks,
} from "./diagnostics";
import type messages from "./messages.en.json";
import type { HiveSnapshot } from "./snapshot";

const own: EngineFindings<keyof typeof messages, HiveSnapshot> = {
  "hive/CleanerWaits": { level: "degraded", consequences: [], checks: [checkOpenTransaction] },
  "hive/CompactionsFail": { level: "degraded", consequences: [], checks: [checkCompactionError] },
  "hive/CompactionsWait": { level: "degraded", consequences: [], checks: [checkWorkers] },
  "hive/DaemonStopped": { level: "degraded", kind: "stopped", consequences: [], checks: exitChecks },
  "hive/DatabasesDiffer": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "hive/HeapFull": { level: "degraded", consequences: ["some-clients-refused eventually"], checks: "states-its-cause" },
  "hive/NoHiveServer": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: checkKind("hiveserver2"),
  },
  "hive/NoMetastore": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["hive/NoHiveServer"],
    checks: checkKind("metastore"),
  },
  "hive/NoZooKeeper": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkLinks(listRegistryLinks)],
  },
  "hive/NotListening": { level: "watch", traits: ["run-effect"], consequences: [], checks: serviceChecks },
  "hive/NotRegistered": { level: "degraded", traits: ["run-effect"], consequences: [], checks: notRegisteredChecks },
  "hive/RequestsFail": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [...serviceChecks, checkProcess],
  },
  "hive/RequestsNotTried": { level: "watch", consequences: ["some-clients-refused unchecked"] },

  // What differs here for the shared and the common findings.
  "hive/KeepsRestarting": { checks: exitChecks },
};

export const findings = declareFindings<HiveSnapshot>("hive", own, daemonFindings);
