import type { HostSshClient } from "../../../ssh/access";
import { addLengthPrefix, decodeProtobufMessage, encodeProtobufFields, readLengthPrefixed } from "../../parse/protobuf";
import type { HbaseCall } from "../../probe";
import { ServiceProtocolError } from "../../wire-error";
import { buildPacket, decodeOrThrow, exchangePackets } from "../hadoop";
import type { ServiceErrorContext } from "../stream-guard";
import { hbaseMethods, type HbaseMethod } from "./methods";

/** RPC version 0 and simple authentication, with which the server trusts the given user name. */
const preamble = Buffer.concat([Buffer.from("HBas"), Buffer.from([0, 0x50])]);

/** Sends one RPC call to a Master or a RegionServer, as the HBase shell does, but without starting a JVM. */
export async function sendHbaseRpc(
  access: HostSshClient,
  call: HbaseCall,
  deadlineMs: number,
  maxBytes: number,
  beforeSend: () => void,
): Promise<string> {
  const packet = await exchangePackets(access, call.login, buildRequest(call), { deadlineMs, maxBytes, beforeSend });
  return decodeResponse(packet, call, { service: call.login.service, node: access.node });
}

function buildRequest({ login, method, params = {} }: HbaseCall): Buffer {
  const { service, encode }: HbaseMethod = hbaseMethods[method];
  const header = encodeProtobufFields({ 1: 0, 3: method, 4: 1 });
  return Buffer.concat([
    preamble,
    buildPacket(encodeProtobufFields({ 1: { 1: login.user }, 2: service })),
    buildPacket(addLengthPrefix(header), addLengthPrefix(encodeProtobufFields(encode?.(params) ?? {}))),
  ]);
}

function decodeResponse(packet: Buffer, { login, method }: HbaseCall, about: ServiceErrorContext): string {
  const { response = {} }: HbaseMethod = hbaseMethods[method];
  const { inside, after } = decodeOrThrow(about, () => readLengthPrefixed(packet));
  const { exception } = decodeOrThrow(about, () =>
    decodeProtobufMessage(inside, { exception: [2, { trace: [2, "text"] }] }),
  );
  if (exception === undefined)
    return JSON.stringify(
      decodeOrThrow(about, () => decodeProtobufMessage(readLengthPrefixed(after).inside, response)),
    );
  // The trace starts with a line such as `org.apache.hadoop.hbase.PleaseHoldException: Master is initializing`.
  const { trace = "" } = exception as { readonly trace?: string };
  const problem = (trace.split("\n")[0] ?? "").replace(/^(?:[a-z\d]+\.)+/, "");
  if (problem.startsWith("AccessDeniedException"))
    throw new ServiceProtocolError("permission-denied", { ...about, user: login.user, problem });
  throw new ServiceProtocolError("statement-failed", { ...about, problem });
}
