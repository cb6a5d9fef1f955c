// The requests that a node has coordinated since it started.
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { type Counts, sumOver } from "../../shared/load/increases";

export interface ScopeTotals {
  /** Failed requests are counted and timed too. */
  readonly count: number;
  readonly tookMicroseconds: number;
  readonly errors: Counts;
}

/** The node counts no invalid statement, so only the difference of these counts shows one. */
export interface MessageCounts {
  /** Every message of the native protocol, including handshakes, heartbeats and preparations. */
  readonly receivedCount: number;
  /** The statements that were parsed and passed on for execution, without batches that came as one message. */
  readonly parsedCount: number;
  readonly connectionCount: number;
}

export interface ClientRequests {
  readonly messages: MessageCounts | null;
  readonly byScope: ReadonlyMap<string, ScopeTotals>;
  /** The range reads of the system tables that polls read. Virtual tables are not coordinated. */
  readonly ownScanCount: number;
  readonly refusedLoginCount: number | undefined;
  /** The writes above `max_mutation_size`, which are counted from 4.0 on. */
  readonly oversizedCount: number | undefined;
}

/** `CASRead` is left out, because a serial read also counts as `Read`. */
const scopes = ["Read", "Write", "RangeSlice", "CASWrite"];
const errorNames = ["Timeouts", "Failures", "Unavailables"];
const polledTables = [
  "keyspace=system,scope=local",
  "keyspace=system,scope=peers",
  "keyspace=system,scope=peers_v2",
  "keyspace=system_schema,scope=keyspaces",
  "keyspace=system_schema,scope=tables",
  "keyspace=system_distributed,scope=parent_repair_history",
];

const nameRequestBean = (scope: string, name: string): string =>
  `org.apache.cassandra.metrics:type=ClientRequest,scope=${scope},name=${name}`;
const ownScanBeans = polledTables.map(
  (table) => `org.apache.cassandra.metrics:type=Table,${table},name=CoordinatorScanLatency`,
);
const refusedLoginsBean = "org.apache.cassandra.metrics:type=Client,name=AuthFailure";

const oversizedBean = "org.apache.cassandra.metrics:type=CommitLog,name=OverSizedMutations";
const receivedBean =
  "org.apache.cassandra.metrics:type=ThreadPools,path=transport,scope=Native-Transport-Requests,name=CompletedTasks";
const connectionsBean = "org.apache.cassandra.metrics:type=Client,name=connectedNativeClients";
const parsedBeans = ["Regular", "Prepared"].map(
  (kind) => `org.apache.cassandra.metrics:type=CQL,name=${kind}StatementsExecuted`,
);

/** The attributes by bean. Those that are compared with each other are read together. */
export const clientRequestBeans = Object.fromEntries<readonly string[]>([
  ...[connectionsBean, receivedBean].map((name) => [name, ["Value"]] as const),
  ...listCounterBeans().map((name) => [name, ["Count"]] as const),
]);

function listCounterBeans(): readonly string[] {
  return [
    ...parsedBeans,
    ...scopes.flatMap((scope) =>
      ["Latency", "TotalLatency", ...errorNames].map((name) => nameRequestBean(scope, name)),
    ),
    ...ownScanBeans,
    refusedLoginsBean,
    oversizedBean,
  ];
}

/** `{"name":"org.apache.cassandra.metrics:type=ClientRequest,scope=Read,name=Latency","Count":120}` */
export function readClientRequests(beans: readonly JsonFieldReader[]): ClientRequests {
  const byName = new Map(beans.map((bean) => [bean.text("name"), bean]));
  const totals = scopes.flatMap((scope) => {
    const timer = byName.get(nameRequestBean(scope, "Latency"));
    const total = byName.get(nameRequestBean(scope, "TotalLatency"));
    if (timer === undefined || total === undefined) return [];
    const errors = errorNames.flatMap((name) => {
      const bean = byName.get(nameRequestBean(scope, name));
      return bean === undefined ? [] : [[name, bean.count("Count")] as const];
    });
    return [
      [
        scope,
        { count: timer.count("Count"), tookMicroseconds: total.number("Count"), errors: new Map(errors) },
      ] as const,
    ];
  });
  return {
    messages: readMessageCounts(byName),
    byScope: new Map(totals),
    ownScanCount: sumOver(ownScanBeans, (name) => byName.get(name)?.count("Count") ?? 0),
    refusedLoginCount: byName.get(refusedLoginsBean)?.count("Count"),
    oversizedCount: byName.get(oversizedBean)?.count("Count"),
  };
}

function readMessageCounts(byName: ReadonlyMap<string, JsonFieldReader>): MessageCounts | null {
  const [received, connections] = [byName.get(receivedBean), byName.get(connectionsBean)];
  const parsed = parsedBeans.flatMap((name) => byName.get(name) ?? []);
  if (received === undefined || connections === undefined || parsed.length < parsedBeans.length) return null;
  return {
    receivedCount: received.count("Value"),
    parsedCount: sumOver(parsed, (bean) => bean.count("Count")),
    connectionCount: connections.count("Value"),
  };
}
