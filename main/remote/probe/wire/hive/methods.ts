// The requests to a metastore and a HiveServer2. Only the fields named here are kept, and none of them holds a query.
import {
  asList,
  asStruct,
  asText,
  type ThriftArguments,
  type ThriftStruct,
  type ThriftValue,
} from "../../parse/thrift";

/** Returns the method's value, or throws HiveRefusal. */
export type Invoke = (method: string, args?: ThriftArguments) => Promise<ThriftValue | undefined>;

/** The server has answered a request with an error. */
export class HiveRefusal extends Error {}

const maxErrorLength = 400;

/** Keeps the first line of a message and its innermost cause, without their packages. */
export function condenseError(text: string): string {
  const lines = text.split("\n").map((line) => line.trim().replaceAll(/\b(?:[a-z][a-z\d]*\.){2,}(?=[A-Z])/g, ""));
  const cause = lines.findLast((line) => line.startsWith("Caused by: "));
  return [lines[0] ?? "", ...(cause === undefined ? [] : [cause])]
    .map((line) => line.slice(0, maxErrorLength))
    .join(" ");
}

const errorStatus = 3;
/** HIVE_CLI_SERVICE_PROTOCOL_V8, which every server since Hive 1.2 accepts. */
const clientProtocol = 7;
const versionInfoType = 18;

/** Every response of HiveServer2 has its status in field 1. */
async function invokeWithStatus(invoke: Invoke, method: string, request: ThriftArguments): Promise<ThriftStruct> {
  const response = asStruct(await invoke(method, { 1: request }));
  const status = asStruct(response[1]);
  if (Number(status[1]) >= errorStatus) throw new HiveRefusal(condenseError(asText(status[5])));
  return response;
}

/** Opening a session needs HDFS for its scratch directory, and the lookup of a database needs the metastore. */
async function tryOutSession(invoke: Invoke, user: string): Promise<object> {
  const opened = await invokeWithStatus(invoke, "OpenSession", { 1: clientProtocol, 2: user });
  const { 1: guid, 2: secret } = asStruct(asStruct(opened[3])[1]);
  if (!Buffer.isBuffer(guid) || !Buffer.isBuffer(secret)) throw new HiveRefusal("The response has no session handle.");
  const session = { 1: { 1: { 1: guid, 2: secret } } };
  try {
    await invokeWithStatus(invoke, "GetSchemas", { ...session, 3: "default" });
    const info = await invokeWithStatus(invoke, "GetInfo", { ...session, 2: versionInfoType });
    return { version: asText(asStruct(info[2])[1]) };
  } finally {
    await invokeWithStatus(invoke, "CloseSession", session);
  }
}

/** The ID of the metastore's database was added in Hive 3.0. */
async function tryOutMetastore(invoke: Invoke): Promise<object> {
  await invoke("get_databases", { 1: "default" });
  try {
    return { databaseId: asText(await invoke("get_metastore_db_uuid")) };
  } catch (error) {
    if (error instanceof HiveRefusal && error.message.startsWith("Invalid method name")) return {};
    throw error;
  }
}

async function listCompactions(invoke: Invoke): Promise<object> {
  const entries = asList(asStruct(await invoke("show_compact", { 1: {} }))[1]).map(asStruct);
  const compactions = entries.map((one) => ({
    id: one[13],
    table: `${asText(one[1])}.${asText(one[2])}`,
    partition: asText(one[3]),
    state: asText(one[5]),
    startedAt: one[7],
    // Hive 4 added the last two fields. It can compact by a query, which the rest of the message may quote.
    error: condenseError(asText(one[14])).replace(/\b(?:INSERT|SELECT|CREATE|ALTER) .*/i, "…"),
    queuedAt: one[15],
  }));
  return { compactions };
}

const openTransactionState = 3;

async function listOpenTransactions(invoke: Invoke): Promise<object> {
  const entries = asList(asStruct(await invoke("get_open_txns_info"))[2]).map(asStruct);
  const open = entries.filter((one) => one[2] === openTransactionState);
  return {
    transactions: open.map((one) => ({ id: one[1], user: asText(one[3]), host: asText(one[4]), startedAt: one[8] })),
  };
}

export const hiveRequests = {
  "OpenSession, GetSchemas, GetInfo, CloseSession": tryOutSession,
  "get_databases, get_metastore_db_uuid": tryOutMetastore,
  show_compact: listCompactions,
  get_open_txns_info: listOpenTransactions,
} satisfies Readonly<Record<string, (invoke: Invoke, user: string) => Promise<object>>>;

export type HiveRequestName = keyof typeof hiveRequests;
