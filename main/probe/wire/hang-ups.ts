import type { NodeAccess } from "../../ssh/access";
import type { ServiceCall } from "../probe";
import { addressOf, targetName } from "./service-login";

/** Services look for idle connections about once a second. */
const playMs = 2_000;

/**
 * Tells when a service ends a connection that is kept between readings. A server that dies does that at once, so its death is heard of
 * without asking anything. It proves nothing, and is only a reason to read. One that ends it as long after the call as the last time has an
 * idle timeout, or keeps no connection: that is not told again.
 */
export function hearHangUps(
  hungUp: (node: string) => void,
  monotonicMs: () => number,
): (access: NodeAccess, call: ServiceCall) => NodeAccess {
  const services = new Map<string, { calledAt: number; lastIdleMs: number }>();
  return (access, call) => {
    const key = `${access.node} ${targetName(addressOf(call).target)}`;
    const service = services.get(key) ?? { calledAt: 0, lastIdleMs: -Infinity };
    services.set(key, service);
    service.calledAt = monotonicMs();
    const ended = (): void => {
      const idleMs = monotonicMs() - service.calledAt;
      const isUsual = Math.abs(idleMs - service.lastIdleMs) <= playMs;
      service.lastIdleMs = idleMs;
      if (!isUsual) hungUp(access.node);
    };
    return { ...access, dial: async (target, limits) => (await access.dial(target, limits)).once("end", ended) };
  };
}
