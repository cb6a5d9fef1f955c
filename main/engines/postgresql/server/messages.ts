import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";

/** The messages that the PostgreSQL and Patroni engines share. */
export const postgresqlServerMessages = { en, "zh-CN": zhCN } as const;

/** The engines whose members are PostgreSQL servers. */
export type PostgresqlEngineId = "patroni" | "postgresql";
