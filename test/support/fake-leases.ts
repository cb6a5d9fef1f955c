import { createMessage } from "../../contract/i18n/message";
import type { Lease, LeaseManager } from "../../main/recovery/runner/ports";

export const fakeLease: Lease = {
  id: "lease",
  reach: createMessage("recovery/lease-whole", { hosts: "n1", without: "" }),
  confirm: () => Promise.resolve(null),
  forget: () => undefined,
  release: () => Promise.resolve(),
};

/** Leases that no other Evenkeel instance ever competes for. */
export const fakeLeases: LeaseManager = {
  rival: () => Promise.resolve(null),
  resume: () => Promise.resolve(null),
  take: () => Promise.resolve(fakeLease),
};
