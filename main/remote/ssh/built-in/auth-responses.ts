import type { AuthenticationType, Client } from "ssh2";

type ProtocolHandler = (protocol: unknown, ...args: readonly unknown[]) => void;

/**
 * Intercepts SSH authentication responses to get two details that ssh2 2.0.0 hides: the partial success of an agent
 * key, and the text of PAM messages that contain no prompt.
 */
export function interceptAuthResponses(
  client: Client,
  listeners: {
    readonly refused: (methodsLeft: readonly AuthenticationType[], isPartial: boolean) => void;
    readonly onInfo: (text: string) => void;
  },
): void {
  const internals = client as unknown as {
    readonly _protocol?: { readonly _handlers?: Record<string, ProtocolHandler> };
  };
  const handlers = internals._protocol?._handlers;
  const { USERAUTH_FAILURE: refused, USERAUTH_INFO_REQUEST: handleInfoRequest } = handlers ?? {};
  if (handlers === undefined || refused === undefined || handleInfoRequest === undefined)
    throw new TypeError("ssh2 keeps its message handlers elsewhere; logins with several methods need them");
  handlers.USERAUTH_FAILURE = (protocol, methods, isPartial) => {
    listeners.refused(methods as AuthenticationType[], isPartial === true);
    refused(protocol, methods, isPartial);
  };
  handlers.USERAUTH_INFO_REQUEST = (protocol, title, instruction, prompts) => {
    if (Array.isArray(prompts) && prompts.length === 0)
      listeners.onInfo([title, instruction].filter(Boolean).join("\n"));
    handleInfoRequest(protocol, title, instruction, prompts);
  };
}
