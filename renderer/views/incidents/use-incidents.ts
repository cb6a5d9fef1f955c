import { useEffect, useEffectEvent, useState } from "react";
import type { Message } from "../../../contract/i18n/message";
import type { RequestReply } from "../../../contract/ipc/channels";
import type { IncidentDetails } from "../../../contract/model/history/incident";
import { request } from "../../api";
import { useStore } from "../../state/store";

const refreshIntervalMs = 10_000;

type Reply = RequestReply<"incidents:list"> | RequestReply<"incident:read"> | RequestReply<"handover:list">;
/** `failure` is set on the last good reply if a later refresh has failed. */
type Refreshed<T> = T & { readonly failure?: Message };

/** Calls `read` now, periodically, and whenever `key` changes. Returns null until the first reply. */
export function useRefreshedReply<T extends Reply>(
  key: string,
  intervalMs: number,
  read: () => Promise<T | null>,
): Refreshed<T> | null {
  const [reply, setReply] = useState<Refreshed<T> | null>(null);
  const readNow = useEffectEvent(read);
  useEffect(() => {
    let isCancelled = false;
    let lastGood: T | null = null;
    const show = (next: T | null): void => {
      if (next?.ok === true) lastGood = next;
      setReply(next?.ok === false && lastGood !== null ? { ...lastGood, failure: next.sentence } : next);
    };
    const refresh = (): void => void readNow().then((next) => isCancelled || show(next));
    refresh();
    const timer = setInterval(refresh, intervalMs);
    return () => {
      isCancelled = true;
      clearInterval(timer);
    };
  }, [key, intervalMs]);
  return reply;
}

/** Lists the incidents of one cluster, or of all. It is read again when a cluster's level changes. */
export function useIncidentList(
  clusterId: string | null,
  spanMs: number,
): Refreshed<RequestReply<"incidents:list">> | null {
  const level = useStore(({ fleet }) => fleet?.get(clusterId ?? "")?.level);
  return useRefreshedReply(`${clusterId} ${spanMs} ${level}`, 3 * refreshIntervalMs, () =>
    request("incidents:list", { clusterId, fromMs: Date.now() - spanMs }),
  );
}

interface LoadedIncident {
  readonly details: IncidentDetails | null;
  readonly problems: readonly Message[];
  readonly isInspecting: boolean;
  readonly reload: () => void;
  readonly inspectAgain: () => void;
}

/** Shows what is stored of an incident at once, and reads from the hosts once, because that starts processes on them. */
export function useIncident(incidentId: string | null, readsLogs: boolean): LoadedIncident {
  const [revision, setRevision] = useState(0);
  const [attempt, setAttempt] = useState(0);
  const [inspected, setInspected] = useState<{
    readonly attempt: number;
    readonly problems: readonly Message[];
  } | null>(null);
  const reply = useRefreshedReply(`${incidentId} ${revision}`, refreshIntervalMs, () =>
    incidentId === null ? Promise.resolve(null) : request("incident:read", { incidentId }),
  );
  const details = reply?.ok ? reply.value : null;
  const state = details?.state;
  useEffect(() => {
    if (incidentId === null || state === undefined) return;
    void request("incident:read", { incidentId, inspects: readsLogs ? ["logs", "loss"] : ["loss"] }).then((next) => {
      setInspected({ attempt, problems: next.ok ? next.value.problems : [next.sentence] });
      setRevision((count) => count + 1);
    });
  }, [incidentId, readsLogs, attempt, state]);
  return {
    details,
    problems: reply?.ok === false ? [reply.sentence] : [reply?.failure ?? [], inspected?.problems ?? []].flat(),
    isInspecting: inspected?.attempt !== attempt,
    reload: () => setRevision((count) => count + 1),
    inspectAgain: () => setAttempt(attempt + 1),
  };
}
