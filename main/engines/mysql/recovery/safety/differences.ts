// Compares a replica with its primary, only in the direction that would hurt clients after a promotion.
import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import type { Shortfall } from "../../../api/safety";
import { toShortfalls } from "../../../shared/safety/takeover";
import { isLoopback } from "../../../shared/network/loopback";
import { type MysqlServer, type RunningServer, isRunning } from "../../snapshot";
import { type ServerVariables, listRelaxedDurability } from "../../reading/server-state";
import { copyUser } from "../conditions";
import { listBinlogFilters } from "./filters";

type Comparison = (own: string, primary: string) => boolean;

const isLower: Comparison = (own, primary) => Number(own) < Number(primary);
const isOther: Comparison = (own, primary) => own !== primary;

const isWorse: Readonly<Record<string, Comparison>> = {
  max_connections: isLower,
  max_allowed_packet: isLower,
  max_prepared_stmt_count: isLower,
  // 0 means no limit.
  max_user_connections: (own, primary) => own !== "0" && (primary === "0" || isLower(own, primary)),
  require_secure_transport: (own, primary) => own === "ON" && primary !== "ON",
  TLS: (own, primary) => own === "OFF" && primary === "ON",
  // A promotion turns on a scheduler that is only OFF.
  event_scheduler: (own, primary) => own === "DISABLED" && primary === "ON",
  lower_case_table_names: isOther,
  sql_mode: isOther,
  time_zone: isOther,
};

function getComparedValues(state: ServerVariables): Readonly<Partial<Record<string, string>>> {
  // MySQL 8.4 has no `have_ssl`, and MariaDB 11.4 needs no `ssl_cert`.
  const tls = state.compared.have_ssl ?? state.compared.ssl_cert;
  return {
    ...state.compared,
    max_connections: String(state.maxConnections),
    event_scheduler: state.eventScheduler,
    sync_binlog: String(state.syncBinlog),
    innodb_flush_log_at_trx_commit: String(state.flushLogAtCommit),
    ...(tls !== undefined && { TLS: ["", "NO", "DISABLED"].includes(tls) ? "OFF" : "ON" }),
  };
}

export function listDifferences(replica: RunningServer, primary: MysqlServer): readonly Shortfall[] {
  const {
    member,
    memberState: { state },
  } = replica;
  const reference = primary.lastState;
  if (reference === null) return [];
  const params = { member, primary: primary.member };
  const [own, wanted] = [getComparedValues(state), getComparedValues(reference)];
  const accepted = listRelaxedDurability(reference).map(({ setting }) => setting);
  const relaxed = listRelaxedDurability(state)
    .map(({ setting }) => setting)
    .filter((setting) => !accepted.includes(setting));
  const settings = Object.entries(own).flatMap(([setting, value = ""]) => {
    const primaryValue = wanted[setting];
    const differs =
      primaryValue !== undefined && (relaxed.includes(setting) || isWorse[setting]?.(value, primaryValue) === true);
    return differs
      ? [
          createMessage("mysql/differs.setting", {
            ...params,
            setting,
            value: value || "''",
            primaryValue: primaryValue || "''",
          }),
        ]
      : [];
  });
  const losesSemiSync = reference.semiSyncSource?.isEnabled === true && state.semiSyncSource === null;
  const filters = listBinlogFilters(replica)
    .filter((filter) => !listBinlogFilters(primary).includes(filter))
    .join(", ");
  const accounts = listMissingAccounts(replica, primary)?.slice(0, maxShownAccounts).join(", ") ?? "";
  const locked = listLockedOutAccounts(replica, primary).slice(0, maxShownAccounts).join(", ");
  const weaker = [
    ...settings,
    losesSemiSync && createMessage("mysql/differs.semi-sync", { ...params, setting: "rpl_semi_sync" }),
    filters !== "" && createMessage("mysql/differs.binlog-filters", { member, filters, setting: "binlog_do_db" }),
  ].filter((one) => one !== false);
  const refusals = [
    accounts !== "" && createMessage("mysql/differs.accounts", { ...params, accounts, setting: "mysql.user" }),
    locked !== "" &&
      createMessage("mysql/differs.locked-accounts", { ...params, accounts: locked, setting: "account_locked" }),
  ].filter((one) => one !== false);
  return [...toShortfalls("differs", ...weaker), ...toShortfalls("refuses-clients", ...refusals)];
}

const maxShownAccounts = 5;

/** Lists the accounts for remote clients that only the primary has. Returns null if either list is unknown. */
function listMissingAccounts(replica: RunningServer, primary: MysqlServer): readonly string[] | null {
  const [own, wanted] = [replica, primary].map(
    ({ catalog, previous }) => [catalog, previous?.catalog].find((one) => one?.kind === "value")?.value.accounts,
  );
  if (own == null || wanted == null) return null;
  const held = new Set(own);
  const ownHosts = [primary.lastState?.hostname, replica.memberConfig.settings.peerHost];
  return wanted.filter((account) => {
    const [, user, host = ""] = /^'(.*)'@'(.*?)'/s.exec(account) ?? [];
    return !held.has(account) && user !== copyUser && !isLoopback(host) && !ownHosts.includes(host);
  });
}

/** Lists the accounts that can log in to the primary, but are locked on the replica. */
function listLockedOutAccounts(replica: RunningServer, primary: MysqlServer): readonly string[] {
  const [own, accepted] = [replica, primary].map(
    ({ lockedAccounts, previous }) =>
      [lockedAccounts, previous?.lockedAccounts].find((one) => one?.kind === "value")?.value,
  );
  const existing = [primary.catalog, primary.previous?.catalog].find((one) => one?.kind === "value")?.value.accounts;
  if (own === undefined || accepted === undefined || existing == null) return [];
  return own.filter((account) => existing.includes(account) && !accepted.includes(account));
}

/** Says what could not be compared. */
export function warnOfUncompared(replica: RunningServer, primary: MysqlServer | null): readonly Warning[] {
  const { member } = replica;
  if (primary?.lastState == null)
    return [createWarning("mysql/warning.settings-not-compared", ["some-clients-refused unchecked"], { member })];
  return isRunning(primary) && listMissingAccounts(replica, primary) === null
    ? [createWarning("mysql/warning.accounts-not-compared", ["some-clients-refused unchecked"], { member })]
    : [];
}

/** Returns the setting with which a server takes no connections from other hosts, or null. */
export function findLocalOnlySetting({ compared }: ServerVariables): string | null {
  const { skip_networking: skipsNetworking, bind_address: addresses = "" } = compared;
  if (skipsNetworking === "ON") return "skip_networking = ON";
  return addresses !== "" && addresses.split(",").every(isLoopback) ? `bind_address = ${addresses}` : null;
}
