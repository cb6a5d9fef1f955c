import type { EngineDescription } from "../../../../contract/model/inventory";
import { catalogues, loadMessages } from "../../../catalogue";
import type { AnyEngine } from "../../../engines/api/engine";
import { loadEngines } from "../../../engines/registry";
import { writeFileAtomically } from "../../../base/store/write-file";
import type { IpcRequestHandlers } from "../../../base/ipc/dispatch";
import { buildDiagnostics } from "./diagnostics";
import type { HandlerDeps } from "./handler-deps";
import { updatePreferences } from "../../../fleet/inventory/read-only";

type RequestName =
  | "about:read"
  | "catalogue:read"
  | "preferences:read"
  | "preferences:write"
  | "damage:read"
  | "damage:acknowledge"
  | "diagnostics:save";

/** Creates the handlers for requests about Evenkeel itself: its version, preferences and data directory. */
export function createApplicationHandlers(deps: HandlerDeps): Pick<IpcRequestHandlers, RequestName> {
  return {
    "about:read": async () => ({
      version: deps.core.version,
      electron: deps.core.electron,
      engines: (await loadEngines()).map(describeEngine),
    }),
    "catalogue:read": ({ language, prefixes, isForFirstPage }) =>
      isForFirstPage === true ? Promise.resolve({ ...catalogues[language] }) : loadMessages(language, prefixes),
    "preferences:read": () => Promise.resolve(deps.preferences.read()),
    "preferences:write": ({ readOnlyClusters: _ids, readOnlyEnvironments: _names, thresholds: _limits, ...written }) =>
      updatePreferences(deps, ({ readOnlyClusters, readOnlyEnvironments, thresholds }) => ({
        ...written,
        ...(thresholds && { thresholds }),
        ...(readOnlyClusters && { readOnlyClusters }),
        ...(readOnlyEnvironments && { readOnlyEnvironments }),
      })),
    "damage:read": () => Promise.resolve(deps.ownFaults.list()),
    "damage:acknowledge": ({ damageId }) => {
      deps.corruptFiles.acknowledge(damageId);
      return Promise.resolve(deps.ownFaults.list());
    },
    "diagnostics:save": async () => {
      const path = await deps.core.shell.chooseSavePath("evenkeel-diagnostics.json");
      if (path === null) return null;
      writeFileAtomically(path, buildDiagnostics(deps));
      return { path };
    },
  };
}

export function describeEngine(engine: AnyEngine): EngineDescription {
  const unmonitoredFindings = engine.open(({ health }) =>
    health.rules.filter(({ findsUnmonitored }) => findsUnmonitored).map(({ code }) => code),
  );
  const lacks = engine.open((opened) => [
    ...(opened.verify?.planData === undefined ? (["verification"] as const) : []),
    ...(opened.backups === undefined ? (["backups"] as const) : []),
  ]);
  return {
    hasShapes: engine.open(({ reading }) => reading.hasShapes === true),
    engine: engine.id,
    findings: [...engine.findings],
    recoveries: [...engine.recoveries],
    unmonitoredFindings,
    lacks,
  };
}
