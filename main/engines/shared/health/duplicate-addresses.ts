import type { EvidenceId } from "../../../../contract/model/metric";
import type { DetectedProblem } from "../../api/rules";

export interface AdvertisedAddress {
  readonly member: string;
  readonly address: string;
  readonly evidence: EvidenceId;
}

/**
 * Detects the addresses that several members advertise, as they do after a configuration file was copied. Callers leave
 * out loopback addresses, which lead to a different server on each host.
 */
export function detectDuplicateAddresses(
  advertised: readonly AdvertisedAddress[],
  formatNames = (names: readonly string[]): string => names.join(", "),
): readonly DetectedProblem[] {
  const byAddress = new Map<string, readonly AdvertisedAddress[]>();
  for (const one of advertised) byAddress.set(one.address, [...(byAddress.get(one.address) ?? []), one]);
  return [...byAddress]
    .filter(([, sharing]) => sharing.length > 1)
    .map(([address, sharing]) => ({
      subject: { kind: "object", object: address, member: "" },
      facts: { address, members: formatNames(sharing.map(({ member }) => member)) },
      evidence: [...new Set(sharing.map(({ evidence }) => evidence))],
    }));
}
