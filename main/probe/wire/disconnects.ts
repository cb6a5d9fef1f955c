import type { NodeAccess } from "../../ssh/access";
import type { ServiceCall } from "../probe";
import { getServiceAddress, formatDialTarget } from "./service-login";

/** The tolerance when comparing idle times, because services check for idle connections about once a second. */
const idleToleranceMs = 2_000;

/**
 * Calls `hungUp` when a service closes a persistent connection. A crashed server does so immediately, so the crash is
 * noticed without polling. A disconnect proves nothing and only triggers a poll. A disconnect after the same idle time
 * as the previous one is not reported, because the service has an idle timeout or does not keep connections open.
 */
export function watchDisconnects(
  onDisconnect: (node: string) => void,
  monotonicMs: () => number,
): (access: NodeAccess, call: ServiceCall) => NodeAccess {
  const services = new Map<string, { calledAt: number; lastIdleMs: number }>();
  return (access, call) => {
    const key = `${access.node} ${formatDialTarget(getServiceAddress(call).target)}`;
    const service = services.get(key) ?? { calledAt: 0, lastIdleMs: -Infinity };
    services.set(key, service);
    service.calledAt = monotonicMs();
    const handleEnd = (): void => {
      const idleMs = monotonicMs() - service.calledAt;
      // A database does not close a session just after a call, so that is never taken for its habit.
      const isSessionCut = (call.kind === "postgres" || call.kind === "redis") && idleMs <= idleToleranceMs;
      const isIdleTimeout = !isSessionCut && Math.abs(idleMs - service.lastIdleMs) <= idleToleranceMs;
      service.lastIdleMs = idleMs;
      if (!isIdleTimeout) onDisconnect(access.node);
    };
    return { ...access, dial: async (target, limits) => (await access.dial(target, limits)).once("end", handleEnd) };
  };
}
