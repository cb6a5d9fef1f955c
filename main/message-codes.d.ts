import type alerts from "./reporting/alerts/messages.en.json";
import type assess from "./monitor/assess/messages.en.json";
import type backups from "./monitor/backups/messages.en.json";
import type config from "./app/config/messages.en.json";
import type operation from "./operations/shared/messages.en.json";
import type patch from "./operations/patch/messages.en.json";
import type platform from "./operations/platform/messages.en.json";
import type cli from "./app/cli/messages.en.json";
import type discover from "./fleet/discover/messages.en.json";
import type daemons from "./engines/shared/daemons/messages.en.json";
import type { DaemonEngine } from "./engines/shared/daemons/messages";
import type advertisedAddresses from "./engines/shared/advertised-addresses/messages.en.json";
import type { AdvertisingEngineId } from "./engines/shared/advertised-addresses/with-address-check";
import type clientRouting from "./engines/shared/client-routing/messages.en.json";
import type { ClientRoutingEngineId } from "./engines/shared/client-routing/routing";
import type control from "./engines/shared/control/messages.en.json";
import type { HadoopEngine } from "./engines/shared/hadoop/messages";
import type { PostgresqlEngineId } from "./engines/postgresql/server/messages";
import type { RedisEngine } from "./engines/redis/server/model/server";
import type hadoop from "./engines/shared/hadoop/messages.en.json";
import type { ServerEngineId } from "./engines/shared/messages";
import type shared from "./engines/shared/messages.en.json";
import type postgresqlServer from "./engines/postgresql/server/messages.en.json";
import type redisServer from "./engines/redis/server/messages.en.json";
import type connections from "./engines/shared/connections/messages.en.json";
import type prediction from "./engines/shared/prediction/messages.en.json";
import type startCheck from "./engines/shared/start/peer-check/messages.en.json";
import type outage from "./engines/shared/start/cold-start/messages.en.json";
import type settings from "./engines/shared/settings/messages.en.json";
import type safety from "./engines/shared/safety/messages.en.json";
import type investigate from "./engines/shared/investigate/messages.en.json";
import type files from "./base/files/messages.en.json";
import type imports from "./fleet/import/messages.en.json";
import type limits from "./monitor/assess/limits/messages.en.json";
import type jobs from "./monitor/jobs/messages.en.json";
import type logs from "./monitor/logs/messages.en.json";
import type access from "./recovery/client-check/messages.en.json";
import type probe from "./remote/probe/messages.en.json";
import type readiness from "./operations/readiness/messages.en.json";
import type recovery from "./recovery/runner/messages.en.json";
import type rehearsal from "./operations/rehearsal/messages.en.json";
import type restore from "./operations/restore/messages.en.json";
import type task from "./operations/tasks/messages.en.json";
import type terminal from "./operations/terminal/messages.en.json";
import type load from "./engines/shared/load/messages.en.json";
import type consumers from "./engines/shared/consumers/messages.en.json";
import type sessions from "./engines/shared/sessions/messages.en.json";
import type incident from "./reporting/incidents/messages.en.json";
import type report from "./reporting/report/messages.en.json";
import type ssh from "./remote/ssh/messages.en.json";
import type store from "./base/store/messages.en.json";
import type verify from "./monitor/verify/messages.en.json";
import type view from "../renderer/i18n/en.json";
import type request from "./app/core/messages.en.json";
import type problems from "./monitor/problems/messages.en.json";
import type team from "./recovery/team/messages.en.json";

type Under<E extends string, M> = { [K in keyof M & string as `${E}/${K}`]: string };

type OfParts = typeof alerts &
  typeof assess &
  typeof config &
  typeof operation &
  typeof patch &
  typeof platform &
  typeof backups &
  typeof cli &
  typeof control &
  typeof discover &
  typeof files &
  typeof imports &
  typeof limits &
  typeof jobs &
  typeof logs &
  typeof access &
  typeof outage &
  typeof startCheck &
  typeof prediction &
  typeof connections &
  typeof probe &
  typeof readiness &
  typeof recovery &
  typeof rehearsal &
  typeof restore &
  typeof task &
  typeof terminal &
  typeof report &
  typeof incident &
  typeof investigate &
  typeof load &
  typeof sessions &
  typeof consumers &
  typeof request &
  typeof safety &
  typeof settings &
  typeof ssh &
  typeof store &
  typeof problems &
  typeof team &
  typeof verify &
  typeof view;

// Each engine adds its own codes in its `codes.d.ts`.
type OfEngines = Under<DaemonEngine, typeof daemons> &
  Under<ServerEngineId, typeof shared> &
  Under<ClientRoutingEngineId, typeof clientRouting> &
  Under<AdvertisingEngineId, typeof advertisedAddresses> &
  Under<HadoopEngine, typeof hadoop> &
  Under<PostgresqlEngineId, typeof postgresqlServer> &
  Under<RedisEngine, typeof redisServer>;

// Adds the codes of all message catalogues to the `MessageCodeRegistry` type, so that using a misspelled code or a code with no
// text is a compile error.
declare module "../contract/i18n/message" {
  interface MessageCodeRegistry extends OfParts, OfEngines {}
}
