import { createMessage } from "../../../../../contract/i18n/message";
import type { PlanLookup, PlannedSteps } from "../../../api/recovery";
import type { PostgresServerSnapshot, PostgresClusterSnapshot } from "../snapshot";
import { getSlotName } from "./steps";
import { stateEffect } from "../../../api/plan-parts";
import { getConfiguredSlot } from "../model/server-lookup";
import { ParseError, type Probe } from "../../../../remote/probe/probe";
import { loadScript } from "../../../../remote/ssh/script";
import { buildCommandAsPostgresUser } from "../reading/tools";

const logicalSlotsScript = loadScript(new URL("./logical-slots.sh", import.meta.url));

/**
 * Warns about physical slots on the primary that no monitored server uses. Such a slot may belong to an unmonitored standby,
 * which could have been promoted or have more WAL.
 */
export function assessUnmonitoredSlotRisk(
  { servers }: PostgresClusterSnapshot,
  primary: PostgresServerSnapshot,
  lookUp?: PlanLookup,
): Pick<PlannedSteps, "warnings" | "effects"> {
  const known = new Set(servers.flatMap((server) => [getConfiguredSlot(server), getSlotName(server)]));
  const slots = listPhysicalSlots(primary, (name) => !known.has(name), lookUp);
  if (slots.length === 0) return { warnings: [] };
  const params = { primary: primary.member, slots: slots.join(", ") };
  return stateEffect("possible-loss", createMessage("postgresql/warning.slots-of-others", params));
}

/** Lists the names of a server's physical slots, from its data directory if it is stopped and from SQL if it is running. */
function listPhysicalSlots(
  server: PostgresServerSnapshot,
  isOfInterest: (name: string) => boolean,
  lookUp?: PlanLookup,
): readonly string[] {
  const { liveness, slots } = server;
  if (liveness.kind !== "value" || liveness.value.kind !== "not-running") {
    const physical = slots.kind === "value" ? slots.value.filter(({ kind }) => kind !== "logical") : [];
    return physical.map(({ name }) => name).filter(isOfInterest);
  }
  const stored = liveness.value.storedSlots.filter(isOfInterest);
  const logical = stored.length === 0 ? null : lookUp?.(server.node, createLogicalSlotsProbe(server));
  // A slot whose kind could not be read may be physical.
  return logical?.kind === "value" ? stored.filter((name) => !logical.value.includes(name)) : stored;
}

function createLogicalSlotsProbe({ memberConfig }: PostgresServerSnapshot): Probe<readonly string[]> {
  const argv = ["/bin/sh", "-c", logicalSlotsScript, "sh", memberConfig.settings.dataDirectory] as const;
  return {
    ask: { kind: "run", command: buildCommandAsPostgresUser(memberConfig, argv, "stopped") },
    parse: parseLogicalSlots,
  };
}

/** Parses lines such as `logical analytics`, followed by `end`. */
function parseLogicalSlots(text: string): readonly string[] {
  if (!/^end$/m.test(text)) throw new ParseError("the kinds of the replication slots", text);
  return [...text.matchAll(/^logical (\w+)$/gm)].map(([, name = ""]) => name);
}
