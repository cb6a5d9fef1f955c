import { createMessage } from "../../../contract/i18n/message";
import type { RequestFailure } from "../../../contract/ipc/channels";
import type { Preferences } from "../../../contract/model/preferences";
import { SshError } from "../../remote/ssh/ssh-error";
import type { StoredDocument } from "../../base/store/state";
import { networkErrors } from "../../remote/ssh/connect-attempt";
import { loadMessages } from "../../catalogue";
import { createConnectionsAndCredentials } from "../../fleet/credentials/connections";
import { openCoreContext } from "./context";
import { createDesktopHandlers } from "./handlers/desktop";
import { type ServerHello, createFailure } from "../../base/ipc/control-protocol";
import { type IpcRequestHandlers, dispatchRequest } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { BackendApi, CoreDeps, CoreListener } from "../../base/ipc/port";
import { type ServerAddress, openServerStream } from "../attach/open-stream";
import { type ServerSession, startServerSession } from "../attach/server-session";
import { createTerminalHandlers } from "../../operations/terminal/sessions";

/** A backend that passes its requests on to a `watch`. It never polls or changes a cluster itself. */
export interface AttachedCore extends BackendApi {
  /** Rejects with an error that has a message for the user. Call it again after the link is lost. */
  connect(): Promise<ServerHello>;
  readonly preferences: StoredDocument<Preferences>;
}

/** The local data directory supplies only what SSH logins need: that to the server, and those of terminals. */
export function createAttachedCore(deps: CoreDeps, address: ServerAddress): AttachedCore {
  const { server } = address;
  const listeners = new Set<CoreListener>();
  const emit: CoreListener = (name, payload) => listeners.forEach((listener) => listener(name, payload));
  const context = openCoreContext(deps, emit);
  const connections = createConnectionsAndCredentials(context, () => undefined);
  const { access, prompts, vault } = connections;
  let session: ServerSession | null = null;
  let isClosed = false;

  const forward: BackendApi["handle"] = async (name, argument) =>
    session?.handle(name, argument) ?? createFailure("unavailable", createMessage("attach/link-lost", { server }));
  const local: Partial<IpcRequestHandlers> = {
    ...createDesktopHandlers(deps.shell.desktop),
    ...createTerminalHandlers({ ...context, ...connections }, async (name, argument) =>
      unwrapReply(await forward(name, argument)),
    ),
    "secrets:read": () => vault.read(),
    "secrets:forget": ({ name }) => vault.forget(name).then(() => vault.read()),
    "catalogue:read": ({ language }) => loadMessages(language),
    "question:list": async () => {
      const theirs = await forward("question:list", undefined);
      return [...prompts.open(), ...(theirs.ok ? theirs.value : [])];
    },
    "question:answer": async (response) => {
      if (!prompts.answer(response.questionId, response.answer))
        unwrapReply(await forward("question:answer", response));
    },
  };

  return {
    preferences: context.preferences,
    describeService: () => session && { build: session.hello, isReplaced: session.hello.isReplaced },
    connect: async () => {
      // The SSH connection may be dead without knowing it.
      const link = session === null || address.login === null ? null : access.node(address.login.host).state();
      if (link?.state === "ready" || (link?.state === "broken" && isNetworkFailure(link.error)))
        await access.revalidate();
      session = await startServerSession(deps, server, await openServerStream(access, address), emit);
      if (isClosed) await session.close();
      return session.hello;
    },
    handle: (name, argument) =>
      name in local ? dispatchRequest(local as IpcRequestHandlers, name, argument) : forward(name, argument),
    power: (state) => void (state === "resumed" && session?.close()),
    onEvent: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    close: async () => {
      isClosed = true;
      listeners.clear();
      prompts.close();
      await session?.close();
      await connections.close();
      await context.closeStores();
    },
  };
}

/** A refused login keeps its backoff, because a server may ban a client that fails often. */
function isNetworkFailure(error: Error): boolean {
  return error instanceof SshError && [...networkErrors, "connection-refused"].includes(error.kind);
}

export function unwrapReply<T>(reply: { readonly ok: true; readonly value: T } | RequestFailure): T {
  if (!reply.ok) throw new RequestError("refused", reply.sentence);
  return reply.value;
}
