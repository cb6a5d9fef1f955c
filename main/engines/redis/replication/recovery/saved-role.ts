import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { RecoveryStepCommand } from "../../../api/recovery";
import type { Address } from "../../server/model/address";
import { buildRewriteFileArgv } from "../../../shared/plans/rewrite-file";
import { getSavedMasterAddress } from "../../server/recovery/next-start/saved-role";
import type { ReplicationServer } from "../snapshot";

/**
 * Returns the master named in the configuration file, as `host:port`. Returns an empty string if the server would start
 * as a master, or null if the file was not read.
 */
export function getConfiguredMasterAddress({ config }: ReplicationServer): string | null {
  return config?.kind === "value" ? getSavedMasterAddress(config.value) : null;
}

/**
 * The awk script that replaces the `replicaof` directive in a configuration file. CONFIG REWRITE is avoided because it
 * needs a running server and also saves every other runtime setting.
 */
const replaceRoleAwkScript = `tolower($1) != "replicaof" && tolower($1) != "slaveof" { print }
END { if (word[1] != "") print "replicaof", word[1], word[2] }`;

/**
 * Builds the file edit that makes a server start as a replica of `master`, or as a master if `master` is null. Returns
 * the reason if the file cannot be edited.
 */
export function buildReplicaofFileEdit(
  server: ReplicationServer,
  master: Address | null,
): RecoveryStepCommand | Message {
  const { member, config, configAccount, memberConfig } = server;
  if (config === null) return createMessage("redis-replication/unsaved.no-file", { member });
  if (config.kind !== "value")
    return createMessage("redis-replication/unsaved.unreadable", { member, file: memberConfig.settings.configFile });
  const { roleFiles, writableFiles } = config.value;
  if (roleFiles.length > 1)
    return createMessage("redis-replication/unsaved.several-files", { member, files: roleFiles.join(", ") });
  const file = roleFiles[0] ?? memberConfig.settings.configFile;
  if (!writableFiles.includes(file)) return createMessage("redis-replication/unsaved.read-only", { member, file });
  const argv = buildRewriteFileArgv(
    file,
    replaceRoleAwkScript,
    master === null ? [] : [master.host, String(master.port)],
  );
  const essence =
    master === null ? `<remove from ${file}> replicaof` : `<in ${file}> replicaof ${master.host} ${master.port}`;
  return { kind: "run", command: { argv, runAs: configAccount }, essence };
}
