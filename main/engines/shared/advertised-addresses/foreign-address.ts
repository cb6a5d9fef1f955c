import type { Reading } from "../../../remote/probe/probe";
import { findContainer } from "../control/container";
import { isLocalOnlyAddress } from "../network/loopback";
import { parseServiceControl } from "../control/service-control";

/**
 * Returns true if `address` is an IPv4 address that a member's host is known not to have. The addresses of a container
 * are not among its host's, so the result is false for a member in a container.
 */
export function isForeignAddress(
  address: string,
  hostAddresses: Reading<readonly string[]> | undefined,
  control: string,
): boolean {
  if (hostAddresses?.kind !== "value" || findContainer(parseServiceControl(control)) !== null) return false;
  const own = hostAddresses.value.filter(isIpv4Address);
  return isIpv4Address(address) && !isLocalOnlyAddress(address) && own.length > 0 && !own.includes(address);
}

export function isIpv4Address(host: string): boolean {
  return /^\d+(?:\.\d+){3}$/.test(host);
}
