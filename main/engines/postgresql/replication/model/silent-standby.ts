import { judgeStandbySilence, type StandbySilence } from "../../server/model/stalls";
import { findSolePrimary, getReceivedWalPosition, type listStandbys, type PostgresClusterSnapshot } from "../snapshot";

/** Describes a standby that shows as streaming, but is cut off. */
export function findStandbySilence(
  snapshot: PostgresClusterSnapshot,
  server: ReturnType<typeof listStandbys>[number],
): StandbySilence | null {
  const { receiver, receiverIdleMs } = server.memberState.state;
  if (receiver?.status !== "streaming") return null;
  return judgeStandbySilence({
    sentBytes: findSolePrimary(snapshot)?.previousState?.flushBytes ?? null,
    receivedBytes: getReceivedWalPosition(server),
    silentMs: receiverIdleMs,
  });
}
