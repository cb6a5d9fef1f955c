import { type MessageCode, createMessage } from "../../../../contract/i18n/message";
import type { LoadTable } from "../../../../contract/model/balance";
import type { LoadReader } from "../../api/load-reader";
import { buildLoadTable } from "../../shared/load/load-table";
import { buildTableSizes } from "../../shared/load/sql";
import { parseJmxBeans } from "../reading/jvm";
import { type CassandraMemberConfig, buildJmxRequest } from "../settings";

/** Lists a node's largest tables, and those with the most local reads and writes in the last minute. */
export async function readCassandraLoad(
  memberConfig: CassandraMemberConfig,
  { read }: LoadReader,
): Promise<readonly LoadTable[]> {
  const readMetric = (metric: string, attribute: string) =>
    read({
      ask: buildJmxRequest(memberConfig, {
        [`org.apache.cassandra.metrics:type=Table,keyspace=*,scope=*,name=${metric}`]: [attribute],
      }),
      parse: (text) =>
        parseJmxBeans("the table metrics", text, memberConfig.member).map(
          (bean) => [parseTableName(bean.text("name")), bean.number(attribute)] as const,
        ),
      deadlineMs: 30_000,
    });
  const readRates = async (metric: string, title: MessageCode): Promise<LoadTable> =>
    // A moving average never quite returns to zero.
    buildLoadTable(createMessage(title), await readMetric(metric, "OneMinuteRate"), ([, rate]) => rate - 0.05, [
      ["load/column.table", "text", ([name]) => name],
      ["load/column.calls", "per-second", ([, rate]) => rate],
    ]);
  return [
    buildTableSizes(createMessage("load/largest-tables"), await readMetric("LiveDiskSpaceUsed", "Count")),
    await readRates("ReadLatency", "load/most-read-tables"),
    await readRates("WriteLatency", "load/most-written-tables"),
  ];
}

/** The keys of a bean's name come in any order: `…:keyspace=shop,name=ReadLatency,scope=orders,type=Table`. */
function parseTableName(bean: string): string {
  return [/keyspace=(\w+)/, /scope=(\w+)/].map((pattern) => pattern.exec(bean)?.[1]).join(".");
}
