// Where the largest parts of a Redis server's totals come from.
import { createMessage } from "../../../../../contract/i18n/message";
import { sumBy } from "../../../../../contract/logic/activity";
import { groupBy } from "../../../../../contract/logic/lists";
import { divideTotal } from "../../../../../contract/logic/parts";
import type { Breakdown } from "../../../../../contract/model/parts";
import type { PartsInquiry, PartsReader, Totals, TotalsTable } from "../../../api/totals";
import { readClientConnections, readClientTraffic, readWaitingClients } from "../../../shared/load/client-sockets";
import { describeConnections, listOldestOfEach, prefixTotals } from "../../../shared/load/totals";
import { readRefusedLogins } from "../activity/acl-log";
import { createClientListProbe, nameClient } from "../activity/clients";
import { isClientCommand } from "../activity/commands";
import { readKeyPatterns } from "../activity/key-patterns";
import type { RedisTopology } from "./diagnostics";
import type messages from "../messages.en.json";
import type { RedisServer } from "../model/server";

type Reader = (inquiry: PartsInquiry<unknown>, server: RedisServer) => Promise<readonly Breakdown[]>;

/** A sentinel names its connections `sentinel-1a2b3c4d-cmd` and `sentinel-1a2b3c4d-pubsub`. */
const sentinelConnectionName = /^sentinel-\w{8}-(?:cmd|pubsub)$/;
const minIdleSeconds = 10;
/** Every connection has some kilobytes of buffers. */
const minBufferBytes = 1 << 20;

/** The kernel still names the hosts if the server admits nobody. */
const readConnections: Reader = async (inquiry, server) => {
  const clients = await inquiry.read(createClientListProbe(server));
  if (clients.kind !== "value") return readClientConnections(inquiry);
  const parts = groupBy(clients.value, nameClient).map((same) => {
    const idle = same.filter(({ idleSeconds }) => idleSeconds >= minIdleSeconds);
    return describeConnections(nameClient(same[0]), same.length, idle.length);
  });
  return [divideTotal(createMessage("parts/connections", { member: server.member }), "count", parts)];
};

/** Redis counts errors by command only, so a client's last command ties it to them. */
const readRecentClients: Reader = async (inquiry, server) => {
  const title = createMessage("parts/recent-clients", { member: server.member });
  const clients = await inquiry.read(createClientListProbe(server));
  if (clients.kind !== "value") return [{ title, reason: clients.reason }];
  const parts = clients.value
    .filter(({ idleSeconds, command }) => idleSeconds <= 1 && isClientCommand({ name: command }))
    .filter(({ name }) => !sentinelConnectionName.test(name))
    .map((one) => ({
      name: nameClient(one),
      amount: 1,
      note: createMessage("parts/note.command", { command: one.command }),
    }));
  return [divideTotal(title, "count", parts)];
};

const readBuffers: Reader = async (inquiry, server) => {
  const title = createMessage("parts/client-memory", { member: server.member });
  const clients = await inquiry.read(createClientListProbe(server));
  if (clients.kind !== "value") return [{ title, reason: clients.reason }];
  const parts = clients.value.map((one) => ({
    name: nameClient(one),
    amount: one.outputBytes + one.inputBytes,
    ...(one.isReplica && { note: createMessage("parts/note.replica") }),
  }));
  return sumBy(parts, ({ amount }) => amount) < minBufferBytes ? [] : [divideTotal(title, "bytes", parts)];
};

/** Redis does not record who has paused it, but that client may have sent nothing since. */
const readPausers: Reader = async (inquiry, server) => {
  const title = createMessage("parts/pausers", { member: server.member });
  const clients = await inquiry.read(createClientListProbe(server));
  if (clients.kind !== "value") return [{ title, reason: clients.reason }];
  const parts = clients.value
    .filter(({ command, subcommand }) => command === "CLIENT" && subcommand === "PAUSE")
    .map((one) => ({ name: nameClient(one), amount: one.idleSeconds * 1_000 }));
  return parts.length === 0 ? [] : [divideTotal(title, "duration", listOldestOfEach(parts), null)];
};

export function createRedisServerTotals<S>({ engine, listServers }: RedisTopology<S>): TotalsTable<S> {
  const bind =
    (reader: Reader): PartsReader<S> =>
    (inquiry) => {
      const server = listServers(inquiry.snapshot).find(({ member }) => member === inquiry.server.member);
      return server === undefined ? Promise.resolve([]) : reader(inquiry, server);
    };
  const connections = bind(readConnections);
  const logins = [bind(readRefusedLogins), readClientConnections] as const;
  const memory = [bind(readKeyPatterns), bind(readBuffers), readClientTraffic] as const;
  const own: Totals<keyof typeof messages, S> = {
    ClientsNearLimit: [connections],
    ConnectionsRejected: [connections],
    ConnectionsUsedUp: [readClientConnections],
    ForkSlow: "indivisible",
    KeysEvicted: memory,
    MemoryNearLimit: memory,
    RemoteClientsRefused: "indivisible",
    ReplicaLagging: ["leader-writes"],
    ScriptRuns: [readWaitingClients],
    SlowCommands: ["work"],
    WritesPaused: [bind(readPausers)],
    WritesRefused: "indivisible",
  };
  return {
    ...prefixTotals(engine, own),
    "access/LoginsRefused": logins,
    "assess/LoginsFailing": logins,
    "assess/RequestsFailing": [readClientTraffic, bind(readRecentClients), "failures"],
  };
}
