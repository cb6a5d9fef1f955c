// Reads the quotas and item counts of the upper directories through WebHDFS. No call lists the directories that have a quota.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { type JsonFieldReader, parseJsonObject } from "../../../remote/probe/parse/json";
import { createSeriesProbe } from "../../../remote/probe/parse/series";
import {
  ParseError,
  ValueUnavailableError,
  type Probe,
  type Reading,
  type SeriesRequest,
  type SeriesResponses,
} from "../../../remote/probe/probe";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { type Detail, buildGetCall, createDetailReader, getDetailValue } from "../../shared/rest/details";
import { type HdfsMemberConfig, buildHdfsHttpLogin, buildHdfsRpcLogin } from "../settings";
import { countException, limitExceptions } from "./client-calls";
import type { NameNodeStatus } from "./name-node";

interface Directory {
  readonly path: string;
  readonly itemCount: number;
}

/** A quota that is not set is negative. */
interface QuotaUse {
  readonly names: number;
  readonly maxNames: number;
  readonly bytes: number;
  readonly maxBytes: number;
}

export interface DirectoryUse {
  readonly maxItems: Detail<number>;
  /** The quota that a new block needs, with all its replicas, before anything is written to it. */
  readonly newBlockBytes: Detail<number>;
  readonly directories: readonly Directory[];
  readonly quotas: readonly (QuotaUse & { readonly path: string })[];
  readonly listingProblem: Message | null;
  readonly quotaProblem: Message | null;
}

export interface NameNodeReading {
  readonly nameNode?: Reading<NameNodeStatus>;
}

const maxListings = 20;
const maxQuotaReads = 60;
/** The NameNode walks the whole subtree of a directory without a quota, so only a small namespace is searched. */
const maxSearchedFiles = 500_000;
const itemLimitSetting = "dfs.namenode.fs-limits.max-directory-items";
const minuteMs = 60_000;
const reuseMs = 30 * minuteMs;
/** A directory that is fuller than this is read every minute. */
const closelyWatchedRatio = 0.7;

function readBody(text: string): string {
  const { status, body } = parseHttpResponse("the directories", text);
  if (status === 200) return body;
  throw new ValueUnavailableError(createMessage("hdfs/webhdfs-refused", { status }));
}

function parseBody(text: string): JsonFieldReader {
  return parseJsonObject("the directories", readBody(text));
}

/**
 * Keeps the fullest subdirectories and no file names. One batch has at most `dfs.ls.limit` entries, 1,000 by default.
 * `{"DirectoryListing":{"partialListing":{"FileStatuses":{"FileStatus":[{"pathSuffix":"user","childrenNum":3,"type":"DIRECTORY"}]}}}}`
 */
function condenseListing(text: string): string {
  if (!/^HTTP\S+ 200/.test(text)) return text;
  const listing = parseBody(text).object("DirectoryListing").object("partialListing").object("FileStatuses");
  const directories = listing
    .objects("FileStatus")
    .filter((one) => one.text("type") === "DIRECTORY")
    .map((one) => ({ name: one.text("pathSuffix"), items: one.count("childrenNum") }))
    .toSorted((one, other) => other.items - one.items);
  return `HTTP/1.1 200 OK\n\n${JSON.stringify({ directories: directories.slice(0, maxQuotaReads) })}`;
}

/**
 * An old version sends its whole configuration, as XML.
 * `{"property":{"key":"dfs.namenode.fs-limits.max-directory-items","value":"1048576"}}`
 */
function condenseItemLimit(text: string): string {
  const value = /max-directory-items(?:<\/name>\s*<value>|",\s*"value":\s*")(\d+)/.exec(text)?.[1] ?? "";
  return `${text.split("\n", 1).join()}\n\n${value}`;
}

const readItemLimit = createDetailReader("hdfs", (text) => {
  const limit = Number(readBody(text));
  if (!(limit > 0)) throw new ParseError(itemLimitSetting, text);
  return limit;
});

