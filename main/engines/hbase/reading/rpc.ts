// Parses the responses of the RPC methods in main/remote/probe/wire/hbase/methods.ts.
import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { requireField } from "../../../remote/probe/parse/optional";
import { ValueUnavailableError } from "../../../remote/probe/probe";

export interface TableStatus {
  readonly table: string;
  /** A disabled table has none. */
  readonly total: number;
  readonly open: number;
}

export interface MovingRegion {
  readonly table: string;
  readonly region: string;
  readonly state: string;
}

export interface ClusterStatus {
  readonly version: string;
  readonly live: readonly string[];
  readonly dead: readonly string[];
  /** The servers that hold regions, but are neither live nor dead. Only recent versions list them. */
  readonly unknown: readonly string[];
  readonly isBalancerOn: boolean;
  readonly tables: readonly TableStatus[];
  readonly inTransition: readonly MovingRegion[];
}

const regionStates =
  "OFFLINE PENDING_OPEN OPENING OPEN PENDING_CLOSE CLOSING CLOSED SPLITTING SPLIT FAILED_OPEN FAILED_CLOSE MERGING MERGED SPLITTING_NEW MERGING_NEW ABNORMALLY_CLOSED".split(
    " ",
  );

function listObjects(what: string, text: string, field: string): readonly JsonFieldReader[] {
  return requireField(what, parseJsonObject(what, text), field).objects(field);
}

function formatServerName(server: JsonFieldReader): string {
  return `${server.text("host")},${server.count("port")},${server.count("startCode")}`;
}

function formatTableName(table: JsonFieldReader): string {
  const namespace = table.text("namespace");
  return namespace === "default" ? table.text("name") : `${namespace}:${table.text("name")}`;
}

/** Returns `hb2,16020` for `hb2,16020,1798615941165`, which stays the same across restarts. */
export function getServerAddress(name: string): string {
  return name.slice(0, name.lastIndexOf(",")).toLowerCase();
}

/**
 * A backup Master answers too, with empty lists.
 * ```
 * {"status":{"version":{"text":"2.6.4"},"live":[{"host":"hb2","port":16020,"startCode":1798615941165}],"isBalancerOn":true,
 *  "tables":[{"table":{"namespace":"default","name":"orders"},"regions":{"open":5,"split":0,"total":6}}], …
 * ```
 */
export function parseClusterStatus(text: string): ClusterStatus {
  const status = parseJsonObject("the cluster's status", text).object("status");
  const list = (name: string): readonly JsonFieldReader[] =>
    requireField("the cluster's status", status, name).objects(name);
  return {
    version: status.object("version").text("text"),
    live: list("live").map(formatServerName),
    dead: list("dead").map(formatServerName),
    unknown: list("unknown").map(formatServerName),
    isBalancerOn: status.flag("isBalancerOn"),
    tables: list("tables").map((one) => {
      const regions = one.object("regions");
      // The parent of a split stays listed until its files are no longer needed.
      const total = regions.count("total") - regions.count("split");
      return { table: formatTableName(one.object("table")), total, open: regions.count("open") };
    }),
    inTransition: list("inTransition").map((one) => ({
      table: formatTableName(one.object("now").object("info").object("table")),
      region: one.object("spec").text("region"),
      state: regionStates[one.object("now").count("state")] ?? "?",
    })),
  };
}

/** Returns the stage that a starting Master has reached, such as `Initializing Master file system`. */
export function parseStartupStage(text: string): string {
  const tasks = parseJsonObject("the Master's tasks", text).object("status").objects("tasks");
  const stage = tasks.find((task) => task.text("description") === "Master startup")?.text("status");
  if (stage === undefined) throw new ValueUnavailableError(createMessage("probe/not-told"));
  return stage;
}

export interface Procedure {
  readonly id: number;
  /** Such as `ServerCrashProcedure`. */
  readonly type: string;
}

/** From this state on, a procedure has been rolled back or has succeeded. One that has failed is still to be rolled back. */
const finishedStates = [5, 6];

/** Lists the unfinished procedures that no other one has started. */
export function parseProcedures(text: string): readonly Procedure[] {
  return listObjects("the procedures", text, "procedures")
    .filter((one) => !one.has("parent") && !finishedStates.includes(one.count("state")))
    .map((one) => ({ id: one.count("id"), type: one.text("type").replace(/.*\./, "") }));
}

export function parseServerNames(text: string): readonly string[] {
  return listObjects("the draining servers", text, "servers").map(formatServerName);
}

/** Lists the IDs of the disabled replication peers. */
export function parseDisabledPeers(text: string): readonly string[] {
  const peers = listObjects("the replication peers", text, "peers");
  return peers.filter((one) => one.object("state").count("isDisabled") === 1).map((one) => one.text("id"));
}

export function parseSwitch(text: string): boolean {
  return requireField("the switch", parseJsonObject("the switch", text), "isOn").flag("isOn");
}

/**
 * Returns the number of requests that each region has served, by its table and its encoded name.
 * ```
 * {"regions":[{"spec":{"region":"orders,10c4883a45215c4163905d8f63db5b22"},"reads":0,"writes":17}]}
 * ```
 */
export function parseRegionRequests(text: string): ReadonlyMap<string, number> {
  const regions = listObjects("the regions", text, "regions");
  return new Map(regions.map((one) => [one.object("spec").text("region"), one.count("reads") + one.count("writes")]));
}

export function getEncodedName(region: string): string {
  return region.slice(region.indexOf(",") + 1);
}

/** Lists the regions in a scan of hbase:meta. Old versions record the parent of a split as closed, and it must never be opened. */
export function parseAssignableRegions(text: string): readonly string[] {
  return listObjects("the rows of hbase:meta", text, "rows")
    .map((row) => row.objects("cells"))
    .filter((cells) => cells.every((cell) => cell.text("column") === "state"))
    .flatMap(([cell]) => (cell === undefined ? [] : [getEncodedName(cell.text("region"))]));
}
