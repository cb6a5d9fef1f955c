import { randomUUID } from "node:crypto";
import { ImportLimitError } from "./budget";
import { hostLimit, maxHostRows } from "./tables/table-hosts";
import {
  listInvalidSshConfigLines,
  listSshConfigAliases,
  listSshConfigHosts,
} from "../../remote/ssh/config/resolve-login";
import { createSshConfigError } from "../../remote/ssh/config/ssh-config";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { createHostImportService } from "./service";
import { listKnownHosts, type DiscoveryServices } from "../discover/find-cluster";
import type { SharedHandlerFunctions } from "../inventory/request-helpers";

type RequestName = "hosts:list" | "hosts:preview-import" | "hosts:accept-import" | "hosts:save-imported";

/** Creates the handlers that list and import hosts. */
export function createHostHandlers(
  deps: DiscoveryServices,
  { refuseWhileRecovering }: SharedHandlerFunctions,
): Pick<IpcRequestHandlers, RequestName> {
  const imports = createHostImportService({
    hosts: deps.hosts,
    clusters: () => deps.inventory.read(),
    choosePath: (isFolder) => deps.core.shell.chooseOpenPath(isFolder),
    read: async (path, choices) =>
      (await import("./read-hosts")).readHostsFromFile(path, choices, {
        path: deps.sshConfigPath,
        read: async () => {
          const config = await deps.config();
          if (listSshConfigAliases(config).length > maxHostRows) throw new ImportLimitError(hostLimit);
          const refusedLines = listInvalidSshConfigLines(config).map(
            ({ at, problem, facts }) => createSshConfigError(at, problem, facts).sentence,
          );
          return { hosts: listSshConfigHosts(config), refused: refusedLines };
        },
      }),
    newId: randomUUID,
    refuseWhileRecovering: () => refuseWhileRecovering("request/import-recovering"),
    changed: deps.fleet.syncLogins,
  });

  return {
    "hosts:list": async () => [...listKnownHosts(deps, await deps.config())],
    "hosts:preview-import": (request) => imports.preview(request),
    "hosts:accept-import": ({ importId }) => imports.accept(importId),
    "hosts:save-imported": (host) => imports.save(host),
  };
}
