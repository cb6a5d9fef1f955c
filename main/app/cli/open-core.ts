import type { RequestInput, RequestName, RequestReply } from "../../../contract/ipc/channels";
import type { UserPrompt } from "../../../contract/model/inventory";
import { findCaller } from "../../base/ipc/caller";
import type { ControlClient } from "../../base/ipc/control-client";
import { becomeViewerRequest, createFailure } from "../../base/ipc/control-protocol";
import { RequestError } from "../../base/ipc/request-error";
import type { BackendApi, CoreDeps } from "../../base/ipc/port";
import { getUserFacingMessage } from "../../base/ipc/user-facing-error";
import { unavailableKeyStorage } from "../../base/store/secrets";
import { sendWithFiles } from "../attach/transfer-files";
import type { CommandContext, CommandOutput } from "./context";
import type { FileDialogPaths, CliCommandUsingBackend, ParsedCliOptions } from "./definition";
import { addMessages } from "./output";
import { createPromptHandler } from "./prompts";
import { connectToRunningCore, findServerOption, mayReachMore } from "./remote-core";
import type { CoreRequest } from "./start-core";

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
  const request = { access, server, coreDeps, answerPrompts, isBrief: command.isBrief === true };
  const running = server === "" ? await findRunningCore(request, options) : null;
  if (running === null) return (await import("./start-core")).startCore(output, request);
  const messages = await running.handle("catalogue:read", { language: output.language });
  if (messages.ok) addMessages(output.language, messages.value);
  else throw new RequestError("unavailable", messages.sentence);
  return running;
}

/** Returns the app, `watch` or command that holds the journal, if it should answer this command. */
function findRunningCore(request: CoreRequest, options: ParsedCliOptions): Promise<BackendApi | null> | null {
  const directory = request.coreDeps.userDataDirectory;
  switch (request.access) {
    case "recover":
    case "plan":
      return connectOrRefuse(directory);
    case "view":
      return connectAsViewer(directory);
    case "inspect":
      return options["accept-host-key"] === undefined ? connectToInspect(request) : null;
    case "read":
    case "watch":
      return null;
  }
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

/** Returns null unless the app or `watch` runs, is the same build, and is no worse placed to read the clusters. */
async function connectToInspect({ coreDeps, answerPrompts }: CoreRequest): Promise<BackendApi | null> {
  const running = await connectToRunningCore(coreDeps.userDataDirectory);
  if (running === null || "code" in running) return null;
  const [{ reply: greeting }, fleet] = await Promise.all([
    running.send("hello"),
    running.handle("fleet:read", undefined),
  ]);
  if (!greeting.ok || !fleet.ok || mayReachMore(fleet.value)) {
    await running.close();
    return null;
  }
  answerPrompts(running);
  return {
    ...running,
    handle: async <N extends RequestName>(name: N, argument: RequestInput<N>) =>
      (await sendWithFiles(running, coreDeps.shell, name, argument).catch(describeFileError)) as RequestReply<N>,
  };
}

function describeFileError(error: unknown): ReturnType<typeof createFailure> {
  const sentence = getUserFacingMessage(error);
  if (sentence === null) throw error;
  return createFailure("refused", sentence);
}
