import type { Detection, HealthRule } from "../../engine";
import { primariesOf, receivedBytes, solePrimary, standbysOf, upstreamOf, type ServersSnapshot } from "../snapshot";
import { memberSubject } from "./subjects";

const silenceLimitMs = 10_000;

/** Faults during which every server answers and every connection still shows as streaming. */
export const stallRules: readonly HealthRule<ServersSnapshot>[] = [
  {
    code: "postgresql/WritesStalled",
    level: "critical",
    find: (snapshot) =>
      primariesOf(snapshot).flatMap((server): readonly Detection[] => {
        const [now, before] = [server.standing.state, server.previousState];
        const waiting = Math.min(now.activity?.diskWaitCount ?? 0, before?.activity?.diskWaitCount ?? 0);
        // A slow disk also makes sessions wait, but its WAL advances.
        if (waiting === 0 || now.flushBytes !== before?.flushBytes) return [];
        const facts = { member: server.member, waiting };
        return [{ subject: memberSubject(server), facts, evidence: [server.state.evidence.id] }];
      }),
  },
  {
    code: "postgresql/StandbySilent",
    level: "degraded",
    find: (snapshot) => {
      const primary = solePrimary(snapshot);
      // The position of the poll before: the standby may have been read just before the primary wrote.
      const sentBytes = primary?.previousState?.flushBytes ?? null;
      if (primary === null || sentBytes === null) return [];
      return standbysOf(snapshot).flatMap((server): readonly Detection[] => {
        const { state } = server.standing;
        const silentMs = state.receiverSilentMs ?? 0;
        const bytes = sentBytes - (receivedBytes(server) ?? sentBytes);
        if (state.receiver?.status !== "streaming" || silentMs < silenceLimitMs || bytes <= 0) return [];
        const upstream = (upstreamOf(state, snapshot.servers) ?? primary).member;
        const facts = { member: server.member, upstream, silentMs, bytes };
        return [
          { subject: memberSubject(server), facts, evidence: [server.state.evidence.id, primary.state.evidence.id] },
        ];
      });
    },
  },
];
