import { randomUUID } from "node:crypto";
import { importFormatSchema } from "../../contract/hosts";
import {
  loginSchema,
  type Login,
  type LoginChange,
  type ServiceAccess,
  type Transport,
} from "../../contract/inventory";
import { sentence } from "../../contract/sentence";
import { visible } from "../../contract/visible";
import { ask, clusterNamed, notUnderstood, Stop, type Context } from "./context";
import { differenceLines } from "./difference-lines";
import { parseHostFor, printHostsTried, printProblems } from "./discover-command";
import { printPreflightSummary } from "./doctor-command";

/** As they are typed. */
const transports: Readonly<Record<string, Transport>> = { auto: "auto", builtin: "built-in", system: "system" };

export async function add(
  context: Context,
  host: string | undefined,
  name: string | undefined,
  transportName: string,
  service: ServiceAccess,
  given: { readonly user?: string; readonly port?: string; readonly "host-for"?: readonly string[] },
): Promise<number> {
  const { parts, tell } = context;
  if (host === undefined) return notUnderstood(context.parts, context.tell);
  const transport = transportNamed(context, transportName);
  const { user, port } = given;
  if (port && !isPort(port)) {
    parts.err(tell(sentence("cli/port-unknown", { port })));
    return 3;
  }
  const login: Login = {
    host,
    ...(user && { user }),
    ...(port && { port: Number(port) }),
    ...(transport !== "auto" && { transport }),
  };
  const addressHosts = parseHostFor(context, given["host-for"] ?? []);
  const discoveryId = randomUUID();
  printHostsTried(context, discoveryId);
  const found = await ask(context, "discovery:start", { discoveryId, login, service, addressHosts });
  printProblems(context, found);
  if (found.clusters.length === 0) {
    // Where something was found and could not be read, what is missing is the answer.
    const why = found.problems[0] ?? sentence("discover/nothing", { node: host });
    parts.out(`EVENKEEL UNKNOWN - ${tell(why)}`);
    return 3;
  }
  for (const [index, cluster] of found.clusters.entries()) {
    const kept = name === undefined ? cluster.suggestedName : index === 0 ? name : `${name}-${index + 1}`;
    const { clusterId } = await ask(context, "discovery:keep", { name: kept, cluster });
    parts.out(
      tell(sentence("cli/added", { name: kept, members: cluster.members.map(({ member }) => member).join(", ") })),
    );
    await printPreflightSummary(context, clusterId);
  }
  if (found.problems.length === 0) return 0;
  parts.out(tell(sentence("cli/added-in-part", { count: found.problems.length })));
  return 1;
}

function transportNamed({ parts, tell }: Context, name: string): Transport {
  const transport = transports[name];
  if (transport !== undefined) return transport;
  parts.err(tell(sentence("cli/transport-unknown", { transport: name })));
  throw new Stop();
}

/** Sets what is given of one host's login, or of all; an empty value goes back to ssh_config. Then, or where nothing is given, they are listed. */
export async function logins(
  context: Context,
  name: string | undefined,
  host: string | null,
  given: { readonly user?: string; readonly port?: string; readonly transport?: string },
): Promise<number> {
  const { parts, tell } = context;
  if (name === undefined) return notUnderstood(context.parts, context.tell);
  const clusterId = await clusterNamed(context, name);
  const { user, port } = given;
  if (port !== undefined && port !== "" && !isPort(port)) {
    parts.err(tell(sentence("cli/port-unknown", { port })));
    return 3;
  }
  const change: LoginChange = {
    ...(user !== undefined && { user: user === "" ? null : user }),
    ...(port !== undefined && { port: port === "" ? null : Number(port) }),
    ...(given.transport !== undefined && { transport: transportNamed(context, given.transport) }),
  };
  const kept = await ask(context, "logins:read", { clusterId });
  const nodes = host === null ? kept.map(({ node }) => node) : [host];
  const isAsked = Object.keys(change).length > 0;
  const now = isAsked ? await ask(context, "logins:change", { clusterId, nodes, change }) : kept;
  const shown = (value: string | number | undefined): string => visible(String(value ?? "-"));
  for (const { node, login } of now) {
    const { transport = "auto" } = login;
    const typed = Object.keys(transports).find((one) => transports[one] === transport);
    parts.out([shown(node), shown(login.host), shown(login.user), shown(login.port), shown(typed)].join("\t"));
  }
  return 0;
}

function isPort(typed: string): boolean {
  return /^\d+$/.test(typed) && loginSchema.shape.port.safeParse(Number(typed)).success;
}

/** As diff ends: 0 nothing is left to do, 1 something is, 3 the file was not read. */
export async function importHosts(
  context: Context,
  path: string | undefined,
  as: string | null,
  isAccepted: boolean,
): Promise<number> {
  const { parts, tell } = context;
  const format = importFormatSchema.nullable().safeParse(as);
  if (path === undefined || !format.success) return notUnderstood(context.parts, context.tell);
  const preview = await ask(context, "hosts:preview-import", { format: format.data });
  if (preview === null) return notUnderstood(context.parts, context.tell);
  const { added, changed, gone, unreadable, unchangedCount } = preview;
  for (const line of differenceLines(preview, tell)) parts.out(line);
  const removed = gone.filter(({ kept }) => kept === null).length;
  const changes = added.length + changed.length + removed;
  if (unreadable.length > 0 && changes + unchangedCount === 0) return 3;
  if (changes === 0) return unreadable.length > 0 ? 1 : 0;
  if (!isAccepted) {
    parts.out(tell(sentence("cli/import-waits")));
    return 1;
  }
  const { importId } = preview;
  parts.out(tell(sentence("cli/imported", { ...(await ask(context, "hosts:accept-import", { importId })) })));
  return unreadable.length > 0 ? 1 : 0;
}
