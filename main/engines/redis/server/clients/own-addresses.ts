import type { RedisInfo } from "../../../../remote/probe/parse/redis-info";
import { parseRedisMap } from "../../../../remote/probe/parse/redis-lists";
import type { Probe, Probes, Reading } from "../../../../remote/probe/probe";
import type { OwnAddress } from "../../../shared/advertised-addresses/with-address-check";
import { createRedisCommandProbe } from "../model/server";
import type { RedisServerConfig } from "../settings";

interface AnnounceReadings {
  readonly info: Reading<RedisInfo>;
  readonly announcedAddress?: Reading<unknown>;
}

/** Checks the address that a data server gives its master, from which sentinels and clients learn it. */
export function createReplicaAddressCheck<const E extends "redis-replication" | "redis-sentinel">(
  engine: E,
): {
  readonly engine: E;
  createProbes(memberConfig: RedisServerConfig): Probes;
  listOwnAddresses(readings: AnnounceReadings): readonly OwnAddress[];
} {
  return {
    engine,
    createProbes: (memberConfig) =>
      "kind" in memberConfig.settings && memberConfig.settings.kind === "sentinel"
        ? {}
        : { announcedAddress: createAnnouncedAddressProbe(memberConfig) },
    listOwnAddresses: ({ info, announcedAddress }) =>
      // The cast is safe because `createProbes` defines this probe.
      info.kind === "value" && announcedAddress?.kind === "value" ? [announcedAddress.value as OwnAddress] : [],
  };
}

function createAnnouncedAddressProbe(memberConfig: RedisServerConfig): Probe<OwnAddress> {
  const parse = (text: string): OwnAddress => {
    const values = parseRedisMap("CONFIG GET", text);
    return {
      host: values.get("replica-announce-ip") ?? "",
      port: Number(values.get("replica-announce-port")) || memberConfig.settings.port,
      setting: "replica-announce-ip / replica-announce-port",
    };
  };
  const probe = createRedisCommandProbe(memberConfig, ["CONFIG", "GET", "replica-announce-*"], parse, 60_000);
  return { ...probe, asked: "in-cycles" };
}