const readNewBlockBytes = createDetailReader("hdfs", (text) => {
  const defaults = parseBody(text).object("FsServerDefaults");
  return defaults.count("blockSize") * defaults.count("replication");
});

/** A directory may be deleted at any time. */
const isGone = (text: string): boolean => /^HTTP\S+ 404/.test(text) && text.includes("FileNotFoundException");

const readListing = createDetailReader("hdfs", (text) =>
  isGone(text)
    ? []
    : parseBody(text)
        .objects("directories")
        .map((one) => ({ name: one.text("name"), itemCount: one.count("items") })),
);

/**
 * `{"QuotaUsage":{"fileAndDirectoryCount":1,"quota":100,"spaceConsumed":0,"spaceQuota":-1}}`
 * `{"ContentSummary":{"directoryCount":1,"fileCount":0,"quota":100,"spaceConsumed":0,"spaceQuota":-1}}`
 */
const readQuota = createDetailReader("hdfs", (text): QuotaUse | null => {
  if (isGone(text)) return null;
  const body = parseBody(text);
  const use = body.objectOrNull("QuotaUsage") ?? body.object("ContentSummary");
  return {
    names: use.countOrNull("fileAndDirectoryCount") ?? use.count("directoryCount") + use.count("fileCount"),
    maxNames: use.number("quota"),
    bytes: use.number("spaceConsumed"),
    maxBytes: use.number("spaceQuota"),
  };
});

const nameRequest = (kind: "list" | "quota", path: string): string => `${kind}:${encodeURIComponent(path)}`;

/** Walks the listings so far breadth first. `listed` also has the directories that are to be listed next. */
function walkListings(responses: SeriesResponses): { listed: readonly string[]; found: readonly Directory[] } {
  const listed = ["/"];
  const found: Directory[] = [];
  for (const parent of listed)
    for (const { name, itemCount } of getDetailValue(readListing(responses.get(nameRequest("list", parent)))) ?? []) {
      const path = `${parent.replace(/\/$/, "")}/${name}`;
      found.push({ path, itemCount });
      if (itemCount > 0 && listed.length < maxListings) listed.push(path);
    }
  return { listed, found };
}

function combineResponses(responses: SeriesResponses): DirectoryUse {
  const { listed, found } = walkListings(responses);
  const quotas = [...responses.values()]
    .filter(({ name }) => name.startsWith("quota:"))
    .map((response) => ({
      path: decodeURIComponent(response.name.slice("quota:".length)),
      detail: readQuota(response),
    }));
  const findProblem = (details: readonly Detail<unknown>[]) =>
    details.find((one) => one.kind === "missing")?.reason ?? null;
  return {
    maxItems: readItemLimit(responses.get("item-limit")),
    newBlockBytes: readNewBlockBytes(responses.get("defaults")),
    directories: found,
    quotas: quotas.flatMap(({ path, detail }) => {
      const use = getDetailValue(detail);
      return use === null ? [] : { ...use, path };
    }),
    listingProblem: findProblem(listed.map((path) => readListing(responses.get(nameRequest("list", path))))),
    quotaProblem: findProblem(quotas.map(({ detail }) => detail)),
  };
}

/** Names the requests that showed a directory close to a limit. */
function listCloselyWatched(earlier: SeriesResponses): ReadonlySet<string> {
  const { maxItems, newBlockBytes, directories, quotas } = combineResponses(earlier);
  const isClose = (used: number, limit: number): boolean => limit >= 0 && used >= closelyWatchedRatio * limit;
  const reserveBytes = getDetailValue(newBlockBytes) ?? 0;
  const nearQuota = quotas.filter(
    (one) => isClose(one.names, one.maxNames) || isClose(one.bytes + reserveBytes, one.maxBytes),
  );
  const crowded = directories.filter(({ itemCount }) => isClose(itemCount, getDetailValue(maxItems) ?? -1));
  return new Set([
    ...nearQuota.map(({ path }) => nameRequest("quota", path)),
    ...crowded.flatMap(({ path }) => ["item-limit", nameRequest("list", path.replace(/\/[^/]*$/, "") || "/")]),
  ]);
}

