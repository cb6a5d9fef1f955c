import { existsSync, readFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { z } from "zod";
import { createMessage } from "../../../contract/i18n/message";
import type { RunRecord } from "../../../contract/model/recovery";
import { serverAddressSchema } from "../../../contract/model/ssh/server";
import { systemClock } from "../../base/clock";
import { writeFileAtomically } from "../../base/store/write-file";
import { createCore } from "./core";
import { isJournalInUse, readControlInfo } from "../../base/ipc/control-client";
import { controlSocketInfoFile, parseJson } from "../../base/ipc/control-protocol";
import { type IpcRequestHandlers, dispatchRequest } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { BackendApi, CoreDeps, CoreListener } from "../../base/ipc/port";
import { unwrapReply } from "./attached-core";
import { readSavedClusters } from "./saved-clusters";
import { attachWindow } from "./attached-window";
import { type ServerAddress, parseServerAddress } from "../attach/open-stream";
import { attachSocketName, defaultAttachDirectory } from "../attach/tickets";

const choiceFile = "server.json";
const choiceSchema = z.object({ server: serverAddressSchema.nullable() });

/** Returns the `watch` that the window attaches to, or null if it runs a core of its own. */
function findServer(directory: string): ServerAddress | null {
  const has = (file: string): boolean => existsSync(join(directory, file));
  const choice = has(choiceFile) ? parseJson(readFileSync(join(directory, choiceFile), "utf8"), choiceSchema) : null;
  if (choice?.server != null) return parseServerAddress(choice.server);
  if (has(controlSocketInfoFile) && isJournalInUse(directory) && readControlInfo(directory)?.isService === true)
    return { server: hostname(), login: null, directory };
  const isUnused = choice === null && readSavedClusters(directory, systemClock).length === 0;
  return isUnused && existsSync(join(defaultAttachDirectory, attachSocketName))
    ? parseServerAddress("localhost")
    : null;
}

/** The window's backend: its own core or a server's. Only the user switches between them. */
export function createWindowBackend(deps: CoreDeps, emit: CoreListener): Omit<BackendApi, "onEvent"> {
  const directory = deps.userDataDirectory;
  const executing = new Map<string, string>();

  function open(): Omit<BackendApi, "onEvent"> {
    const address = findServer(directory);
    if (address !== null) return attachWindow(deps, address, emit);
    const core = createCore(deps);
    core.onEvent(emit);
    core.onEvent((name, payload) => {
      if (name !== "run:changed") return;
      const { runId, endedAt, clusterName } = payload as RunRecord;
      if (endedAt === null) executing.set(runId, clusterName);
      else executing.delete(runId);
    });
    return core;
  }

  let backend = open();
  let switching: Promise<unknown> = Promise.resolve();
  const local: Partial<IpcRequestHandlers> = {
    "server:choose": async ({ server }) => {
      const [name] = executing.values();
      if (name !== undefined) throw new RequestError("refused", createMessage("request/settings-recovering", { name }));
      if (server !== null) parseServerAddress(server);
      writeFileAtomically(join(directory, choiceFile), JSON.stringify({ server }));
      await backend.close();
      emit("core:state", { state: "stopped" });
      backend = open();
      const link = unwrapReply(await backend.handle("server:read", undefined));
      emit("server:changed", link);
      if (link === null) emit("core:state", { state: "running" });
    },
  };
  return {
    handle: (name, argument) => {
      if (!(name in local)) return switching.then(() => backend.handle(name, argument));
      const reply = switching.then(() => dispatchRequest(local as IpcRequestHandlers, name, argument));
      switching = reply;
      return reply;
    },
    power: (state) => backend.power(state),
    close: () => switching.then(() => backend.close()),
  };
}
