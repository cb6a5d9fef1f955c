import { getNamedMember, readFacts } from "../../../../contract/i18n/facts";
import type { MessageCode } from "../../../../contract/i18n/message";
import type { Check, CheckResult, EngineDiagnostics, Inquiry } from "../../api/investigation";
import { parseAddress, splitCommaList } from "../../shared/hadoop/configuration";
import { listLogDirectory, listZooKeeperLinks } from "../../shared/hadoop/investigations";
import { createCause } from "../../shared/investigate/causes";
import { checkExit } from "../../shared/investigate/check-exit";
import { checkLinks, type Link } from "../../shared/investigate/check-link";
import { checkLogs, type LogSign } from "../../shared/investigate/check-logs";
import { listExitChecks } from "../../shared/process/exit-checks";
import type { CompactionFacts } from "./facts";
import { knownErrors } from "./logs";
import { parseOldestTransaction } from "../reading/parsers";
import { buildThriftCall, findDatabase, type DaemonKind, type hiveSettings } from "../settings";
import { isFailed, findDaemon, isAddressOf, isServing, listOfKind, type Daemon, type HiveSnapshot } from "../snapshot";

type HiveInquiry = Inquiry<HiveSnapshot>;

const state = (...cause: Parameters<typeof createCause>): Promise<CheckResult> =>
  Promise.resolve({ causes: [createCause(...cause)] });

function findSubject({ snapshot, finding }: HiveInquiry): Daemon | null {
  return findDaemon(snapshot, getNamedMember(finding.facts) ?? "");
}

/** The settings use the short name of a principal such as `hive/hv2@EXAMPLE.COM`. */
const impersonationSigns = [
  /User: (?<account>[\w.-]{1,64})(?:[/@]\S{1,300})? is not allowed to impersonate/,
  /Unauthorized connection for super-user: (?<account>[\w.-]{1,64})/,
].map((pattern): LogSign => ({ code: "hive/cause.impersonation", pattern }));

/** A restart cures none of the known errors, and the daemon recovers from most of them without one. */
const signs = [...impersonationSigns, ...knownErrors].map((sign): LogSign => ({
  ...sign,
  describe: () => ({ recoveries: [] }),
}));
const heapSign: LogSign = { code: "hive/log.no-memory", pattern: /java\.lang\.OutOfMemoryError/ };

/** These errors only say that a connection failed. A test of that connection tells why. */
const vagueErrors: readonly MessageCode[] = ["hive/log.database-unreachable", "hive/log.no-metastore"];

function checkResponse(inquiry: HiveInquiry): Promise<CheckResult> {
  const { member = "", failure } = findSubject(inquiry) ?? {};
  if (failure == null || failure.error === "") return Promise.resolve({});
  const quotes = [{ member, at: null, text: failure.error }];
  const known = signs.find(({ code, pattern }) => !vagueErrors.includes(code) && pattern.test(failure.error));
  return known === undefined
    ? Promise.resolve({ lastErrors: quotes })
    : state(known.code, { member, ...known.pattern.exec(failure.error)?.groups }, { quotes, recoveries: [] });
}

/** A server tries each of its metastores, so only the loss of all of them is a cause. */
function checkMetastoresServe(inquiry: HiveInquiry): Promise<CheckResult> {
  // Under the finding about the metastores, this would only repeat it.
  const own = inquiry.finding.explainedBy === null ? findSubject(inquiry) : null;
  const named = splitCommaList(own?.memberConfig.settings.metastores ?? "").map((address) =>
    inquiry.snapshot.daemons.find((one) => isAddressOf(one, address, own?.node ?? "")),
  );
  const failing = named.filter((one): one is Daemon => one !== undefined && !isServing(one));
  if (own === null || failing.length === 0 || failing.length < named.length) return Promise.resolve({});
  const members = failing.map(({ member }) => member).join(", ");
  return state("hive/cause.metastores-down", { member: own.member, members }, { recoveries: listStarts(failing) });
}

function listStarts(daemons: readonly Daemon[]) {
  return daemons
    .filter(({ memberState }) => memberState.kind === "stopped")
    .map(({ member }) => ({ action: "hive/restart-daemon", target: member }));
}

/** With several addresses, one that fails need not be the cause, so only a single one is tested. */
function listBackendLinks(inquiry: HiveInquiry): readonly Link[] {
  const own = findSubject(inquiry);
  if (own === null) return [];
  const database = findDatabase(own.memberConfig);
  const [address, other] = splitCommaList(database?.addresses ?? own.memberConfig.settings.metastores);
  if (address === undefined || other !== undefined) return [];
  return [
    {
      from: own.member,
      ...parseAddress(address, database?.port ?? 9083),
      ...(database?.protocol && { protocol: database.protocol }),
    },
  ];
}

