import {
  buildPostgresqlQueryCall,
  createPostgresqlIdentityProbe,
  getPostgresqlServerIdentity,
} from "../../../shared/client-routing/postgresql";
import {
  clientDatabaseSettings,
  promotionCommandSettings,
  fenceSettings,
} from "../../../shared/client-routing/settings";
import type { ClientRoutingEngineAdapter } from "../../../shared/client-routing/with-client-routing";
import type { PostgresqlProbes } from "../reading/probes";
import type { postgresqlSettings } from "../settings";

export const postgresqlClientRoutingAdapter: ClientRoutingEngineAdapter<typeof postgresqlSettings, PostgresqlProbes> = {
  engine: "postgresql",
  settings: { ...clientDatabaseSettings, ...promotionCommandSettings, ...fenceSettings },
  leaderChanges: {
    "postgresql/switchover": "promotion",
    "postgresql/failover": "promotion",
    "postgresql/failover-on-attestation": "attested-promotion",
  },
  locateServer: ({ settings: { host, port } }) => ({ host, port }),
  identifyServer: ({ state }) => getPostgresqlServerIdentity(state),
  listenSetting: "listen_addresses",
  createProbe: createPostgresqlIdentityProbe,
  buildQueryCall: buildPostgresqlQueryCall,
};
