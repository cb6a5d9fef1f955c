import { sentence } from "../../../contract/i18n/message";
import { parseHttpAnswer } from "../../probe/parse/http-answer";
import { parseJsonObject } from "../../probe/parse/json";
import { NotThere, ParseError, type Probe, type Reading } from "../../probe/probe";
import { beansCall } from "../shared/hadoop/beans";
import { listOf, addressIn } from "../shared/hadoop/configuration";
import { connectionsProbe } from "../shared/hadoop/connections";
import { excludeFileProbe } from "../shared/hadoop/exclude-file";
import { keeperProbe, type Keeper } from "../shared/keeper";
import { activityProbe, type Activity } from "../shared/process-activity";
import { livenessScript, parseLiveness, type Liveness } from "../shared/process-liveness";
import { quote } from "../../ssh/quote";
import { balancerProbe } from "./balancer-process";
import { parseDataNode, type DataNodeView } from "./data-node";
import { electionProbes } from "./election";
import { fencingProbe, type Fencing } from "./fencing";
import { parseJournal, type JournalView } from "./journal-node";
import { parseNameNode, type NameNodeView } from "./name-node";
import { parseSecondary, type SecondaryView } from "./secondary";
import { journalOf, kindOf, mainClasses, rpcLogin, webLogin, type HdfsSite } from "./settings";
import { createFreeSpaceProbe, createStoredIdsProbe } from "./storage";

/** A NameNode's own report of whether it is ready to become active. This is not available over JMX. */
export interface Readiness {
  readonly state: string;
  /** The reason why the NameNode is not ready; null if it is ready. */
  readonly notReady: string | null;
}

const states = ["initializing", "active", "standby", "observer", "stopping"];

/**
 * Parses the response of `getServiceStatus`: the state, whether the NameNode is ready to become active, and the reason
 * if not.
 * ```
 * {"1":2,"2":1}
 * ```
 */
export function parseReadiness(text: string): Readiness {
  const answer = parseJsonObject("the NameNode's status", text);
  const state = states[answer.count("1")];
  if (state === undefined) throw new ParseError("the NameNode's status", text);
  return { state, notReady: answer.countOrZero("2") === 1 ? null : (answer.textOrNull("3") ?? "") };
}

/**
 * Returns the health check error for which a failover controller excludes its NameNode from elections; null if the
 * check passed or gave no result.
 */
export function whyUnfit(health: Reading<true> | null): string | null {
  // Example: `HealthCheckFailedException: The NameNode has no resources available`
  const problem = health?.kind === "failed" ? String(health.reason.facts["problem"] ?? "") : "";
  return /^HealthCheckFailedException: (.*)/.exec(problem)?.[1] ?? null;
}

/**
 * A failover controller has no web server, but its RPC port replies to an HTTP request with this text, which shows that
 * it is responsive:
 * ```
 * It looks like you are making an HTTP request to a Hadoop IPC port. This is not the correct port for the web interface on this daemon.
 * ```
 */
export function parseController(text: string): true {
  const { status, body } = parseHttpAnswer("what the failover controller answers", text);
  if (status === 404 && body.includes("Hadoop IPC port")) return true;
  throw new ParseError("what the failover controller answers", text);
}

/** Checks whether a NameNode has an fsimage to start from. This matters when the NameNode is stopped. */
function imageProbe({ settings }: HdfsSite): Probe<boolean> {
  const script = `for directory in ${quote(listOf(settings.nameDirectories))}; do
 if [ -e "$directory/current/VERSION" ]; then echo image
 elif [ -x "$directory" ] || [ ! -e "$directory" ] && [ -x "\${directory%/*}" ]; then echo empty; else echo closed; fi
done`;
  return { ask: { kind: "read", script }, parse: parseImage, everyMs: 10_000 };
}

/** Parses one line per directory: `image`, `empty`, or `closed` if the SSH user cannot access it. */
export function parseImage(text: string): boolean {
  const told = text.trim().split("\n");
  if (told.includes("image")) return true;
  if (told.includes("closed")) throw new NotThere(sentence("hdfs/name-directory-closed"));
  if (told.every((one) => one === "empty")) return false;
  throw new ParseError("what the NameNode's directories hold", text);
}

export const dataNodeProtocol = "org.apache.hadoop.hdfs.protocol.ClientDatanodeProtocol";

/** Reads a DataNode's balancer bandwidth limit. The response looks like `{"1":104857600}`. */
function bandwidthProbe(site: HdfsSite): Probe<number> {
  return {
    ask: { kind: "hadoop", login: rpcLogin(site), protocol: dataNodeProtocol, method: "getBalancerBandwidth" },
    parse: (text) => parseJsonObject("the balancer's bandwidth", text).count("1"),
    asked: "for-recoveries",
  };
}

