// The ports through which a member of Galera or Group Replication joins again. Those of a state transfer are idle until then.
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import type { Probe } from "../../../../remote/probe/probe";
import type { ConnectionNeed, PeerConnection } from "../../../api/connections";
import type { PlanLookup } from "../../../api/recovery";
import { hasOwnNetwork } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { findGroupMemberServer, getGroupView, getMembership, listClusteredServers } from "../../model/groups";
import { parseOnlyRow, removePort } from "../../reading/server-state";
import { getPeerAddress } from "../logins";
import { buildMysqlLogin } from "../../settings";
import { findServerByAddress, type MysqlServer, type MysqlSnapshot } from "../../snapshot";

type Address = PeerConnection["address"];
type Variables = ReadonlyMap<string, string>;

/** SHOW VARIABLES would cut off the provider's options. */
const galeraStatement = `SELECT @@global.wsrep_provider_options AS options, @@global.wsrep_cluster_address AS seeds,
 @@global.wsrep_sst_receive_address AS sst_address, @@global.wsrep_sst_method AS sst_method, @@global.wsrep_node_address AS node_address`;
const groupStatement =
  "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('group_replication_local_address', 'group_replication_communication_stack')";

const defaultGaleraPort = 4567;
const defaultSstPort = 4444;

/** A member that is not in sync may be receiving a state transfer, which a test connection would break. */
export function listClusterConnections(
  snapshot: MysqlSnapshot,
  server: MysqlServer,
  lookUp: PlanLookup,
): readonly ConnectionNeed[] {
  const synced = listClusteredServers(snapshot).filter((one) => getMembership(one)?.kind === "synced");
  const peers = synced.filter((one) => one !== server);
  if (!synced.includes(server) || peers.length === 0) return [];
  return (server.clustering === "galera" ? listGaleraNeeds : listGroupNeeds)(snapshot, server, peers, lookUp);
}

/** One seed is enough, since members relay for each other. Any peer may be the donor, which connects to both ports. */
function listGaleraNeeds(
  { servers }: MysqlSnapshot,
  server: MysqlServer,
  peers: readonly MysqlServer[],
  lookUp: PlanLookup,
): readonly ConnectionNeed[] {
  return withVariables(server, server, lookUp, (variables) => {
    const get = (name: string): string => variables.get(name) ?? "";
    const seeds = get("seeds")
      .replaceAll(/^\w+:\/\/|\?.*/g, "")
      .split(",")
      .filter((seed) => seed.trim() !== "")
      .flatMap((seed) => {
        const address = parseAddress(seed, defaultGaleraPort);
        const peer = findServerByAddress(servers, server.node, address.host, null);
        return peer === null || peers.includes(peer) ? connect(server, peer?.member ?? address.host, address) : [];
      });
    const transfers = peers.flatMap((donor) =>
      listTransferAddresses(get).map((address) => ({ ...connect(donor, server.member, address), mayBeClosed: true })),
    );
    return [{ connections: seeds, neededPeerCount: 1 }, { connections: transfers }];
  });
}

function listTransferAddresses(get: (name: string) => string): readonly Address[] {
  const baseHost = get("base_host");
  const incremental = parseAddress(get("ist.recv_addr") || baseHost, Number(get("base_port") || defaultGaleraPort) + 1);
  const isAutomatic = /^(?:auto)?$/i.test(get("sst_address"));
  const full = isAutomatic
    ? { host: removePort(get("node_address")) || baseHost, port: defaultSstPort }
    : parseAddress(get("sst_address"), defaultSstPort);
  const usesOwnPort = !["mysqldump", "skip"].includes(get("sst_method"));
  return [incremental, ...(usesOwnPort ? [full] : [])].filter(({ host }) => host !== "");
}

/** Every member must reach every other. Distributed recovery then needs one donor's port for clients. */
function listGroupNeeds(
  snapshot: MysqlSnapshot,
  server: MysqlServer,
  peers: readonly MysqlServer[],
  lookUp: PlanLookup,
): readonly ConnectionNeed[] {
  const join = (from: MysqlServer, to: MysqlServer): readonly ConnectionNeed[] =>
    withVariables(to, from, lookUp, (variables) => {
      const address = parseAddress(variables.get("group_replication_local_address") ?? "", 0);
      const protocol = variables.get("group_replication_communication_stack") === "MYSQL" ? "mysql" : undefined;
      return [{ connections: [{ ...connect(from, to.member, address), protocol }] }];
    });
  const donors = (getGroupView(server) ?? []).flatMap((entry): readonly PeerConnection[] => {
    const donor = findGroupMemberServer(snapshot, server, entry);
    if (donor === null || entry.port === null || !peers.includes(donor)) return [];
    return [{ ...connect(server, donor.member, { host: entry.host, port: entry.port }), protocol: "mysql" }];
  });
  return [
    ...peers.flatMap((peer) => [...join(server, peer), ...join(peer, server)]),
    { connections: donors, neededPeerCount: 1 },
  ];
}

/** If the addresses cannot be read, `from` gets a connection that says why it was not tried. */
function withVariables(
  server: MysqlServer,
  from: MysqlServer,
  lookUp: PlanLookup,
  list: (variables: Variables) => readonly ConnectionNeed[],
): readonly ConnectionNeed[] {
  const reading = lookUp(server.node, createVariablesProbe(server));
  if (reading === null) return [];
  if (reading.kind === "value") return list(reading.value);
  const tryLogin = () => ({ kind: "untried", cause: reading.reason }) as const;
  const connection = connect(from, server.member, getPeerAddress(server));
  return [{ connections: [{ ...connection, protocol: "mysql", isIndirect: true, tryLogin }] }];
}

function createVariablesProbe({ clustering, memberConfig }: MysqlServer): Probe<Variables> {
  const login = buildMysqlLogin(memberConfig.settings);
  return clustering === "galera"
    ? { ask: { kind: "mysql", login, statement: galeraStatement }, parse: parseGaleraVariables }
    : { ask: { kind: "mysql", login, statement: groupStatement }, parse: parseGroupVariables };
}

/** The options look like `base_dir = /var/lib/mysql/; base_host = 10.0.0.5; base_port = 4567; …`. */
function parseGaleraVariables(text: string): Variables {
  const row = parseOnlyRow("the addresses of Galera", text);
  const get = (name: string): string => row.textOrNull(name) ?? "";
  const options = [...get("options").matchAll(/([\w.]+) = ([^;]*)/g)].map(
    ([, name = "", value = ""]) => [name, value] as const,
  );
  return new Map([
    ...options,
    ...["seeds", "sst_address", "sst_method", "node_address"].map((name) => [name, get(name)] as const),
  ]);
}

function parseGroupVariables(text: string): Variables {
  const rows = parseSqlRows("the address in the group", text);
  return new Map(rows.map((row) => [row.text("Variable_name"), row.text("Value")]));
}

/** Parses `10.0.0.5`, `db-1:4568` or `tcp://[::1]:4568`. */
function parseAddress(text: string, defaultPort: number): Address {
  const address = text.trim().replace(/^\w+:\/\//, "");
  const port = /^(?:\[.*\]|[^:]*):(\d+)$/.exec(address)?.[1];
  return port === undefined
    ? { host: address.replace(/^\[|\]$/g, ""), port: defaultPort }
    : { host: removePort(address), port: Number(port) };
}

function connect(from: MysqlServer, to: string, address: Address): PeerConnection {
  return { from, to, address, isIndirect: hasOwnNetwork(parseServiceControl(from.memberConfig.settings.control)) };
}
