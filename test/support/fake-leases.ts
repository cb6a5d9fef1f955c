import { sentence } from "../../contract/i18n/message";
import type { Lease, Leases } from "../../main/recovery/ports";

export const fakeLease: Lease = {
  id: "lease",
  reach: sentence("recovery/lease-whole", { hosts: "n1", without: "" }),
  confirm: () => Promise.resolve(null),
  forget: () => undefined,
  release: () => Promise.resolve(),
};

/** Hosts that no other desktop ever comes to. */
export const fakeLeases: Leases = {
  rival: () => Promise.resolve(null),
  resume: () => Promise.resolve(null),
  take: () => Promise.resolve(fakeLease),
};
