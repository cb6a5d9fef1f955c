// Starts a core in this process. Only a command that needs one loads this file, which imports nearly all of the program.
import type { RunRecord } from "../../../contract/model/recovery";
import { RequestError } from "../../base/ipc/request-error";
import type { BackendApi, CoreDeps } from "../../base/ipc/port";
import { catalogues } from "../../catalogue";
import { loadEngines } from "../../engines/registry";
import { parseServerAddress } from "../attach/open-stream";
import { describeAttachError } from "../attach/server-session";
import { restrictToViewer } from "../attach/within-role";
import { createAttachedCore } from "../core/attached-core";
import { createCore } from "../core/core";
import { loadAllParts, loadSavedEngines } from "../core/load-parts";
import type { CommandOutput } from "./context";
import type { CommandAccessMode } from "./definition";
import { addMessages } from "./output";
import { formatRunHeadline } from "./run-text";

export interface CoreRequest {
  readonly access: CommandAccessMode;
  readonly isBrief: boolean;
  /** The server that answers the requests, or an empty string. */
  readonly server: string;
  readonly coreDeps: CoreDeps;
  readonly answerPrompts: (core: BackendApi) => void;
}

export async function startCore(output: CommandOutput, request: CoreRequest): Promise<BackendApi> {
  const { access, server, coreDeps, answerPrompts } = request;
  await loadParts(request);
  addMessages(output.language, catalogues[output.language]);
  if (server !== "") return attachCommand(coreDeps, server, answerPrompts);
  const core = createCore(coreDeps);
  answerPrompts(core);
  if (access === "recover") await waitForRollback(output, core);
  return access === "view" ? restrictToViewer(core, coreDeps.userDataDirectory) : core;
}

/** A command that may run for long loads everything now, because an upgrade may replace the files meanwhile. */
function loadParts({ access, isBrief, server, coreDeps }: CoreRequest): Promise<unknown> {
  if (isBrief && server === "") return loadSavedEngines(coreDeps.userDataDirectory);
  return access === "inspect" || access === "plan" ? loadEngines() : loadAllParts();
}

/**
 * Waits for the automatic rollback of an interrupted recovery and prints its progress. Such a rollback starts whenever
 * this process locks the recovery journal, and the command must not exit halfway through it.
 */
async function waitForRollback({ deps, translate }: CommandOutput, core: ReturnType<typeof createCore>): Promise<void> {
  let lastLine = "";
  const stopListening = core.onEvent((name, payload) => {
    const line = name === "run:changed" ? formatRunHeadline(translate, payload as RunRecord) : lastLine;
    if (line !== lastLine) deps.err(line);
    lastLine = line;
  });
  await core.resumed.finally(stopListening);
}

async function attachCommand(
  deps: CoreDeps,
  server: string,
  answerPrompts: (core: BackendApi) => void,
): Promise<BackendApi> {
  const core = createAttachedCore(deps, parseServerAddress(server));
  answerPrompts(core);
  try {
    await core.connect();
    return core;
  } catch (error) {
    await core.close();
    throw new RequestError("unavailable", describeAttachError(error));
  }
}
