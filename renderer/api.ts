import type { EventName, EventPayload, RequestReply, RequestName, RequestInput } from "../contract/ipc/channels";

interface Bridge {
  readonly request: { readonly [N in RequestName]: (argument: RequestInput<N>) => Promise<RequestReply<N>> };
  readonly on: { readonly [N in EventName]: (listener: (payload: EventPayload<N>) => void) => () => void };
}

declare global {
  interface Window {
    readonly evenkeel: Bridge;
  }
}

/** Sends a request to the core. Never rejects; errors are returned in the reply. */
export function request<N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestReply<N>> {
  const send: (requestArgument: RequestInput<N>) => Promise<RequestReply<N>> = window.evenkeel.request[name];
  return send(argument);
}

export function subscribeToEvent<N extends EventName>(
  name: N,
  listener: (payload: EventPayload<N>) => void,
): () => void {
  const subscribe: (handler: (payload: EventPayload<N>) => void) => () => void = window.evenkeel.on[name];
  return subscribe(listener);
}
