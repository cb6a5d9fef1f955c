import { XMLParser } from "fast-xml-parser";

/**
 * A Hadoop daemon's configuration, resolved in the same way as by Hadoop's Configuration class. `setting` returns null
 * for a property that no file sets.
 */
export interface HadoopConfiguration {
  setting(name: string): string | null;
  readonly names: readonly string[];
  /**
   * The configuration files that could not be read. If there are any, a property that appears unset may be set in one
   * of them.
   */
  readonly unread: readonly string[];
}

/**
 * Maps deprecated Hadoop property names, which Hadoop still accepts, to their current names. Only properties that
 * Evenkeel reads are listed.
 */
export const deprecatedHadoopProperties: ReadonlyMap<string, string> = new Map([
  ["fs.default.name", "fs.defaultFS"],
  ["dfs.http.address", "dfs.namenode.http-address"],
  ["dfs.https.address", "dfs.namenode.https-address"],
  ["dfs.secondary.http.address", "dfs.namenode.secondary.http-address"],
  ["dfs.name.dir", "dfs.namenode.name.dir"],
  ["dfs.data.dir", "dfs.datanode.data.dir"],
  ["dfs.name.edits.dir", "dfs.namenode.edits.dir"],
  ["dfs.federation.nameservices", "dfs.nameservices"],
  ["dfs.federation.nameservice.id", "dfs.nameservice.id"],
  ["heartbeat.recheck.interval", "dfs.namenode.heartbeat.recheck-interval"],
  ["slave.host.name", "dfs.datanode.hostname"],
  ["yarn.resourcemanager.zk-address", "hadoop.zk.address"],
]);

/**
 * The system properties and environment variables that `${name}` and `${env.NAME}` can refer to, in addition to other
 * settings.
 */
export interface HadoopPropertyExpansionVariables {
  readonly properties?: ReadonlyMap<string, string>;
  readonly environment?: ReadonlyMap<string, string>;
}

/** The maximum number of `${...}` substitutions in one property value, as in Hadoop's Configuration class. */
const maxSubstitutions = 20;

/**
 * Parses Hadoop configuration XML. A later value overrides an earlier one unless the earlier one is final. Lines of the
 * form `unread FILE` name files that could not be read; other text outside elements is ignored. Both of these forms are
 * accepted:
 * ```
 * <property><name>dfs.nameservices</name><value>lab</value></property>
 * <property name="dfs.replication" value="2" final="true"/>
 * ```
 */
export function parseHadoopConfiguration(
  text: string,
  variables: HadoopPropertyExpansionVariables = {},
): HadoopConfiguration {
  const settings = new Map<string, string>();
  const finals = new Set<string>();
  const unreadable = [...text.matchAll(/^unread (.+)$/gm)].map(([, file = ""]) => file);
  for (const element of listElements(parseXml(text, unreadable))) {
    if (element.tag === "include") unreadable.push(readField(element, "href"));
    if (element.tag !== "property") continue;
    const [written, value] = [readField(element, "name"), readField(element, "value")];
    const name = deprecatedHadoopProperties.get(written) ?? written;
    if (value !== "" && !finals.has(name)) settings.set(name, value);
    if (readField(element, "final") === "true") finals.add(name);
  }
  const setting = (name: string): string | null => {
    const value = settings.get(deprecatedHadoopProperties.get(name) ?? name);
    return value === undefined ? null : expandVariables(value, settings, variables);
  };
  return { setting, names: [...settings.keys()], unread: unreadable };
}

/** Compares a Hadoop setting with an expected value, ignoring case as Hadoop does for booleans and enums. */
export function equalsIgnoreCase(value: string | null, word: string): boolean {
  return value?.toLowerCase() === word.toLowerCase();
}