export function getActiveStatus({ nameNode }: NameNodeReading): NameNodeStatus | null {
  return nameNode?.kind === "value" && nameNode.value.state === "active" ? nameNode.value : null;
}

/** A Kerberos login starts a process on the host, and WebHDFS may need one where `/jmx` does not. */
export function mayReadDirectories({ settings }: HdfsMemberConfig): boolean {
  return !settings.kerberos || settings.quotaDirectories !== "";
}

export function isSearchedForQuotas({ files }: NameNodeStatus): boolean {
  return files !== null && files <= maxSearchedFiles;
}

export function isAtObjectLimit({ maxObjects, files, blocks }: NameNodeStatus): boolean {
  return maxObjects !== null && maxObjects > 0 && files !== null && files + blocks.total >= maxObjects;
}

function buildWebHdfsPath(memberConfig: HdfsMemberConfig, path: string, operation: string): string {
  const encoded = path
    .split("/")
    .filter((part) => part !== "" && part !== "..")
    .map(encodeURIComponent)
    .join("/");
  const user = memberConfig.settings.kerberos
    ? ""
    : `&user.name=${encodeURIComponent(buildHdfsRpcLogin(memberConfig).user)}`;
  return `/webhdfs/v1/${encoded}?op=${operation}${user}`;
}

/** Everything is read again when the NameNode has refused a call for one of these limits, or has become full. */
function listRequests(
  memberConfig: HdfsMemberConfig,
  responses: SeriesResponses,
  { others, earlier }: { readonly others: NameNodeReading; readonly earlier: SeriesResponses },
): readonly SeriesRequest[] {
  const status = getActiveStatus(others);
  if (status === null) return [];
  const refusals = Object.values(limitExceptions).map((name) => countException(status.clientCalls, name));
  const watched = listCloselyWatched(earlier);
  const buildRequest = (name: string, path: string): SeriesRequest => ({
    name,
    call: buildGetCall(buildHdfsHttpLogin(memberConfig), path),
    ...(!watched.has(name) && { everyMs: reuseMs, revision: [...refusals, isAtObjectLimit(status)].join() }),
  });
  const ask = (kind: "list" | "quota", path: string, operation: string): SeriesRequest =>
    buildRequest(nameRequest(kind, path), buildWebHdfsPath(memberConfig, path, operation));
  const { listed, found } = walkListings(responses);
  const named = splitCommaList(memberConfig.settings.quotaDirectories);
  const searched = isSearchedForQuotas(status)
    ? found.slice(0, maxQuotaReads).filter(({ path }) => !named.includes(path))
    : [];
  return [
    { ...buildRequest("item-limit", `/conf?name=${itemLimitSetting}`), condense: condenseItemLimit },
    buildRequest("defaults", buildWebHdfsPath(memberConfig, "/", "GETSERVERDEFAULTS")),
    ...named.map((path) => ask("quota", path, "GETQUOTAUSAGE")),
    ...listed.map((path) => ({ ...ask("list", path, "LISTSTATUS_BATCH"), condense: condenseListing })),
    // Unlike GETQUOTAUSAGE, this call exists before Hadoop 3.3.
    ...searched.map(({ path }) => ask("quota", path, "GETCONTENTSUMMARY")),
  ];
}

export function createDirectoryUseProbe(memberConfig: HdfsMemberConfig): Probe<DirectoryUse> {
  const typical = buildGetCall(
    buildHdfsHttpLogin(memberConfig),
    buildWebHdfsPath(memberConfig, "/", "LISTSTATUS_BATCH"),
  );
  return {
    ...createSeriesProbe(typical, {
      listRequests: (responses, context) => listRequests(memberConfig, responses, context),
      combine: combineResponses,
    }),
    everyMs: minuteMs,
    asked: "in-cycles",
    isNeeded: (others) => mayReadDirectories(memberConfig) && getActiveStatus(others) !== null,
  };
}
