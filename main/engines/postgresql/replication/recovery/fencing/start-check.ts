import { quoteShellArgs } from "../../../../../remote/ssh/quote";
import { defineStartCheckActions } from "../../../../shared/start/peer-check/actions";
import { conninfoSecretsSql } from "../../reading/conninfo";
import { buildPostgresLogin } from "../../settings";
import {
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  findSolePrimary,
  listStandbys,
} from "../../snapshot";
import {
  buildUpstreamConnection,
  extractSecretsScript,
  getPrimaryConninfo,
  getUpstreamConnection,
} from "../rejoining/upstream";

/**
 * A primary has been replaced if a server with its system identifier is on a later timeline. IDENTIFY_SYSTEM needs only
 * the replication login, and prints a line such as `7719876543210987654|2|0/401BEB8|`.
 */
const functions = String.raw`would_lead() { [ ! -e "$data/standby.signal" ] && [ ! -e "$data/recovery.signal" ] && [ ! -e "$data/recovery.conf" ]; }
ask() {
  given=$hidden
  if [ -n "$given" ]; then
${extractSecretsScript}
    use_secret
  fi
  row=$(timeout 6 "$bin/psql" -XAtw -d "$2" -c IDENTIFY_SYSTEM) || return 1
  newest=$(ls "$data/pg_wal/" | grep -E '^[0-9A-F]{24}$' | sort | tail -n 1 | cut -c1-8); [ -n "$newest" ] || return 1
  set -- $(od -An -tu8 -N8 "$data/global/pg_control") $(echo "$row" | tr '|' ' ')
  if [ "$1" = "$2" ] && [ "$3" -gt $((0x$newest)) ]; then echo replaced; else echo fine; fi
}`;

export const startCheckActions = defineStartCheckActions<PostgresClusterSnapshot, PostgresServerSnapshot>({
  engine: "postgresql",
  listMembers: ({ servers }) => servers,
  describe: (snapshot, server) => {
    const primary = findSolePrimary(snapshot);
    const standbys = listStandbys(snapshot).filter((one) => Boolean(getPrimaryConninfo(one)));
    const model = standbys.find((one) => one === server) ?? standbys[0];
    if (primary === null || model === undefined || server.state.kind !== "value") return null;
    const { binDirectory, dataDirectory } = server.memberConfig.settings;
    const call = {
      kind: "postgres",
      login: buildPostgresLogin(model.memberConfig),
      statement: conninfoSecretsSql,
    } as const;
    return {
      isLeader: server === primary,
      secret: getUpstreamConnection(model).secretsFrom === null ? null : { node: model.node, call },
      functions: `bin=${quoteShellArgs([binDirectory])} data=${quoteShellArgs([dataDirectory])}\n${functions}`,
      peers: snapshot.servers
        .filter((peer) => peer !== server)
        .map((peer) => [
          peer.member,
          `${buildUpstreamConnection(peer, model, "evenkeel-start-check").connection} replication=true target_session_attrs=any`,
        ]),
    };
  },
});
