import { randomUUID } from "node:crypto";
import { homedir, userInfo } from "node:os";
import { systemClock } from "../../../main/base/clock";
import { hostKeyCheck } from "../../../main/remote/ssh/host-keys/host-keys";
import { createSshConnectionPool } from "../../../main/remote/ssh/pool";
import { resolveLogin } from "../../../main/remote/ssh/config/resolve-login";
import { readSshConfig } from "../../../main/remote/ssh/config/ssh-config";
import { createSystemSsh } from "../../../main/remote/ssh/system/system-ssh";

/**
 * A separate core process for tests to kill. Arguments: `<config> <runtime directory> <alias>…`. It prints `ready` once
 * every host is connected, and keeps running.
 */
const [configPath = "", runtimeDirectory = "", ...aliases] = process.argv.slice(2);
const desktop = { homeDirectory: homedir(), user: userInfo().username, environment: process.env };
const access = createSshConnectionPool({
  clock: systemClock,
  random: Math.random,
  newNonce: randomUUID,
  prompter: { ask: () => new Promise(() => undefined) },
  hostKeys: hostKeyCheck,
  resolve: async (login) => resolveLogin(await readSshConfig(configPath, desktop), login),
  systemSsh: createSystemSsh({
    configFiles: [configPath],
    runtimeDirectory,
    environment: process.env,
    platform: process.platform,
  }),
});
await Promise.all(
  aliases.map(async (alias) => {
    access.know(alias, { host: alias, transport: "system" });
    await access.node(alias).ready();
  }),
);
process.stdout.write("ready\n");
