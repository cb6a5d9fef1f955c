// Counts the mapped fields of the indices that take writes. No statistic reports that number in all versions.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { groupBy } from "../../../../contract/logic/lists";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { createSeriesProbe } from "../../../remote/probe/parse/series";
import type { HttpLogin, Probe, Probes, Readings, SeriesRequest, SeriesResponses } from "../../../remote/probe/probe";
import { sumOver } from "../../shared/load/increases";
import { buildGetCall, createDetailReader, getDetailValue } from "../../shared/rest/details";
import { buildIndexSettingsPath } from "./layout";
import { listEntries, maxResponseBytes, parseBody, readFlatSettings } from "./response";

interface WrittenIndex {
  readonly index: string;
  readonly limit: number;
  readonly createdAtMs: number;
}

export interface MappedFields {
  /** Only the indices to which a document can add fields. */
  readonly indices: readonly (WrittenIndex & { readonly fieldCount: number })[];
  /** Why some indices are missing. */
  readonly problem: Message | null;
}

const fieldLimitSetting = "index.mapping.total_fields.limit";
const defaultFieldLimit = 1_000;
/** With one of these, no document is refused for its fields. */
const exemptingSettings = [
  "index.mapping.total_fields.ignore_dynamic_beyond_limit",
  "index.blocks.write",
  "index.blocks.read_only",
  "index.verified_before_close",
];
const maxIndices = 200;
/** The server accepts a request line of 4 kB. */
const maxNameListLength = 3_000;
const reuseMs = 24 * 3_600_000;

/** The ends of `logs-2026.12.31`, `logs_202612`, `logs-000007` and `.ds-logs-2026.12.31-000007`. */
const generationPattern = /(?:20\d\d[._-]?\d\d(?:[._-]?\d\d){0,2})?(?:-\d{6})?$/;
/** Products manage the mappings of their own indices. Those that begin with `.ds-` back users' data streams. */
const internalPattern = /^\.(?!ds-[^.])/;

export function buildFieldLimitCommand({ index, fieldCount, limit }: MappedFields["indices"][number]): string {
  const body = JSON.stringify({ [fieldLimitSetting]: 2 * Math.max(limit, fieldCount) });
  return `PUT /${encodeURIComponent(index)}/_settings ${body}`;
}

/**
 * Lists the newest index of each series, newest first.
 * `{"audit":{"settings":{"index.creation_date":"1798726081742","index.mapping.total_fields.limit":"2000"}}}`
 */
function parseWrittenIndices(text: string): readonly WrittenIndex[] {
  const newestFirst = listEntries(parseBody("the settings of the indices", text))
    .filter(([index]) => !internalPattern.test(index))
    .map(([index, one]) => {
      const settings = readFlatSettings(one.objectOrNull("settings"));
      return {
        index,
        limit: Number(settings.get(fieldLimitSetting) ?? defaultFieldLimit),
        createdAtMs: Number(settings.get("index.creation_date")),
        isExempt: exemptingSettings.some((name) => settings.get(name) === "true"),
      };
    })
    .toSorted((one, other) => other.createdAtMs - one.createdAtMs);
  return groupBy(newestFirst, ({ index }) => index.replace(generationPattern, ""))
    .map(([newest]) => newest)
    .filter(({ isExempt }) => !isExempt);
}

function listIndexMetadata(text: string): ReturnType<typeof listEntries> {
  return listEntries(parseBody("the mappings", text).objectOrNull("metadata")?.objectOrNull("indices"));
}

/** `{"metadata":{"indices":{"audit":{"mapping_version":2}}}}` */
function parseMappingVersions(text: string): ReadonlyMap<string, number> {
  return new Map(listIndexMetadata(text).map(([index, one]) => [index, one.count("mapping_version")]));
}

function listChildren(field: JsonFieldReader): readonly JsonFieldReader[] {
  return ["properties", "fields", "runtime"].flatMap((part) =>
    listEntries(field.objectOrNull(part)).map(([, one]) => one),
  );
}

/** Objects, multi-fields, aliases and runtime fields all count towards the limit. */
function countFields(parent: JsonFieldReader): number {
  return sumOver(listChildren(parent), (child) => 1 + countFields(child));
}

function acceptsNewFields(field: JsonFieldReader, isDynamicByDefault: boolean): boolean {
  const isDynamic = field.has("dynamic")
    ? /^(?:true|runtime)$/.test(String(field.untyped("dynamic")))
    : isDynamicByDefault;
  return isDynamic || listChildren(field).some((child) => acceptsNewFields(child, false));
}

/**
 * Keeps only the count, because the names of runaway fields are the application's data.
 * `{"metadata":{"indices":{"audit":{"mappings":{"_doc":{"properties":{"user_1":{"type":"long"}}}}}}}}`
 */
