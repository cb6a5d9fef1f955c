import type { Duplex } from "node:stream";
import type { HostSshClient } from "../../../ssh/access";
import type { JmxCall } from "../../probe";
import { ServiceProtocolError } from "../../wire-error";
import { startDeadlineCountdown } from "../call-timer";
import { withDeadline } from "../deadline";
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
  type RemoteObjectRef,
  type RmiConnection,
} from "./rmi";
import { createNoPasswordError, type ServicePasswordAttempt, type ServicePasswordProvider } from "../service-login";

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
  passwords: ServicePasswordProvider,
): Promise<string> {
  const { service, target, user } = call;
  const about = { service, node: access.node };
  const remainingMs = startDeadlineCountdown(deadlineMs, passwords, access.node);
  const inTime = <T>(work: Promise<T>): Promise<T> => withDeadline(work, remainingMs(), about, () => undefined);
  const streams: Duplex[] = [];
  let isOver = false;
  const open = async (port: number): Promise<RmiConnection> => {
    const stream = await access.dial({ ...target, port }, { deadlineMs });
    streams.push(stream);
    const opened = openRmiConnection(stream, about, maxBytes);
    if (isOver) stream.destroy();
    return opened;
  };
  try {
    const server = await inTime(findJmxServer(open, target.port));
    const openClient = (credentials: Buffer): Promise<RemoteObjectRef> =>
      inTime(server.rmi.call(server.objectId, methods.newClient, [credentials], readRemoteObjectRef));
    // The password is requested only now, so that a stopped server causes no prompt.
    const { client, secret } =
      user === undefined
        ? { client: await openClient(javaNull), secret: null }
        : await logIn(openClient, { ...about, user }, await passwords.take(access.node, { service, user, target }));
    const beans = await inTime(readAndClose(server.rmi, client.objectId, call.beans));
    return JSON.stringify(call.returnsPassword === true ? [{ secret }] : { beans });
  } catch (error) {
    if (!(error instanceof RmiRefusedError)) throw error;
    if (call.returnsPassword === true)
      throw new ServiceProtocolError("statement-failed", { ...about, problem: error.message });
    return JSON.stringify({ error: error.message });
  } finally {
    isOver = true;
    for (const stream of streams) stream.destroy();
  }
}

/** Looks up the JMX server in the RMI registry on the given port and connects to it. */
async function findJmxServer(
  open: (port: number) => Promise<RmiConnection>,
  registryPort: number,
): Promise<{ readonly rmi: RmiConnection; readonly objectId: Buffer }> {
  const registry = await open(registryPort);
  const { sockets, port, objectId } = await registry.call(
    rmiRegistryObjectId,
    rmiRegistryLookupMethodId,
    [encodeStringObject("jmxrmi")],
    readRemoteObjectRef,
  );
  registry.release();
  if (sockets !== null) throw new RmiRefusedError(sockets);
  return { rmi: port === registryPort ? registry : await open(port), objectId };
}

async function logIn(
  openClient: (credentials: Buffer) => Promise<RemoteObjectRef>,
  about: { readonly service: string; readonly node: string; readonly user: string },
  tried: ServicePasswordAttempt,
): Promise<{ readonly client: RemoteObjectRef; readonly secret: string }> {
  const { secret, settle } = tried;
  let isRight: boolean | null = null;
  try {
    if (secret === null) throw createNoPasswordError(tried, about);
    const client = await openClient(encodeStringArray([about.user, secret]));
    isRight = true;
    return { client, secret };
  } catch (error) {
    if (!isJavaException(error, "java.lang.SecurityException")) throw error;
    // "Access denied" follows a correct password if the role is missing from the access file.
    isRight = error.message.includes("Access denied");
    throw new ServiceProtocolError("login-refused", { ...about, problem: error.message });
  } finally {
    settle(isRight);
  }
}

const isJavaException = (error: unknown, className: string): error is RmiRefusedError =>
  error instanceof RmiRefusedError && error.message.startsWith(className);

