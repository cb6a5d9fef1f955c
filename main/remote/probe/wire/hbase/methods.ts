// The HBase RPC methods that Evenkeel calls. The field numbers are those of the .proto files in hbase-protocol-shaded.
import type { ProtobufFields, ProtobufShape } from "../../parse/protobuf";

type Params = Readonly<Record<string, string | boolean>>;

export interface HbaseMethod {
  readonly service: "MasterService" | "HbckService" | "AdminService" | "ClientService";
  readonly encode?: (params: Params) => ProtobufFields;
  readonly response?: ProtobufShape;
}

const serverName: ProtobufShape = { host: [1, "text"], port: [2, "number"], startCode: [3, "number"] };
const tableName: ProtobufShape = { namespace: [1, "text"], name: [2, "text"] };

/**
 * A region's full name, such as `orders,16,1798615962370.cc5999508029a5e54f37169da467dc4b.`, contains a row key, which is
 * user data. Only the table and the encoded name are kept. The name of hbase:meta's region does not include its encoded name.
 */
function shortenRegionName(name: string): string {
  const encoded = name === "hbase:meta,,1" ? "1588230740" : (/\.([\da-f]{32})\.$/.exec(name)?.[1] ?? "");
  return `${name.slice(0, name.indexOf(","))},${encoded}`;
}

/** An older Master ignores the options that it does not know. `tasks` also makes it send the load of every region. */
const statusOptions = { routine: [0, 1, 3, 4, 5, 7, 8, 10, 11, 13], tasks: [12] } as const;

const clusterStatus: ProtobufShape = {
  version: [1, { text: [1, "text"] }],
  dead: [3, serverName, "repeated"],
  inTransition: [
    4,
    { spec: [1, { region: [2, "text"] }], now: [2, { info: [1, { table: [2, tableName] }], state: [2, "number"] }] },
    "repeated",
  ],
  clusterId: [5, { text: [1, "text"] }],
  master: [7, serverName],
  backups: [8, serverName, "repeated"],
  isBalancerOn: [9, "flag"],
  live: [11, serverName, "repeated"],
  tables: [
    12,
    {
      table: [1, tableName],
      regions: [2, { open: [1, "number"], split: [2, "number"], total: [5, "number"] }],
    },
    "repeated",
  ],
  tasks: [13, { description: [1, "text"], status: [2, "text"], state: [3, "number"] }, "repeated"],
  unknown: [14, serverName, "repeated"],
};

/** Encodes a server's name, such as `hb2,16020,1798615807123`. */
function encodeServerName(name: Params[string] | undefined): ProtobufFields {
  const [host = "", port, startCode] = String(name).split(",");
  return { 1: host, 2: Number(port), 3: Number(startCode) };
}

/** Encodes the regions of a comma-separated list of encoded names. */
function encodeRegions(names: Params[string] | undefined = ""): readonly ProtobufFields[] {
  return (String(names).match(/[\da-f]{10,}/g) ?? []).map((name) => ({ 1: 2, 2: name }));
}

/** Selects the rows of hbase:meta whose `info:state` is the given one. The filter's comparison 2 is "equal". */
function encodeStateFilter(state: Params[string] | undefined): ProtobufFields {
  const comparator = { 1: "org.apache.hadoop.hbase.filter.BinaryComparator", 2: { 1: { 1: String(state) } } };
  const filter = { 1: "info", 2: "state", 3: 2, 4: comparator, 5: 1, 6: 1 };
  return { 1: "org.apache.hadoop.hbase.filter.SingleColumnValueFilter", 2: filter };
}

const maxScannedRows = 1_000;

export const hbaseMethods = {
  GetClusterStatus: {
    service: "MasterService",
    encode: ({ tasks }) => ({ 1: statusOptions[tasks === true ? "tasks" : "routine"] }),
    response: { status: [1, clusterStatus] },
  },
  GetProcedures: {
    service: "MasterService",
    response: {
      procedures: [
        1,
        {
          type: [1, "text"],
          parent: [2, "number"],
          id: [3, "number"],
          submittedAt: [4, "number"],
          state: [6, "number"],
        },
        "repeated",
      ],
    },
  },
  ListDecommissionedRegionServers: { service: "MasterService", response: { servers: [1, serverName, "repeated"] } },
  /** Marks the server as draining, and starts to move its regions. */
  DecommissionRegionServers: {
    service: "MasterService",
    encode: ({ server }) => ({ 1: encodeServerName(server), 2: 1 }),
  },
  /** Removes the mark, and starts to move the listed regions to the server. */
  RecommissionRegionServer: {
    service: "MasterService",
    encode: ({ server, regions }) => ({ 1: encodeServerName(server), 2: encodeRegions(regions) }),
  },
  SetBalancerRunning: {
    service: "MasterService",
    // The synchronous call waits for a run of the balancer that is in progress.
    encode: ({ on }) => ({ 1: Number(on), 2: 1 }),
    response: { wasOn: [1, "flag"] },
  },
  Balance: { service: "MasterService", response: { ran: [1, "flag"], moves: [3, "number"] } },
  IsCatalogJanitorEnabled: { service: "MasterService", response: { isOn: [1, "flag"] } },
  ListReplicationPeers: {
    service: "MasterService",
    response: { peers: [1, { id: [1, "text"], state: [2, { isDisabled: [1, "number"] }] }, "repeated"] },
  },
  Assigns: {
    service: "HbckService",
    encode: ({ regions }) => ({ 1: encodeRegions(regions) }),
    response: { procedures: [1, "number", "repeated"] },
  },
  ScheduleServerCrashProcedure: {
    service: "HbckService",
    encode: ({ server }) => ({ 1: encodeServerName(server) }),
    response: { procedures: [1, "number", "repeated"] },
  },
  GetRegionLoad: {
    service: "AdminService",
    response: {
      regions: [
        1,
        { spec: [1, { region: [2, shortenRegionName] }], reads: [8, "number"], writes: [9, "number"] },
        "repeated",
      ],
    },
  },
  /** Lists the regions of a table that hbase:meta records in one state. The scanner is closed with the first response. */
  Scan: {
    service: "ClientService",
    encode: ({ table, state }) => ({
      1: { 1: 1, 2: "hbase:meta,,1" },
      2: {
        1: { 1: "info", 2: ["state", "splitA", "splitB"] },
        3: `${table},,`,
        4: `${table} ,,`,
        5: encodeStateFilter(state),
      },
      4: maxScannedRows,
      5: 1,
    }),
    response: {
      rows: [5, { cells: [1, { region: [1, shortenRegionName], column: [3, "text"] }, "repeated"] }, "repeated"],
    },
  },
} as const satisfies Readonly<Record<string, HbaseMethod>>;

export type HbaseMethodName = keyof typeof hbaseMethods;