function condenseMapping(text: string): string {
  if (!/^HTTP\S+ 200/.test(text)) return text;
  const roots = listIndexMetadata(text).flatMap(([, one]) => listEntries(one.objectOrNull("mappings")));
  const summary = {
    fields: sumOver(roots, ([, root]) => countFields(root)),
    isDynamic: roots.every(([, root]) => acceptsNewFields(root, true)),
  };
  return `HTTP/1.1 200 OK\n\n${JSON.stringify(summary)}`;
}

const readIndices = createDetailReader("elasticsearch", parseWrittenIndices);
const readVersions = createDetailReader("elasticsearch", parseMappingVersions);
const readMapping = createDetailReader("elasticsearch", (text) => {
  const body = parseBody("the mappings", text);
  return { fieldCount: body.count("fields"), isDynamic: body.flag("isDynamic") };
});

/** The cluster state needs only the privilege `monitor`, unlike `_mapping`. */
function buildMetadataPath(indices: readonly WrittenIndex[], field: string): string {
  const names = indices.map(({ index }) => encodeURIComponent(index)).join(",");
  return `/_cluster/state/metadata/${names}?local=true&ignore_unavailable=true&filter_path=metadata.indices.*.${field}`;
}

function splitIntoBatches(indices: readonly WrittenIndex[]): readonly (readonly WrittenIndex[])[] {
  let listLength = 0;
  const placed = indices.map((one) => {
    listLength += encodeURIComponent(one.index).length + 1;
    return { ...one, batch: Math.floor(listLength / maxNameListLength) };
  });
  return groupBy(placed, ({ batch }) => String(batch));
}

function nameMappingRequest(index: string): string {
  return `mapping:${encodeURIComponent(index)}`;
}

/** Nothing is sent while the cluster state is unchanged, and a mapping only if its own version has changed. */
export function createMappedFieldsProbe(
  login: HttpLogin,
  getStateVersion: (others: Readings<Probes>) => number | undefined,
): Probe<MappedFields> {
  const buildRequest = (name: string, path: string, revision: string): SeriesRequest => {
    return { name, call: buildGetCall(login, path), everyMs: reuseMs, revision };
  };
  const listBatchRequests = (
    batch: readonly WrittenIndex[],
    name: string,
    state: string,
    responses: SeriesResponses,
  ) => {
    const versions = getDetailValue(readVersions(responses.get(name)));
    const mappings = batch
      .filter(({ index }) => versions?.has(index))
      .map((one) => {
        const revision = `${one.createdAtMs} ${versions?.get(one.index)}`;
        const request = buildRequest(nameMappingRequest(one.index), buildMetadataPath([one], "mappings"), revision);
        return { ...request, condense: condenseMapping };
      });
    return [buildRequest(name, buildMetadataPath(batch, "mapping_version"), state), ...mappings];
  };
  const indicesPath = buildIndexSettingsPath(["index.creation_date", fieldLimitSetting, ...exemptingSettings]);
  const probe = createSeriesProbe(buildGetCall(login, indicesPath), {
    listRequests: (responses, { others }) => {
      const state = String(getStateVersion(others));
      const indices = getDetailValue(readIndices(responses.get("indices"))) ?? [];
      const batches = splitIntoBatches(indices.slice(0, maxIndices));
      return [
        buildRequest("indices", indicesPath, state),
        ...batches.flatMap((batch, at) => listBatchRequests(batch, `versions:${at}`, state, responses)),
      ];
    },
    combine: combineResponses,
  });
  return { ...probe, everyMs: 60_000, asked: "in-cycles", maxBytes: maxResponseBytes };
}

function combineResponses(responses: SeriesResponses): MappedFields {
  const listed = readIndices(responses.get("indices"));
  if (listed.kind !== "value") return { indices: [], problem: listed.reason };
  const read = listed.value
    .slice(0, maxIndices)
    .map((one) => ({ one, mapping: readMapping(responses.get(nameMappingRequest(one.index))) }));
  const versions = [...responses.values()].filter(({ name }) => name.startsWith("versions:")).map(readVersions);
  const missing = [...versions, ...read.map(({ mapping }) => mapping)].find((detail) => detail.kind === "missing");
  const cut =
    listed.value.length > maxIndices
      ? createMessage("elasticsearch/newest-mappings-only", { count: maxIndices })
      : null;
  return {
    indices: read.flatMap(({ one, mapping }) =>
      mapping.kind === "value" && mapping.value.isDynamic ? { ...one, fieldCount: mapping.value.fieldCount } : [],
    ),
    problem: missing?.reason ?? cut,
  };
}