function expandVariables(
  written: string,
  settings: ReadonlyMap<string, string>,
  variables: HadoopPropertyExpansionVariables,
): string {
  let value = written;
  for (let count = 0; count < maxSubstitutions; count++) {
    const [reference, name] = /\$\{([^}$\s]+)\}/.exec(value) ?? [];
    if (reference === undefined || name === undefined) break;
    const resolved = resolveVariable(name, variables) ?? settings.get(deprecatedHadoopProperties.get(name) ?? name);
    if (resolved === undefined) break;
    value = value.replace(reference, () => resolved);
  }
  return value;
}

/**
 * Resolves a `${...}` reference to a system property or environment variable. With `env.NAME-default` the default
 * applies if the variable is unset; with `env.NAME:-default` it also applies if the variable is empty.
 */
function resolveVariable(
  name: string,
  { properties, environment }: HadoopPropertyExpansionVariables,
): string | undefined {
  const [, variable, operator, fallback] = /^env\.(\w+)(?:(:?-)(.*))?$/.exec(name) ?? [];
  if (variable === undefined) return properties?.get(name);
  if (environment === undefined) return undefined;
  const value = environment.get(variable);
  return operator === ":-" && value === "" ? fallback : (value ?? fallback);
}

export interface XmlElement {
  readonly tag: string;
  readonly attributes: Readonly<Record<string, string | undefined>>;
  readonly children: readonly XmlElement[];
  readonly text: string;
}

const xmlParser = new XMLParser({
  preserveOrder: true,
  ignoreAttributes: false,
  attributeNamePrefix: "",
  removeNSPrefix: true,
  parseTagValue: false,
  trimValues: false,
  // Enables numeric character references such as `&#10;`.
  // oxlint-disable-next-line typescript/no-deprecated -- the replacement is a separate package
  htmlEntities: true,
});

type ParsedNode = Readonly<Record<string, unknown>>;

/** Returns one element that contains those of the text. */
export function parseXml(text: string, unreadable: string[]): readonly XmlElement[] {
  try {
    return toElements(xmlParser.parse(`<files>${text}</files>`) as readonly ParsedNode[]);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    unreadable.push("*-site.xml");
    return [];
  }
}

function toElements(nodes: readonly ParsedNode[]): readonly XmlElement[] {
  return nodes.flatMap((node) => {
    const tag = Object.keys(node).find((key) => Array.isArray(node[key]));
    if (tag === undefined) return [];
    const content = node[tag] as readonly ParsedNode[];
    const text = content.map((child) => (typeof child["#text"] === "string" ? child["#text"] : "")).join("");
    return [{ tag, attributes: (node[":@"] ?? {}) as XmlElement["attributes"], children: toElements(content), text }];
  });
}

function listElements(elements: readonly XmlElement[]): readonly XmlElement[] {
  return elements.flatMap((element) => [element, ...listElements(element.children)]);
}

function readField({ children, attributes }: XmlElement, name: string): string {
  return (children.find(({ tag }) => tag === name)?.text ?? attributes[name] ?? "").trim();
}

/** A host and port, such as `n1:8020`. If the configuration gives no port, the service's default applies. */
export interface HadoopAddress {
  readonly host: string;
  readonly port: number;
}

export function parseAddress(text: string, defaultPort: number): HadoopAddress {
  const found = /^(.*?):(\d+)$/.exec(text.trim());
  const host = (found?.[1] ?? text.trim()).replace(/^\[|\]$/g, "");
  return { host, port: Number(found?.[2] ?? defaultPort) };
}

export function formatAddress({ host, port }: HadoopAddress): string {
  return `${host}:${port}`;
}

/** Returns true if a daemon bound to this address accepts connections on all interfaces. */
export function isWildcardAddress(host: string): boolean {
  return host === "0.0.0.0" || host === "::" || host === "";
}

/** Returns the address to connect to, from the same host, for a daemon bound to `host`. */
export function getConnectHost(host: string): string {
  return isWildcardAddress(host) ? "127.0.0.1" : host;
}

/** Splits a comma-separated list such as `nn1,nn2`. */
export function splitCommaList(text: string): readonly string[] {
  return text
    .split(",")
    .map((one) => one.trim())
    .filter((one) => one !== "");
}
