// Where the largest parts of this engine's totals come from.
import type { EngineTotals, PartsReader } from "../../api/totals";
import { createMessage } from "../../../../contract/i18n/message";
import type { Part } from "../../../../contract/model/parts";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import { readClientConnections, readClientTraffic } from "../../shared/load/client-sockets";
import { divideReading } from "../../shared/load/totals";
import { findServer, type KafkaSnapshot } from "../snapshot";
import { createTrafficProbe } from "../reading/traffic";
import type messages from "../messages.en.json";

const rejectedBeans = { "kafka.server:type=BrokerTopicMetrics,name=BytesRejectedPerSec,topic=*": ["OneMinuteRate"] };

/** `{"beans":[{"name":"kafka.server:type=BrokerTopicMetrics,name=BytesRejectedPerSec,topic=orders","OneMinuteRate":2.1e6}]}` */
function parseRejectedBytes(text: string): readonly Part[] {
  return parseJsonObject("the rejected bytes", text)
    .objects("beans")
    .map((bean) => ({
      name: /topic=([^,]+)/.exec(bean.text("name"))?.[1] ?? "",
      // A moving average never quite returns to zero.
      amount: Math.floor(bean.number("OneMinuteRate")),
    }));
}

/** A broker counts messages that are too large by topic, and neither logs them nor names their producer. */
const readRejectedTopics: PartsReader<KafkaSnapshot> = async ({ snapshot, server: { member }, read }) => {
  const broker = findServer(snapshot, member);
  const ask = broker && createTrafficProbe(broker.memberConfig)?.ask;
  if (ask?.kind !== "jmx") return [];
  const rejected = await read({ ask: { ...ask, beans: rejectedBeans }, parse: parseRejectedBytes });
  return [divideReading(createMessage("parts/rejected-bytes", { member }), "bytes-per-second", rejected)];
};

export const totals: EngineTotals<keyof typeof messages, KafkaSnapshot> = {
  "assess/RequestsFailing": [readRejectedTopics, readClientTraffic, "failures"],
  "kafka/ControllersBehind": "indivisible",
  "kafka/FilesNearLimit": [readClientConnections],
  "kafka/GroupFallsBehind": "in-finding",
  "kafka/LogDirectoryFull": ["stored-objects", "writes"],
};
