// The canary sets one znode for each slot.
import { formatHostAndPort } from "../../../../remote/probe/parse/connection-outcomes";
import { parseJsonObject, type JsonFieldReader } from "../../../../remote/probe/parse/json";
import type { ZookeeperCall } from "../../../../remote/probe/probe";
import { canaryName, type CanarySender, type CanaryServer } from "../../../api/clients";
import {
  chooseClientHost,
  chooseTls,
  createDenial,
  createMissingObjectError,
  createRefusal,
} from "../../../shared/canary/answers";
import { isInContainer } from "../../../shared/start/server-files/read";
import type { ZookeeperServer } from "../../snapshot";

export const canaryPath = `/${canaryName}`;

/** With `syncsFirst`, the server catches up with its leader before a read. Without, it returns what it holds. */
export function createZnodeServer(
  server: ZookeeperServer,
  all: readonly ZookeeperServer[],
  syncsFirst: boolean,
): CanaryServer {
  const { member, node } = server;
  const { host, port, quorumAddress } = server.memberConfig.settings;
  const hosts = isInContainer(server) ? [quorumAddress] : [host, quorumAddress];
  const target = { kind: "tcp", host: chooseClientHost(hosts, host), port } as const;
  const address = formatHostAndPort(target);
  let version = 0;

  async function ask(send: CanarySender, slot: number, request: ZookeeperCall["request"]): Promise<JsonFieldReader> {
    const where = { service: "ZooKeeper", target, tls: chooseTls(server, all, send), path: `${canaryPath}/${slot}` };
    // Reads are counted by namespace, and the canary's is left out there.
    const text = await send({ kind: "zookeeper", ...where, request }, request.name === "set" ? [member] : []);
    const reply = parseJsonObject("the canary's znode", text);
    const error = reply.textOrNull("error");
    if (error === null) return reply;
    if (error === "NoNode") throw createMissingObjectError();
    throw (["NoAuth", "SessionClosedRequireAuthScheme"].includes(error) ? createDenial : createRefusal)(address, error);
  }

  return {
    member,
    node,
    address,
    read: async (send, slot) => {
      const reply = await ask(send, slot, { name: "get", syncsFirst });
      version = reply.number("version");
      return { token: reply.text("data") || null, acceptsWrites: true };
    },
    // A deposed leader answers `sync` without a quorum. Only a write that requires the version proves that the read was current.
    write: async (send, slot, data) => void (await ask(send, slot, { name: "set", data, version })),
  };
}
