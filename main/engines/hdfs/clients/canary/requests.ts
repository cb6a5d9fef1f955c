// The canary sets an extended attribute of one directory for each slot. That is one edit in the journal. A file would
// leave a block to delete, and several lines in the logs of the NameNode and each DataNode.
import { formatHostAndPort } from "../../../../remote/probe/parse/connection-outcomes";
import { parseJsonObject } from "../../../../remote/probe/parse/json";
import { decodeProtobufFields, type ProtobufFields } from "../../../../remote/probe/parse/protobuf";
import type { HadoopCall, HadoopLogin } from "../../../../remote/probe/probe";
import { readServerError } from "../../../../remote/probe/parse/server-error";
import { canaryName, type CanarySender, type CanaryServer } from "../../../api/clients";
import { chooseClientHost, createMissingObjectError } from "../../../shared/canary/answers";
import { parseAddress } from "../../../shared/hadoop/configuration";
import { buildHdfsRpcLogin } from "../../settings";
import type { NameNode } from "../../snapshot";

export const canaryDirectory = `/${canaryName}`;
/** For a user whom its host does not know, a NameNode starts a process and logs a warning twice a minute. */
export const canaryUser = "nobody";

const userNamespace = 0;
const createOrReplace = 3;

export function buildClientCall(login: HadoopLogin, method: string, request: ProtobufFields): HadoopCall {
  return { kind: "hadoop", login, protocol: "org.apache.hadoop.hdfs.protocol.ClientProtocol", method, request };
}

function isException(error: unknown, name: string): boolean {
  return readServerError(error)?.problem.startsWith(`${name}:`) === true;
}

/** The response has the directory's only attribute in field 1. It is short and in ASCII, so it survives as text. */
function parseToken(text: string): string | null {
  const attribute = parseJsonObject("the canary's attribute", text).textOrNull("1");
  return attribute === null ? null : (decodeProtobufFields(Buffer.from(attribute)).get(3)?.toString() ?? null);
}

export function createAttributeServer({ member, node, memberConfig }: NameNode): CanaryServer {
  const { settings } = memberConfig;
  const { host, port } = parseAddress(settings.name, settings.port);
  const target = { kind: "tcp", host: chooseClientHost([host], settings.host), port } as const;
  const login = { ...buildHdfsRpcLogin(memberConfig), target, user: canaryUser };
  const ask = (send: CanarySender, method: string, slot: number, rest: ProtobufFields = {}): Promise<string> =>
    send(buildClientCall(login, method, { 1: `${canaryDirectory}/${slot}`, ...rest })).catch((error: unknown) => {
      throw isException(error, "FileNotFoundException") ? createMissingObjectError() : error;
    });
  return {
    member,
    node,
    address: formatHostAndPort(target),
    read: async (send, slot) => {
      try {
        return { token: parseToken(await ask(send, "getXAttrs", slot)), acceptsWrites: true };
      } catch (error) {
        if (isException(error, "StandbyException")) return { token: null, acceptsWrites: false };
        throw error;
      }
    },
    write: async (send, slot, token) =>
      void (await ask(send, "setXAttr", slot, { 2: { 1: userNamespace, 2: "token", 3: token }, 3: createOrReplace })),
  };
}
