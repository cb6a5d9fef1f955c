import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { parseJmxBeans } from "../../shared/hadoop/beans";

/**
 * The status of the SecondaryNameNode, which writes checkpoints in a cluster without a standby. It does not include the
 * time of the last checkpoint, which Evenkeel reads from the NameNode.
 */
export interface SecondaryNameNodeStatus {
  readonly version: string | null;
}

/**
 * Parses the SecondaryNameNode's status from a JMX bean such as
 * `{"name":"Hadoop:service=SecondaryNameNode,name=SecondaryNameNodeInfo","HostAndPort":"t1:8020","SoftwareVersion":"3.4.3",
 * …}`.
 */
export function parseSecondaryNameNodeStatus(text: string): SecondaryNameNodeStatus {
  const info = parseJmxBeans("the SecondaryNameNode's metrics", text).bean("SecondaryNameNodeInfo");
  if (info === null) throw new ValueUnavailableError(createMessage("hdfs/secondary-starting"));
  return { version: info.textOrNull("SoftwareVersion") };
}