async function readAndClose(rmi: RmiConnection, client: Buffer, beans: JmxCall["beans"]): Promise<readonly object[]> {
  try {
    const results: object[] = [];
    for (const [pattern, attributes] of Object.entries(beans)) {
      const names = pattern.includes("*")
        ? await rmi.call(client, methods.queryNames, [encodeObjectName(pattern), javaNull, javaNull], readNames)
        : [pattern];
      for (const name of names) {
        const bean = await readBean(rmi, client, name, attributes);
        if (bean !== null) results.push(bean);
      }
    }
    return results;
  } finally {
    await rmi.call(client, methods.close, [], () => null);
    rmi.release();
  }
}

/** Returns null if the bean does not exist. Servers register many beans only on first use. */
async function readBean(
  rmi: RmiConnection,
  client: Buffer,
  name: string,
  attributes: readonly string[],
): Promise<object | null> {
  const bean: Record<string, unknown> = { name };
  for (const alternatives of attributes.map((one) => one.split("|")))
    for (const attribute of alternatives) {
      try {
        const args = [encodeObjectName(name), encodeStringObject(attribute), javaNull];
        bean[attribute] = await rmi.call(client, methods.getAttribute, args, (reader) => toJson(reader.value()));
        break;
      } catch (error) {
        if (isJavaException(error, "javax.management.InstanceNotFoundException")) return null;
        const isMissing = isJavaException(error, "javax.management.AttributeNotFoundException");
        if (!isMissing || attribute === alternatives.at(-1)) throw error;
      }
    }
  return bean;
}

const javaNull = Buffer.from([javaTypeCodes.null]);
const encodeStringObject = (value: string): Buffer =>
  Buffer.concat([Buffer.from([javaTypeCodes.text]), encodeJavaString(value)]);

function encodeStringArray(values: readonly string[]): Buffer {
  return Buffer.concat([
    Buffer.from([javaTypeCodes.array, javaTypeCodes.class]),
    encodeJavaString("[Ljava.lang.String;"),
    Buffer.from("add256e7e91d7b47", "hex"),
    // The class is serializable and has no fields, codebase or superclass. The array's length follows.
    Buffer.from([2, 0, 0, javaTypeCodes.null, javaTypeCodes.end, javaTypeCodes.null, 0, 0, 0, values.length]),
    ...values.map(encodeStringObject),
  ]);
}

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

function readNames(reader: JavaSerializationReader): readonly string[] {
  const beans = listCollectionEntries(reader.value());
  // Limit the number and length of bean names. A small response can repeat a huge name many times through
  // back-references, and each name causes further requests.
  if (beans.length > 64) throw new Error("more beans than a JVM has");
  const names = beans.flatMap((name) => requireJavaObject(name).written.find((one) => typeof one === "string") ?? []);
  if (names.some(({ length }) => length > 512)) throw new Error("a longer name than a bean has");
  return names;
}

/**
 * The limit for the size of one decoded attribute, in characters and values. Through back-references, a small response
 * can repeat a large value or contain itself.
 */
const maxDecodedSize = 4 << 20;
const maxDepth = 4;

/** Converts an attribute value: a number, a string, a list, or a map with string keys, such as `CompositeData`. */
function toJson(value: DeserializedJavaValue | undefined, depth = 0, budget = { left: maxDecodedSize }): unknown {
  budget.left -= typeof value === "string" ? value.length + 8 : 8;
  if (budget.left < 0 || depth > maxDepth) throw new Error("a larger value than an attribute has");
  if (value === null || typeof value === "string") return value;
  const { className, fields } = requireJavaObject(value);
  const convert = (inner: DeserializedJavaValue | undefined): unknown => toJson(inner, depth + 1, budget);
  const boxed = fields.get("value");
  if (typeof boxed === "number") return boxed;
  if (fields.has("contents")) return convert(fields.get("contents"));
  const entries = listCollectionEntries(value).map(convert);
  if (className.endsWith("List")) return entries;
  if (!className.endsWith("Map")) throw new Error("an attribute of an unknown type");
  return Object.fromEntries(entries.flatMap((key, at) => (at % 2 === 0 ? [[String(key), entries[at + 1]]] : [])));
}
