import type { Catalogue, Language } from "../../../contract/i18n/message";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";

/** Engines whose members are processes, which the shared parts speak of under the engine's own codes. */
export type MemberEngine =
  | "etcd"
  | "kafka"
  | "hdfs"
  | "yarn"
  | "patroni"
  | "postgresql"
  | "redis-cluster"
  | "redis-replication"
  | "redis-sentinel"
  | "zookeeper"
  | "cassandra";
/** Those whose members decide by a majority vote. */
export type VotingEngine = "etcd" | "kafka" | "zookeeper";

type Messages = Readonly<Record<Language, Catalogue>>;

const forEveryEngine: Messages = { en, "zh-CN": zhCN };

/**
 * An engine's messages with those it shares with others, such as what a stopped process is called. They stand once, in this folder, and are
 * said under the engine's own codes (`role.stopped` as `etcd/role.stopped`); where the engine has words of its own, these are said.
 */
export function withSharedMessages(engine: MemberEngine, own: Messages, ...shared: readonly Messages[]): Messages {
  const under = (language: Language): Catalogue =>
    Object.fromEntries(
      [forEveryEngine, ...shared].flatMap((messages) =>
        Object.entries(messages[language]).map(([name, text]) => [`${engine}/${name}`, text]),
      ),
    );
  return { en: { ...under("en"), ...own.en }, "zh-CN": { ...under("zh-CN"), ...own["zh-CN"] } };
}