export function listRegistryLinks(inquiry: HiveInquiry): readonly Link[] {
  const own = findSubject(inquiry);
  return own === null ? [] : listZooKeeperLinks(own.member, own.memberConfig.settings.zooKeepers);
}

const failedStartPattern = /Error starting HiveServer2 on attempt/;

/** HiveServer2 tries to start 30 times, and an earlier attempt may have failed for a reason that is gone. */
const checkLastAttempt: Check<HiveSnapshot> = (inquiry) => {
  const readLog: HiveInquiry["readLog"] = async (server, source) => {
    const log = await inquiry.readLog(server, source);
    const lastAt = log.lines.findLastIndex(({ text }) => failedStartPattern.test(text));
    return { ...log, lines: log.lines.slice(Math.max(0, lastAt)) };
  };
  const failure = /Error starting HiveServer2|Error opening session|Retrying HMSHandler/;
  return checkLogs<HiveSnapshot>({ signs: [heapSign, ...signs], failure })({ ...inquiry, readLog });
};

export const serviceChecks: readonly Check<HiveSnapshot>[] = [
  checkResponse,
  checkMetastoresServe,
  checkLinks(listBackendLinks),
  checkLastAttempt,
];

/** Investigates the first daemon of a kind that runs, since a fault that stops them all is the same on each. */
export function checkKind(kind: DaemonKind): readonly Check<HiveSnapshot>[] {
  const checkAllStopped = ({ snapshot }: HiveInquiry): Promise<CheckResult> =>
    listOfKind(snapshot, kind).every(({ memberState }) => memberState.kind === "stopped")
      ? state("hive/cause.all-stopped", { kind }, { repair: null })
      : Promise.resolve({});
  const onFirstRunning =
    (check: Check<HiveSnapshot>): Check<HiveSnapshot> =>
    (inquiry) => {
      const { member } =
        listOfKind(inquiry.snapshot, kind).find(
          ({ failure, memberState }) => failure !== null || memberState.kind === "starting",
        ) ?? {};
      if (member === undefined) return Promise.resolve({});
      return check({
        ...inquiry,
        finding: { ...inquiry.finding, subject: { kind: "member", member }, facts: { member } },
      });
    };
  return [checkAllStopped, ...serviceChecks.map(onFirstRunning)];
}

export function checkCompactionError({ snapshot: { compactions } }: HiveInquiry): Promise<CheckResult> {
  const failed = compactions?.last.findLast((one) => isFailed(one) && one.error !== "");
  if (compactions === null || failed === undefined) return Promise.resolve({});
  const quotes = [{ member: compactions.from.member, at: null, text: failed.error }];
  return state("hive/cause.compaction-error", { table: failed.table }, { quotes });
}

/** The number of worker threads is 0 by default. */
export function checkWorkers({ snapshot: { compactions } }: HiveInquiry): Promise<CheckResult> {
  const count = compactions?.last.filter((one) => one.state === "working").length ?? 0;
  return count === 0 ? state("hive/cause.no-worker", {}) : state("hive/cause.workers-busy", { count });
}

export async function checkOpenTransaction({
  snapshot: { compactions },
  finding,
  read,
  nowMs,
}: HiveInquiry): Promise<CheckResult> {
  const ask = compactions && buildThriftCall(compactions.from.memberConfig, "get_open_txns_info");
  if (compactions === null || ask === null) return {};
  const oldest = await read(compactions.from.node, { ask, parse: parseOldestTransaction, maxBytes: 16 << 20 });
  if (oldest.kind !== "value") return { unread: [oldest.reason] };
  // Only a transaction that is older than a compaction can still read the files that it has replaced.
  const isOlder =
    oldest.value !== null &&
    oldest.value.at < nowMs - (readFacts<CompactionFacts>(finding.facts).oldestMs ?? NaN) + 10 * 60_000;
  return oldest.value !== null && isOlder
    ? state("hive/cause.open-transaction", oldest.value)
    : state("hive/cause.no-cleaner", {});
}

const exitChecks = listExitChecks<HiveSnapshot>("hive", [checkExit()]);

export const notRegisteredChecks: readonly Check<HiveSnapshot>[] = [
  checkLinks(listRegistryLinks),
  checkLogs({ failure: /de-registered from ZooKeeper|Unable to create a znode/ }),
];

export const hiveDiagnostics: EngineDiagnostics<typeof hiveSettings, HiveSnapshot> = {
  exitChecks,
  listFiles: ({ settings }) => ({
    directories: listLogDirectory(settings),
    configuration:
      settings.configFile === "" ? [] : [settings.configFile, settings.configFile.replace(/[^/]*$/, "hive-env.sh")],
  }),
};
