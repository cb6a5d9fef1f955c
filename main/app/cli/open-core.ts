import type { UserPrompt } from "../../../contract/model/inventory";
import type { RunRecord } from "../../../contract/model/recovery";
import { createAttachedCore } from "../core/attached-core";
import { parseServerAddress } from "../attach/open-stream";
import { describeAttachError } from "../attach/server-session";
import { restrictToViewer } from "../attach/within-role";
import { catalogues } from "../../catalogue";
import { createCore } from "../core/core";
import type { ControlClient } from "../../base/ipc/control-client";
import { becomeViewerRequest } from "../../base/ipc/control-protocol";
import { loadAllParts, loadSavedEngines } from "../core/load-parts";
import { RequestError } from "../../base/ipc/dispatch";
import type { BackendApi, CoreDeps } from "../../base/ipc/port";
import { findCaller } from "../../base/ipc/caller";
import { unavailableKeyStorage } from "../../base/store/secrets";
import type { CommandContext, CommandOutput } from "./context";
import type { FileDialogPaths, CliCommandUsingBackend, ParsedCliOptions } from "./definition";
import { addMessages } from "./output";
import { createPromptHandler } from "./prompts";
import { connectToRunningCore, findServerOption } from "./remote-core";
import { formatRunHeadline } from "./run-text";

export { loadAllParts };

/** Returns the core that answers a command: a server's, that of the running app or `watch`, or a new one. */
export async function openCore(
  output: CommandOutput,
  command: Pick<CliCommandUsingBackend, "access" | "isBrief"> & Pick<CommandContext, "promptsForSecrets">,
  options: ParsedCliOptions,
  directory: string,
  files: FileDialogPaths,
): Promise<BackendApi> {
  const { deps } = output;
  const server = findServerOption(command, options);
  await (command.isBrief && server === "" ? loadSavedEngines(directory) : loadAllParts());
  addMessages(output.language, catalogues[output.language]);
  const access = command.access === "recover" && options["dry-run"] ? "plan" : command.access;
  const coreDeps: CoreDeps = {
    userDataDirectory: directory,
    version: deps.version,
    electron: "none",
    shell: {
      keyStorage: unavailableKeyStorage,
      chooseSavePath: () => Promise.resolve(files.savePath),
      chooseOpenPath: () => Promise.resolve(files.openPath),
      printPdf: deps.printPdf ?? null,
    },
    sshConfigPath: options["ssh-config"] ?? process.env.EVENKEEL_SSH_CONFIG ?? null,
    interactive: true,
    watch: access === "watch",
    isService: access === "watch",
    attachDirectory: access === "watch" ? process.env.EVENKEEL_ATTACH_DIRECTORY : undefined,
    mayRecover: access === "watch" || access === "recover",
    plansOnly: access === "plan",
    attachesAsViewer: access === "view",
  };
  const answerPrompts = (core: BackendApi): void => {
    const handlePrompt = createPromptHandler(
      core,
      output,
      options["accept-host-key"] ?? [],
      command.promptsForSecrets === true || options.server !== undefined,
    );
    core.onEvent((name, payload) => {
      // An attached administrator answers the prompts that their own request causes.
      if (name === "question:raised" && findCaller()?.notify == null) handlePrompt(payload as UserPrompt);
    });
  };
  if (server !== "") return attachCommand(coreDeps, server, answerPrompts);
  if (access === "recover" || access === "plan" || access === "view") {
    const running = await (access === "view" ? connectAsViewer(directory) : connectOrRefuse(directory));
    if (running !== null) return running;
  }
  const core = createCore(coreDeps);
  answerPrompts(core);
  if (access === "recover") await waitForRollback(output, core);
  return access === "view" ? restrictToViewer(core, directory) : core;
}

async function connectOrRefuse(directory: string): Promise<ControlClient | null> {
  const running = await connectToRunningCore(directory);
  if (running !== null && "code" in running) throw new RequestError("refused", running);
  return running;
}

/** Returns null unless the app or `watch` runs. Another command that holds the journal answers too few requests. */
async function connectAsViewer(directory: string): Promise<ControlClient | null> {
  const running = await connectOrRefuse(directory);
  if (running === null) return null;
  const { reply } = await running.send(becomeViewerRequest);
  if (reply.ok) return running;
  await running.close();
  if (reply.sentence.code === "cli/other-command-running") return null;
  throw new RequestError("refused", reply.sentence);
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