/** The probes of an HDFS daemon. Probes that do not apply to its kind are absent. */
export interface HdfsProbes extends Readonly<Record<string, Probe<unknown>>> {
  readonly liveness: Probe<Liveness>;
  readonly activity: Probe<Activity>;
  readonly nameNode?: Probe<NameNodeView>;
  readonly readiness?: Probe<Readiness>;
  /** The health check that the NameNode's failover controller runs every second. */
  readonly health?: Probe<true>;
  readonly keeper?: Probe<Keeper>;
  readonly excluded?: Probe<readonly string[]>;
  readonly controller?: Probe<true>;
  /**
   * The ZooKeeper addresses that the failover controller's host is connected to. The controller does not expose its
   * session state.
   */
  readonly zooKeepers?: Probe<readonly string[]>;
  readonly fencing?: Probe<Fencing>;
  readonly image?: Probe<boolean>;
  /** The balancer process on a NameNode's host. */
  readonly balancer?: Probe<Liveness>;
  /** The DataNode's balancer bandwidth limit, in bytes per second. */
  readonly bandwidth?: Probe<number>;
  readonly freeBytes?: Probe<number>;
  readonly storedIds?: Probe<readonly string[]>;
  readonly secondary?: Probe<SecondaryView>;
  readonly journal?: Probe<JournalView>;
  readonly dataNode?: Probe<DataNodeView>;
}

/** A NameNode's JMX response grows by about 500 bytes per DataNode. */
const mostBeansBytes = 16 << 20;

export function hdfsProbes(site: HdfsSite): HdfsProbes {
  const kind = kindOf(site);
  const process = { name: "java", words: [mainClasses[kind]], control: site.settings.control };
  const beans = <T>(parse: (text: string) => T): Probe<T> => ({
    ask: beansCall(webLogin(site)),
    parse,
    deadlineMs: 5_000,
    maxBytes: mostBeansBytes,
  });
  const shared = {
    liveness: { ask: { kind: "read", script: livenessScript(process) }, parse: parseLiveness },
    activity: activityProbe(process, site.settings.port),
  } as const;
  switch (kind) {
    case "namenode":
      return {
        ...shared,
        nameNode: beans(parseNameNode),
        // These RPCs are skipped with Kerberos, because only a program on a cluster host can present a ticket. They are
        // also skipped for a non-HA NameNode (one without an ID), which rejects them.
        ...(!site.settings.kerberos &&
          site.settings.nameNodeId !== "" && {
            readiness: askedAsController(site, "getServiceStatus", parseReadiness),
            health: askedAsController(site, "monitorHealth", () => true),
          }),
        keeper: keeperProbe(site.settings.control),
        ...(site.settings.excludeFile !== "" && {
          excluded: { ...excludeFileProbe("hdfs", site.settings.excludeFile), asked: "for-recoveries" as const },
        }),
        fencing: fencingProbe(site),
        balancer: balancerProbe,
        ...(site.settings.nameDirectories !== "" && { image: imageProbe(site), freeBytes: createFreeSpaceProbe(site) }),
      };
    case "zkfc":
      return {
        ...shared,
        controller: {
          ask: { kind: "http", login: webLogin(site), method: "GET", path: "/" },
          parse: parseController,
          deadlineMs: 5_000,
        },
        zooKeepers: connectionsProbe("hdfs", site.settings.zooKeeperPort),
        ...electionProbes(site),
      };
    case "secondarynamenode":
      return { ...shared, secondary: beans(parseSecondary) };
    case "journalnode":
      return { ...shared, journal: beans(parseJournal(journalOf(site))) };
    case "datanode":
      return {
        ...shared,
        dataNode: beans((text) => omitOtherNameservices(parseDataNode(text), site)),
        ...(site.settings.dataDirectories !== "" && { storedIds: createStoredIdsProbe(site) }),
        ...(!site.settings.kerberos && { bandwidth: bandwidthProbe(site) }),
      };
  }
}

function omitOtherNameservices(view: DataNodeView, { settings }: HdfsSite): DataNodeView {
  const others = listOf(settings.otherNameNodes).map((address) => addressIn(address, 0).host);
  const isOwn = (address: string): boolean => !others.includes(addressIn(address, 0).host);
  return {
    ...view,
    nameNodeAddresses: view.nameNodeAddresses.filter(isOwn),
    nameNodes: view.nameNodes.filter(({ address }) => isOwn(address)),
  };
}

function askedAsController<T>(site: HdfsSite, method: string, parse: (text: string) => T): Probe<T> {
  return {
    ask: { kind: "hadoop", login: rpcLogin(site), protocol: "org.apache.hadoop.ha.HAServiceProtocol", method },
    parse,
    deadlineMs: 5_000,
  };
}
