import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";

/** Messages shared by all Redis engines. */
export const redisServerMessages = { en, "zh-CN": zhCN } as const;
