import type { VendorPrograms } from "../../../api/programs";

export const redisPrograms: VendorPrograms = {
  launchers: [{ name: /^(redis|valkey)-(server|sentinel)$/, sample: "/usr/bin/redis-server" }],
  tools: [{ name: /^(redis|valkey)-cli$/, sample: "/usr/bin/redis-cli", answers: true }],
  entryScriptWords: ["set -- redis-server", "set -- valkey-server"],
  packagedScripts: ["/usr/libexec/redis", "/usr/share/redis"],
  serverNames: ["redis-server", "redis-sentinel", "valkey-server", "valkey-sentinel"],
  companions: [
    // A child that saves the data.
    {
      names: ["redis-*", "valkey-*"],
      words: ["redis-rdb-", "redis-aof-", "redis-module-", "valkey-rdb-", "valkey-aof-", "valkey-module-"],
      sample: "redis-rdb-bgsave 0.0.0.0:6379",
    },
  ],
};
