// What loads one node, read on request.
import { createMessage } from "../../../../contract/i18n/message";
import type { LoadTable } from "../../../../contract/model/balance";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import type { HttpLogin, Probe } from "../../../remote/probe/probe";
import type { LoadReader } from "../../api/load-reader";
import { buildLoadTable, buildRateTable, sampleCounterRates } from "../../shared/load/load-table";
import { buildGetCall } from "../../shared/rest/details";
import { readOwnNode } from "../reading/node";
import { listEntries, maxResponseBytes } from "../reading/response";
import { type SearchMemberConfig, buildLogin } from "../settings";

/** Reads one number for each index that has a shard on the node. */
function createIndexProbe(
  login: HttpLogin,
  metrics: string,
  pick: (index: JsonFieldReader) => number,
): Probe<ReadonlyMap<string, number>> {
  const path = `/_nodes/_local/stats/indices/${metrics}?level=indices&filter_path=nodes.*.name,nodes.*.indices.indices`;
  return {
    ask: buildGetCall(login, path),
    maxBytes: maxResponseBytes,
    parse: (text) => {
      const indices = readOwnNode("the indices' statistics", text)[1].objectOrNull("indices")?.objectOrNull("indices");
      return new Map(listEntries(indices).map(([name, one]) => [name, pick(one)]));
    },
  };
}

export async function readNodeLoad(
  { settings }: SearchMemberConfig,
  reader: LoadReader,
): Promise<readonly LoadTable[]> {
  const login = buildLogin(settings);
  const sample = (metric: string, counter: string) =>
    sampleCounterRates(
      reader,
      createIndexProbe(login, metric, (one) => one.object(metric).count(counter)),
    );
  const [writes, searches, sizes] = await Promise.all([
    sample("indexing", "index_total"),
    sample("search", "query_total"),
    reader.read(createIndexProbe(login, "store", (one) => one.object("store").count("size_in_bytes"))),
  ]);
  const index = "elasticsearch/column.index";
  return [
    buildRateTable(createMessage("elasticsearch/load.writes"), writes, [index, "elasticsearch/figure.indexing"]),
    buildRateTable(createMessage("elasticsearch/load.searches"), searches, [index, "elasticsearch/figure.searches"]),
    buildLoadTable(
      createMessage("elasticsearch/load.sizes"),
      sizes.kind === "value" ? { ...sizes, value: [...sizes.value] } : sizes,
      ([, bytes]) => bytes,
      [
        [index, "text", ([name]) => name],
        ["elasticsearch/column.size", "bytes", ([, bytes]) => bytes],
      ],
    ),
  ];
}
