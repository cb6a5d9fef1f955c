import { createMessage } from "../../../../contract/i18n/message";
import type { LoadTable } from "../../../../contract/model/balance";
import type { Probe } from "../../../remote/probe/probe";
import type { LoadReader } from "../../api/load-reader";
import { buildLoadTable, buildRateTable, sampleCounterRates } from "../../shared/load/load-table";
import { formatPartitionName } from "../reading/parsers";
import { createKafkaProbes } from "../reading/probes";
import type { KafkaMemberConfig } from "../settings";

/** Lists a broker's largest replicas, and the partitions that it leads with the most new messages. */
export async function readKafkaLoad(
  memberConfig: KafkaMemberConfig,
  reader: LoadReader,
): Promise<readonly LoadTable[]> {
  const { directories, ends } = createKafkaProbes(memberConfig);
  const replicas = await reader.read({
    ...takeQuery(directories),
    parse: (text) =>
      directories
        .parse(text)
        .flatMap(({ path, sizes }) =>
          [...sizes].flatMap(([topic, partitions]) =>
            [...partitions].map(([index, bytes]) => ({ name: formatPartitionName({ topic, index }), path, bytes })),
          ),
        ),
  });
  const rates = await sampleCounterRates(reader, { ...takeQuery(ends), parse: (text) => ends.parse(text) });
  return [
    buildLoadTable(createMessage("load/largest-partitions"), replicas, ({ bytes }) => bytes, [
      ["load/column.partition", "text", ({ name }) => name],
      ["load/column.directory", "text", ({ path }) => path],
      ["load/column.size", "bytes", ({ bytes }) => bytes],
    ]),
    buildRateTable(createMessage("load/busiest-partitions"), rates, ["load/column.partition", "load/column.messages"]),
  ];
}

/** Takes a poll's query without its schedule and its conditions. */
function takeQuery({ ask, maxBytes }: Probe<unknown>): Pick<Probe<unknown>, "ask" | "maxBytes" | "deadlineMs"> {
  return { ask, deadlineMs: 15_000, ...(maxBytes !== undefined && { maxBytes }) };
}
