import type { Duplex } from "node:stream";
import type { NodeAccess } from "../../ssh/access";
import type { JmxCall } from "../probe";
import { withDeadline } from "./deadline";
import { javaText, tags, type JavaReader, type JavaValue } from "./java-objects";
import { lookup, methodOf, objectOf, openRmi, readRemote, Refusal, registryId, type Rmi } from "./rmi";

const [ofBean, asWhom] = ["Ljavax/management/ObjectName;", "Ljavax/security/auth/Subject;"];

/** The only remote methods that are implemented. None of them can set an attribute or invoke an operation. */
const methods = {
  newClient: methodOf("newClient(Ljava/lang/Object;)Ljavax/management/remote/rmi/RMIConnection;"),
  queryNames: methodOf(`queryNames(${ofBean}Ljava/rmi/MarshalledObject;${asWhom})Ljava/util/Set;`),
  getAttribute: methodOf(`getAttribute(${ofBean}Ljava/lang/String;${asWhom})Ljava/lang/Object;`),
  close: methodOf("close()V"),
};

/** Reads JMX bean attributes without a local JVM. The connections are closed when the call ends. */
export async function readBeans(
  access: NodeAccess,
  call: JmxCall,
  deadlineMs: number,
  maxBytes: number,
): Promise<string> {
  const about = { service: call.service, node: access.node };
  const streams: Duplex[] = [];
  let isOver = false;
  const open = async (port: number): Promise<Rmi> => {
    const stream = await access.dial({ ...call.target, port }, { deadlineMs });
    streams.push(stream);
    const opened = openRmi(stream, about, maxBytes);
    if (isOver) stream.destroy();
    return opened;
  };
  try {
    return JSON.stringify({ beans: await withDeadline(asClient(open, call), deadlineMs, about, () => undefined) });
  } catch (error) {
    if (error instanceof Refusal) return JSON.stringify({ error: error.message });
    throw error;
  } finally {
    isOver = true;
    for (const stream of streams) stream.destroy();
  }
}

/** The configured JMX port is an RMI registry, which returns the port of the actual JMX server. */
async function asClient(open: (port: number) => Promise<Rmi>, { target, beans }: JmxCall): Promise<readonly object[]> {
  const registry = await open(target.port);
  const server = await registry.call(registryId, lookup, [text("jmxrmi")], readRemote);
  registry.release();
  if (server.sockets !== null) throw new Refusal(server.sockets);
  const rmi = server.port === target.port ? registry : await open(server.port);
  const { objectId } = await rmi.call(server.objectId, methods.newClient, [nothing], readRemote);
  try {
    return await attributesOf(rmi, objectId, beans);
  } finally {
    await rmi.call(objectId, methods.close, [], () => null);
    rmi.release();
  }
}

async function attributesOf(rmi: Rmi, client: Buffer, beans: JmxCall["beans"]): Promise<readonly object[]> {
  const told: object[] = [];
  for (const [pattern, attributes] of Object.entries(beans)) {
    const names = pattern.includes("*")
      ? await rmi.call(client, methods.queryNames, [beanName(pattern), nothing, nothing], readNames)
      : [pattern];
    for (const name of names) {
      const bean: Record<string, unknown> = { name };
      for (const one of attributes)
        bean[one] = await rmi.call(client, methods.getAttribute, [beanName(name), text(one), nothing], readFigures);
      told.push(bean);
    }
  }
  return told;
}

const nothing = Buffer.from([tags.null]);
const text = (said: string): Buffer => Buffer.concat([Buffer.from([tags.text]), javaText(said)]);

function beanName(name: string): Buffer {
  return Buffer.concat([
    Buffer.from([tags.object, tags.class]),
    javaText("javax.management.ObjectName"),
    Buffer.from("0f03a71beb6d15cf", "hex"),
    // The rest of the class descriptor: the class has a writeObject method, no fields, no codebase and no superclass.
    Buffer.from([3, 0, 0, tags.null, tags.end, tags.null]),
    text(name),
    Buffer.from([tags.end]),
  ]);
}

/** Returns the elements of a Java collection. For a map, keys and values alternate. */
function entriesOf(collection: JavaValue | undefined): readonly JavaValue[] {
  return objectOf(collection).written.filter((one) => !Buffer.isBuffer(one));
}

function readNames(answer: JavaReader): readonly string[] {
  const beans = entriesOf(answer.value());
  // Limit the number and length of names, because a five-byte reference can repeat a name of any size, and every name
  // is scanned and queried.
  if (beans.length > 64) throw new Error("more beans than a JVM has");
  const names = beans.flatMap((name) => objectOf(name).written.find((one) => typeof one === "string") ?? []);
  if (names.some(({ length }) => length > 512)) throw new Error("a longer name than a bean has");
  return names;
}

/** Reads an attribute value: an integer, or a map of named integers (`CompositeData`). */
function readFigures(answer: JavaReader): unknown {
  const value = answer.value();
  if (value === null) return null;
  const contents = objectOf(value).fields.get("contents");
  if (contents === undefined) return numberOf(value);
  const entries = entriesOf(contents);
  return Object.fromEntries(
    entries.flatMap((key, at) => (typeof key === "string" ? [[key, numberOf(entries[at + 1])]] : [])),
  );
}

function numberOf(boxed: JavaValue | undefined): number {
  const value = objectOf(boxed).fields.get("value");
  if (typeof value !== "number") throw new Error("no number where one belongs");
  return value;
}
