// Configuration is not replicated, so a standby with all the data may still be unable to do its primary's job.
import { type Message, createMessage } from "../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import type { Reading, Readings } from "../../../../remote/probe/probe";
import type { Shortfall } from "../../../api/safety";
import { toShortfalls } from "../../../shared/safety/takeover";
import { listRefusedClients, mayAdmitReplication } from "./hba-comparison";
import { type HbaRule, formatHbaRule, toAddressBits } from "../reading/hba-rules";
import {
  type ServerParameters,
  isSetUpToArchive,
  listWeakerSettings,
  listensOnlyLocally,
  standbyLimitSettings,
} from "../reading/parameters";
import type { SharedPostgresProbes } from "../reading/probes";
import type { PostgresqlEngineId } from "../messages";

/** Each part is null if it has never been read. */
export interface ServerSetup {
  readonly member: string;
  readonly addresses: readonly string[];
  readonly parameters: ServerParameters | null;
  readonly hbaRules: readonly HbaRule[] | null;
}

type SetupReadings = Readings<Pick<SharedPostgresProbes, "parameters" | "hbaRules">>;

/** Uses earlier readings for a server that does not respond, so that a failover can still compare with it. */
export function buildServerSetup(
  member: string,
  addresses: readonly string[],
  now: SetupReadings,
  before?: SetupReadings,
): ServerSetup {
  const findValue = <T>(...readings: readonly (Reading<T> | undefined)[]): T | null =>
    readings.find((reading) => reading?.kind === "value")?.value ?? null;
  return {
    member,
    addresses,
    parameters: findValue(now.parameters, before?.parameters),
    hbaRules: findValue(now.hbaRules, before?.hbaRules),
  };
}

/** Lists what the candidate would not do in the leader's place. `followers` would replicate from it. */
export function compareSuccessor(
  engine: PostgresqlEngineId,
  leader: ServerSetup | undefined,
  candidate: ServerSetup,
  followers: readonly ServerSetup[],
): readonly Shortfall[] {
  const { member } = candidate;
  const setting = "default_transaction_read_only";
  const isReadOnly = candidate.parameters?.[setting] === "on" && leader?.parameters?.[setting] !== "on";
  return [
    ...toShortfalls(
      "refuses-writes",
      isReadOnly ? createMessage(`${engine}/successor.read-only`, { member, setting }) : null,
    ),
    ...(leader === undefined
      ? []
      : [...compareParameters(engine, leader, candidate), ...compareAccess(engine, leader, candidate, followers)]),
  ];
}

function compareParameters(
  engine: PostgresqlEngineId,
  { member: primary, parameters: leaders }: ServerSetup,
  { member, parameters: own }: ServerSetup,
): readonly Shortfall[] {
  if (leaders === null || own === null) return [];
  const describe = (name: "setting" | "no-archive" | "listens-locally", setting: string): Message =>
    createMessage(`${engine}/successor.${name}`, {
      member,
      primary,
      setting,
      value: own[setting] ?? "",
      primaryValue: leaders[setting] ?? "",
    });
  const isCutOff = listensOnlyLocally(own) && !listensOnlyLocally(leaders);
  return [
    ...toShortfalls("refuses-writes", isCutOff ? describe("listens-locally", "listen_addresses") : null),
    ...toShortfalls(
      "differs",
      isSetUpToArchive(leaders) && !isSetUpToArchive(own) ? describe("no-archive", "archive_mode") : null,
      ...listWeakerSettings(own, leaders).map((setting) => describe("setting", setting)),
    ),
  ];
}

const maxQuotedRules = 3;

function compareAccess(
  engine: PostgresqlEngineId,
  leader: ServerSetup,
  candidate: ServerSetup,
  followers: readonly ServerSetup[],
): readonly Shortfall[] {
  const [leaders, own] = [leader.hbaRules, candidate.hbaRules];
  if (leaders === null || own === null) return [];
  const names = { member: candidate.member, primary: leader.member };
  const refused = [
    ...new Set(listRefusedClients({ ...leader, rules: leaders }, { ...candidate, rules: own }).map(formatHbaRule)),
  ];
  const rules = [...refused.slice(0, maxQuotedRules), ...(refused.length > maxQuotedRules ? ["…"] : [])].join("; ");
  // If the leader's rules do not match a working standby, its connection comes from an address that is not known here.
  const lockedOut = followers
    .filter(
      (one) => one.member !== candidate.member && one.addresses.some((address) => toAddressBits(address) !== null),
    )
    .filter((one) => !mayAdmitReplication(own, one.addresses))
    .filter((one) => mayAdmitReplication(leaders, (one.member === leader.member ? candidate : one).addresses));
  const members = lockedOut.map(({ member }) => member).join(", ");
  return [
    ...toShortfalls(
      "refuses-clients",
      rules === ""
        ? null
        : createMessage(`${engine}/successor.refuses-clients`, { ...names, setting: "pg_hba.conf", rules }),
    ),
    ...toShortfalls(
      "refuses-replicas",
      members === ""
        ? null
        : createMessage(`${engine}/successor.refuses-standbys`, {
            ...names,
            setting: "pg_hba.conf (replication)",
            members,
          }),
    ),
  ];
}

/**
 * Lists what a plan must add to the comparison: the parts that could not be read, and settings with which others could not follow.
 * A higher limit is no finding, because limits are raised on the standbys first.
 */
export function listComparisonWarnings(
  engine: PostgresqlEngineId,
  leader: ServerSetup | undefined,
  { member, parameters, hbaRules }: ServerSetup,
  followers: readonly ServerSetup[],
): readonly Warning[] {
  const files = [
    ...(parameters === null || leader?.parameters == null ? ["postgresql.conf"] : []),
    ...(hbaRules === null || leader?.hbaRules == null ? ["pg_hba.conf"] : []),
  ].join(", ");
  const higher = standbyLimitSettings.flatMap((setting) => {
    const value = Number(parameters?.[setting]);
    const members = followers
      .filter((one) => Number(one.parameters?.[setting]) < value)
      .map((one) => one.member)
      .join(", ");
    return members === ""
      ? []
      : [
          createWarning(`${engine}/warning.limit-higher`, ["replication-stops now"], {
            member,
            setting,
            value,
            members,
          }),
        ];
  });
  const unfit = Object.entries({ hot_standby: "on", recovery_target_timeline: "latest" }).flatMap(([setting, value]) =>
    followers
      .filter((one) => one.member !== member && (one.parameters?.[setting] ?? value) !== value)
      .map((one) =>
        createWarning(`${engine}/warning.cannot-follow`, ["replication-stops now"], {
          member: one.member,
          primary: member,
          setting,
          value,
        }),
      ),
  );
  return [
    ...higher,
    ...unfit,
    ...(files === ""
      ? []
      : [createWarning(`${engine}/warning.not-compared`, ["some-clients-refused unchecked"], { member, files })]),
  ];
}
