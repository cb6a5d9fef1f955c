import type { Duplex } from "node:stream";
import type { HostSshClient } from "../../ssh/access";
import type { JmxCall } from "../probe";
import { withDeadline } from "./deadline";
import {
  encodeJavaString,
  javaTypeCodes,
  type JavaSerializationReader,
  type DeserializedJavaValue,
} from "./java-objects";
import {
  rmiRegistryLookupMethodId,
  computeRmiMethodId,
  requireJavaObject,
  openRmiConnection,
  readRemoteObjectRef,
  RmiRefusedError,
  rmiRegistryObjectId,
  type RmiConnection,
} from "./rmi";

const [objectNameType, subjectType] = ["Ljavax/management/ObjectName;", "Ljavax/security/auth/Subject;"];

/**
 * The RMI identifiers of the JMX methods that this client calls. None of these methods can set an attribute or invoke
 * an MBean operation.
 */
const methods = {
  newClient: computeRmiMethodId("newClient(Ljava/lang/Object;)Ljavax/management/remote/rmi/RMIConnection;"),
  queryNames: computeRmiMethodId(
    `queryNames(${objectNameType}Ljava/rmi/MarshalledObject;${subjectType})Ljava/util/Set;`,
  ),
  getAttribute: computeRmiMethodId(`getAttribute(${objectNameType}Ljava/lang/String;${subjectType})Ljava/lang/Object;`),
  close: computeRmiMethodId("close()V"),
};

/** Reads JMX bean attributes without a local JVM. The connections are closed when the call ends. */
export async function readJmxBeans(
  access: HostSshClient,
  call: JmxCall,
  deadlineMs: number,
  maxBytes: number,
): Promise<string> {
  const about = { service: call.service, node: access.node };
  const streams: Duplex[] = [];
  let isOver = false;
  const open = async (port: number): Promise<RmiConnection> => {
    const stream = await access.dial({ ...call.target, port }, { deadlineMs });
    streams.push(stream);
    const opened = openRmiConnection(stream, about, maxBytes);
    if (isOver) stream.destroy();
    return opened;
  };
  try {
    return JSON.stringify({
      beans: await withDeadline(connectAndRead(open, call), deadlineMs, about, () => undefined),
    });
  } catch (error) {
    if (error instanceof RmiRefusedError) return JSON.stringify({ error: error.message });
    throw error;
  } finally {
    isOver = true;
    for (const stream of streams) stream.destroy();
  }
}

/**
 * Looks up the JMX server in the RMI registry on the configured port, connects to it and reads the requested bean
 * attributes.
 */
async function connectAndRead(
  open: (port: number) => Promise<RmiConnection>,
  { target, beans }: JmxCall,
): Promise<readonly object[]> {
  const registry = await open(target.port);
  const server = await registry.call(
    rmiRegistryObjectId,
    rmiRegistryLookupMethodId,
    [encodeStringObject("jmxrmi")],
    readRemoteObjectRef,
  );
  registry.release();
  if (server.sockets !== null) throw new RmiRefusedError(server.sockets);
  const rmi = server.port === target.port ? registry : await open(server.port);
  const { objectId } = await rmi.call(server.objectId, methods.newClient, [javaNull], readRemoteObjectRef);
  try {
    return await readAttributes(rmi, objectId, beans);
  } finally {
    await rmi.call(objectId, methods.close, [], () => null);
    rmi.release();
  }
}

async function readAttributes(rmi: RmiConnection, client: Buffer, beans: JmxCall["beans"]): Promise<readonly object[]> {
  const results: object[] = [];
  for (const [pattern, attributes] of Object.entries(beans)) {
    const names = pattern.includes("*")
      ? await rmi.call(client, methods.queryNames, [encodeObjectName(pattern), javaNull, javaNull], readNames)
      : [pattern];
    for (const name of names) {
      const bean: Record<string, unknown> = { name };
      for (const one of attributes)
        bean[one] = await rmi.call(
          client,
          methods.getAttribute,
          [encodeObjectName(name), encodeStringObject(one), javaNull],
          readAttributeValue,
        );
      results.push(bean);
    }
  }
  return results;
}

const javaNull = Buffer.from([javaTypeCodes.null]);
const encodeStringObject = (value: string): Buffer =>
  Buffer.concat([Buffer.from([javaTypeCodes.text]), encodeJavaString(value)]);

function encodeObjectName(name: string): Buffer {
  return Buffer.concat([
    Buffer.from([javaTypeCodes.object, javaTypeCodes.class]),
    encodeJavaString("javax.management.ObjectName"),
    Buffer.from("0f03a71beb6d15cf", "hex"),
    // The last bytes of the serialized Java class descriptor. They say that the class has a writeObject method and has
    // no fields, codebase or superclass.
    Buffer.from([3, 0, 0, javaTypeCodes.null, javaTypeCodes.end, javaTypeCodes.null]),
    encodeStringObject(name),
    Buffer.from([javaTypeCodes.end]),
  ]);
}

/** Returns the elements of a Java collection. For a map, keys and values alternate. */
function listCollectionEntries(collection: DeserializedJavaValue | undefined): readonly DeserializedJavaValue[] {
  return requireJavaObject(collection).written.filter((one) => !Buffer.isBuffer(one));
}

function readNames(answer: JavaSerializationReader): readonly string[] {
  const beans = listCollectionEntries(answer.value());
  // Limit the number and length of bean names. A small response can repeat a huge name many times through
  // back-references, and each name causes further requests.
  if (beans.length > 64) throw new Error("more beans than a JVM has");
  const names = beans.flatMap((name) => requireJavaObject(name).written.find((one) => typeof one === "string") ?? []);
  if (names.some(({ length }) => length > 512)) throw new Error("a longer name than a bean has");
  return names;
}

/** Reads an attribute value: an integer, or a map of named integers (`CompositeData`). */
function readAttributeValue(answer: JavaSerializationReader): unknown {
  const value = answer.value();
  if (value === null) return null;
  const contents = requireJavaObject(value).fields.get("contents");
  if (contents === undefined) return unboxNumber(value);
  const entries = listCollectionEntries(contents);
  return Object.fromEntries(
    entries.flatMap((key, at) => (typeof key === "string" ? [[key, unboxNumber(entries[at + 1])]] : [])),
  );
}

function unboxNumber(boxed: DeserializedJavaValue | undefined): number {
  const value = requireJavaObject(boxed).fields.get("value");
  if (typeof value !== "number") throw new Error("no number where one belongs");
  return value;
}
