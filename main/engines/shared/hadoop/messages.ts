import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";

/** The engines whose members are Hadoop daemons. */
export type HadoopEngine = "hdfs" | "yarn";

/** The messages shared by the HDFS and YARN engines. */
export const hadoopMessages = { en, "zh-CN": zhCN } as const;
