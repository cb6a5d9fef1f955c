import type { ElectronResponse, ElectronRequests, MessageToElectron } from "./process-protocol";

/** Sends requests to the Electron main process for operations that only that process can perform. */
export interface MainProcessClient {
  /** Sends a request. Rejects with the error text that the Electron main process returns. */
  ask<N extends keyof ElectronRequests>(
    requestName: N,
    taken: ElectronRequests[N]["takes"],
  ): Promise<ElectronRequests[N]["gives"]>;
  onResponse(id: number, response: ElectronResponse): void;
}

export function createMainProcessClient(send: (message: MessageToElectron) => void): MainProcessClient {
  let lastRequestId = 0;
  const waiting = new Map<number, (response: ElectronResponse) => void>();
  return {
    ask: async <N extends keyof ElectronRequests>(requestName: N, taken: ElectronRequests[N]["takes"]) => {
      lastRequestId += 1;
      const id = lastRequestId;
      const response = await new Promise<ElectronResponse>((resolve) => {
        waiting.set(id, resolve);
        send({ kind: "ask-shell", id, ask: requestName, taken });
      });
      if (!response.ok) throw new Error(response.problem);
      return response.value as ElectronRequests[N]["gives"];
    },
    onResponse: (id, response) => {
      waiting.get(id)?.(response);
      waiting.delete(id);
    },
  };
}
