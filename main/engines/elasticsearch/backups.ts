// The cluster's backups are the snapshots in its repositories.
import type { Backup } from "../../../contract/model/backups";
import type { JsonFieldReader } from "../../remote/probe/parse/json";
import type { BackupPart, BackupReference } from "../api/backups";
import { buildGetCall } from "../shared/rest/details";
import { compareVersionToBound } from "../shared/versions";
import { getValue, maxResponseBytes, parseBody, listEntries } from "./reading/response";
import { buildLogin, getProduct } from "./settings";
import { type SearchSnapshot, isInCluster } from "./snapshot";
import type { CopyProgress } from "./reading/activity";

const states: Readonly<Record<string, Backup["state"]>> = {
  SUCCESS: "usable",
  IN_PROGRESS: "running",
  PARTIAL: "truncated",
};
const fields = ["snapshot", "state", "reason", "start_time_in_millis", "end_time_in_millis", "shards", "indices"];

/** `{"snapshot":"one","state":"SUCCESS","start_time_in_millis":1798615928334,"end_time_in_millis":1798615929188,"shards":{"total":6,"failed":0}}` */
function readSnapshot(
  snapshot: JsonFieldReader,
): Backup & { readonly dataAt: number; readonly holds: readonly string[] } {
  const state = states[snapshot.text("state")] ?? "failed";
  const dataAt = snapshot.count("start_time_in_millis");
  const shards = snapshot.objectOrNull("shards");
  const missing = state === "truncated" && shards !== null ? `${shards.count("failed")}/${shards.count("total")}` : "";
  return {
    label: snapshot.text("snapshot"),
    at: Math.max(dataAt, snapshot.countOrZero("end_time_in_millis")),
    dataAt,
    holds: snapshot.has("indices") ? snapshot.texts("indices") : [],
    state,
    sizeBytes: null,
    // Snapshots share files, but each can be restored and deleted on its own.
    isIncremental: false,
    detail: (snapshot.textOrNull("reason") ?? missing).slice(0, 300),
  };
}

const indicesPath = "/_all/_settings/index.creation_date?expand_wildcards=all&flat_settings=true";
/** The server's own indices and data streams. The indices of users' data streams begin with `.ds-`. */
const internalIndexPattern = /^\.(?!ds-[^.])|^(\.ds-)?(ilm-history|security-auditlog|top_queries)-/;

/** `{"orders":{"settings":{"index.creation_date":"1798615928334"}}}` */
function parseIndices(text: string, copies: readonly CopyProgress[]): readonly BackupPart[] {
  const empty = new Set(copies.map(({ index }) => index));
  for (const { index, maxSequence } of copies) if (maxSequence >= 0) empty.delete(index);
  return listEntries(parseBody("the indices", text))
    .filter(([name]) => !internalIndexPattern.test(name))
    .map(([name, index]) => ({
      name,
      isEmpty: empty.has(name),
      createdAt: Number(index.object("settings").text("index.creation_date")),
    }));
}

export function describeRepositories({ master, nodes }: SearchSnapshot): BackupReference {
  const via = master ?? nodes.find(isInCluster);
  if (via === undefined) return {};
  const { settings } = via.memberConfig;
  const login = buildLogin(settings);
  // Other versions read the description of every snapshot in the repository.
  const canPage =
    getProduct(settings) === "elasticsearch" &&
    (compareVersionToBound(getValue(via.identity)?.version ?? "", "7.14") ?? -1) >= 0;
  const query = `${canPage ? "sort=start_time&order=desc&size=100&" : ""}filter_path=${fields.map((one) => `snapshots.${one}`).join(",")}`;
  return {
    parts: {
      node: via.node,
      probe: {
        ask: buildGetCall(login, indicesPath),
        parse: (text) => parseIndices(text, getValue(via.readings.copies) ?? []),
        maxBytes: maxResponseBytes,
      },
    },
    catalogue: {
      node: via.node,
      listLocations: {
        ask: buildGetCall(login, "/_snapshot?filter_path=*.type"),
        parse: (text) => parseBody("the snapshot repositories", text).names(),
      },
      listBackups: (repository) => ({
        ask: buildGetCall(login, `/_snapshot/${encodeURIComponent(repository)}/_all?${query}`),
        parse: (text) => parseBody("the snapshots", text).objects("snapshots").map(readSnapshot),
        maxBytes: maxResponseBytes,
      }),
    },
  };
}
