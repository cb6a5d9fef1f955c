// Changes a parameter in Patroni's dynamic configuration, from which every member writes its postgresql.conf.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { JsonFieldReader } from "../../../../remote/probe/parse/json";
import type { PlanLookup, RecoveryStepCommand } from "../../../api/recovery";
import {
  requireLookup,
  type SavedEntries,
  type SettingEditor,
  type SettingKey,
  type SettingState,
} from "../../../shared/settings/api";
import { commonEditorRules } from "../../server/verify/settings/rules";
import { readParameter } from "../../server/verify/settings/parameter";
import { parseResponseBody } from "../reading/parsers";
import { listRestApiBlockers } from "../recovery/conditions";
import { buildPostgresLogin, buildRestRequest } from "../settings";
import type { PatroniMember, PatroniSnapshot } from "../snapshot";

/** Patroni ignores a lower value, with no more than a line in its log. */
const minimums: Readonly<Partial<Record<string, number>>> = {
  max_connections: 25,
  max_wal_senders: 3,
  max_replication_slots: 4,
  max_locks_per_transaction: 32,
  max_worker_processes: 2,
};

export const patroniEditor: SettingEditor<PatroniSnapshot> = {
  ...commonEditorRules,
  // Patroni forces `wal_log_hints` on, and takes the recovery parameters from another section.
  procedural: new RegExp(`${commonEditorRules.procedural.source}|^(wal_log_hints|recovery_min_apply_delay)$`),
  repairs: { ...commonEditorRules.repairs, PendingRestart: ["*"] },
  isClusterWide: true,
  // A member reads the configuration once in each loop, which takes 10 seconds by default.
  applyWithinMs: 45_000,
  restartAction: "patroni/restart-server",
  listServers: ({ members }) =>
    members.map((one) => ({
      member: one.member,
      node: one.node,
      isLeader: one.memberState.kind === "leader",
      read: (key, lookUp) => readState(one, key, lookUp),
    })),
};

function readState(server: PatroniMember, key: SettingKey, lookUp: PlanLookup): SettingState {
  const { member, node, memberConfig } = server;
  const parameters = requireLookup(lookUp, node, {
    ask: buildRestRequest(memberConfig, "GET", "/config"),
    parse: (text) =>
      parseResponseBody("the configuration", text).objectOrNull("postgresql")?.objectOrNull("parameters"),
  });
  const { name, altered, state, show } = readParameter(
    { member, node, login: buildPostgresLogin(memberConfig) },
    key,
    lookUp,
  );
  const patch = (entries: SavedEntries): RecoveryStepCommand => {
    const changed = [...entries].map(([setting, value]) => [findKey(parameters, setting), value] as const);
    return buildRestRequest(memberConfig, "PATCH", "/config", {
      postgresql: { parameters: Object.fromEntries(changed) },
    });
  };
  const saved = parameters?.untyped(findKey(parameters, name));
  const override = altered === null ? null : createMessage("setting/refused.altered", { member, setting: name });
  return {
    ...state,
    next: state.needsRestart && altered === null && hasNothingPending(server) ? state.running : state.next,
    saved: ["string", "number", "boolean"].includes(typeof saved) ? String(saved) : null,
    source: createMessage("setting/source.patroni-file"),
    refusal: state.refusal ?? override ?? listRestApiBlockers(server)[0] ?? null,
    check: (value) => checkMinimum(name, value) ?? state.check(value),
    writes: [
      {
        sets: state.needsRestart ? "saved" : "both",
        build: ({ saved: value = null }) => patch(new Map([[name, value]])),
      },
    ],
    restart: { show, buildFallback: patch },
  };
}

/**
 * Patroni 3.0 leaves a value in postgresql.conf if it is changed back before the restart. It writes the file again at each
 * start, so its own report decides.
 */
export function hasNothingPending({ status }: PatroniMember): boolean {
  return status.kind === "value" && !status.value.needsRestart;
}

/** A second spelling would be a second entry. */
function findKey(parameters: JsonFieldReader | null | undefined, name: string): string {
  return parameters?.names().find((one) => one.toLowerCase() === name.toLowerCase()) ?? name;
}

function checkMinimum(setting: string, value: string): Message | null {
  const min = minimums[setting];
  const isIgnored = Number(value) < (min ?? -Infinity) || (setting === "wal_level" && /minimal/i.test(value));
  return isIgnored
    ? createMessage("setting/value.below-patroni", { setting, value, min: String(min ?? "replica") })
    : null;
}
