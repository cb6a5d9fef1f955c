import {
  buildPostgresqlQueryCall,
  createPostgresqlIdentityProbe,
  getPostgresqlServerIdentity,
} from "../../../shared/client-routing/postgresql";
import { clientDatabaseSettings, promotionCommandSettings } from "../../../shared/client-routing/settings";
import type { ClientRoutingEngineAdapter } from "../../../shared/client-routing/with-client-routing";
import type { PatroniProbes } from "../reading/probes";
import type { patroniSettings } from "../settings";

export const patroniClientRoutingAdapter: ClientRoutingEngineAdapter<typeof patroniSettings, PatroniProbes> = {
  engine: "patroni",
  settings: { ...clientDatabaseSettings, ...promotionCommandSettings },
  leaderChanges: {
    "patroni/switchover": "promotion",
    "patroni/failover": "promotion",
    "patroni/failover-on-attestation": "attested-promotion",
  },
  locateServer: ({ settings }) => ({ host: settings.postgresHost, port: settings.postgresPort }),
  identifyServer: ({ server }) => getPostgresqlServerIdentity(server),
  listenSetting: "postgresql.listen",
  createProbe: createPostgresqlIdentityProbe,
  buildQueryCall: buildPostgresqlQueryCall,
};
