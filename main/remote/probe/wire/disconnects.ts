import type { HostSshClient } from "../../ssh/access";
import type { ServiceCall } from "../probe";
import { getServiceAddress, formatDialTarget } from "./service-login";

/**
 * Two idle periods that differ by at most this much count as equal. If a service closes two connections after equal
 * idle periods, the cause is taken to be its idle timeout. Services check for idle connections only about once a
 * second, hence the tolerance.
 */
const idleToleranceMs = 2_000;

/**
 * Calls `onDisconnect` when a service closes a persistent connection, so that a crash can trigger an immediate poll.
 * The call is skipped if the service closes two connections in a row after about the same idle period. That pattern
 * indicates an idle timeout and not a crash.
 */
export function watchDisconnects(
  onDisconnect: (node: string) => void,
  monotonicMs: () => number,
): (access: HostSshClient, call: ServiceCall) => HostSshClient {
  const services = new Map<string, { calledAt: number; lastIdleMs: number }>();
  return (access, call) => {
    const key = `${access.node} ${formatDialTarget(getServiceAddress(call).target)}`;
    const service = services.get(key) ?? { calledAt: 0, lastIdleMs: -Infinity };
    services.set(key, service);
    service.calledAt = monotonicMs();
    const handleEnd = (): void => {
      const idleMs = monotonicMs() - service.calledAt;
      // True if PostgreSQL, MySQL or Redis closed the session right after a call. Such a disconnect is too soon to be an idle
      // timeout, so it is always reported.
      const isSessionCut = ["postgres", "mysql", "redis"].includes(call.kind) && idleMs <= idleToleranceMs;
      const isIdleTimeout = !isSessionCut && Math.abs(idleMs - service.lastIdleMs) <= idleToleranceMs;
      service.lastIdleMs = idleMs;
      if (!isIdleTimeout) onDisconnect(access.node);
    };
    return { ...access, dial: async (target, limits) => (await access.dial(target, limits)).once("end", handleEnd) };
  };
}
