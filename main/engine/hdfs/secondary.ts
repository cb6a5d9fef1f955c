import { sentence } from "../../../contract/i18n/message";
import { NotThere } from "../../probe/probe";
import { parseBeans } from "../shared/hadoop/beans";

/**
 * The status of the SecondaryNameNode, which writes checkpoints in a cluster without a standby. Checkpoint age is
 * checked on the NameNode.
 */
export interface SecondaryView {
  readonly version: string | null;
}

/**
 * Parses a JMX bean such as
 * `{"name":"Hadoop:service=SecondaryNameNode,name=SecondaryNameNodeInfo","HostAndPort":"t1:8020","SoftwareVersion":"3.4.3",
 * …}`.
 */
export function parseSecondary(text: string): SecondaryView {
  const info = parseBeans("the SecondaryNameNode's metrics", text).bean("SecondaryNameNodeInfo");
  if (info === null) throw new NotThere(sentence("hdfs/secondary-starting"));
  return { version: info.textOrNull("SoftwareVersion") };
}
