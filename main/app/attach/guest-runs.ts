// The runs that a one-shot command starts for other commands. It must not exit in the middle of one.
import type { Socket } from "node:net";
import type { RunRecord } from "../../../contract/model/recovery";
import type { ControlAnswer } from "../../base/ipc/control-protocol";
import type { BackendApi } from "../../base/ipc/port";

export interface GuestRuns {
  /** Takes note of an approval that a client has sent. */
  follow(socket: Socket, approval: Promise<ControlAnswer>): void;
  /** Resolves when each approved run has ended, and its client has printed the result and left. */
  finish(): Promise<void>;
  isFinishing(): boolean;
}

export function createGuestRuns(core: Pick<BackendApi, "onEvent">): GuestRuns {
  const visits: Promise<void>[] = [];
  let isFinishing = false;

  async function waitForVisit(socket: Socket, approval: Promise<ControlAnswer>): Promise<void> {
    const left = new Promise<void>((resolve) => socket.once("close", resolve));
    const endedIds = new Set<string>();
    let wake = (): void => undefined;
    const stopListening = core.onEvent((event, payload) => {
      const run = event === "run:changed" ? (payload as RunRecord) : null;
      if (run === null || run.endedAt === null) return;
      endedIds.add(run.runId);
      wake();
    });
    try {
      const { reply } = await approval;
      if (!reply.ok) return;
      while (!endedIds.has((reply.value as RunRecord).runId)) await new Promise<void>((resolve) => (wake = resolve));
      await left;
    } finally {
      stopListening();
    }
  }

  return {
    // The session reports a failed approval.
    follow: (socket, approval) => void visits.push(waitForVisit(socket, approval).catch(() => undefined)),
    finish: async () => {
      isFinishing = true;
      await Promise.all(visits);
    },
    isFinishing: () => isFinishing,
  };
}
