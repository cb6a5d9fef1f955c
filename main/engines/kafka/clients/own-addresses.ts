import { getValueReadSinceStart } from "../../shared/advertised-addresses/since-start";
import type { AddressCheckAdapter } from "../../shared/advertised-addresses/with-address-check";
import type { KafkaProbes } from "../reading/probes";
import type { kafkaSettings } from "../settings";

/** A starting broker opens its listeners one after another, and a failed test would be reported for minutes. */
const startupMs = 60_000;

export const kafkaAddressCheck: AddressCheckAdapter<typeof kafkaSettings, KafkaProbes> = {
  engine: "kafka",
  listOwnAddresses: ({ layout, misadvertised, liveness }, { settings }) => {
    if (layout.kind !== "value") return [];
    const own = layout.value.brokers.find(({ id }) => id === settings.nodeId);
    if (own === undefined) return [];
    const ageMs = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.ageMs : null;
    const isStarting = ageMs !== null && ageMs < startupMs;
    // The metadata names only the listener that Evenkeel uses, but needs no permission to read the configuration.
    const configured = isStarting ? [] : (getValueReadSinceStart(misadvertised, liveness)?.advertised ?? []);
    const test = {
      setting: "listeners",
      // Brokers with several listeners may use another one among themselves.
      isForMembers: configured.length === 1,
      leadsData: layout.value.partitions.some(({ leader }) => leader === own.id),
    };
    return [own, ...configured].map(({ host, port }, at) => ({
      host,
      port: port ?? 0,
      setting: "advertised.listeners",
      ...(at === 0 && { test }),
    }));
  },
};
