import type { ShellAnswer, ShellAsks, ToShell } from "./link";

/** Sends requests to the Electron main process for operations that only that process can perform. */
export interface ShellDesk {
  /** Sends a request. Rejects with the error text that the Electron main process returns. */
  ask<N extends keyof ShellAsks>(ask: N, taken: ShellAsks[N]["takes"]): Promise<ShellAsks[N]["gives"]>;
  heard(id: number, answer: ShellAnswer): void;
}

export function createShellDesk(tell: (message: ToShell) => void): ShellDesk {
  let asked = 0;
  const waiting = new Map<number, (answer: ShellAnswer) => void>();
  return {
    ask: async <N extends keyof ShellAsks>(ask: N, taken: ShellAsks[N]["takes"]) => {
      asked += 1;
      const id = asked;
      const answer = await new Promise<ShellAnswer>((resolve) => {
        waiting.set(id, resolve);
        tell({ kind: "ask-shell", id, ask, taken });
      });
      if (!answer.ok) throw new Error(answer.problem);
      return answer.value as ShellAsks[N]["gives"];
    },
    heard: (id, answer) => {
      waiting.get(id)?.(answer);
      waiting.delete(id);
    },
  };
}
