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

/** What a NameNode says of whether it could take over; no bean has it. */
export interface Readiness {
  readonly state: string;
  /** Null where it could. */
  readonly notReady: string | null;
}

const states = ["initializing", "active", "standby", "observer", "stopping"];

/**
 * The answer of `getServiceStatus`: state, whether it is ready to become active, and why not.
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

/** Why a failover controller keeps a NameNode out of every election; null where it says that all is well, or nothing. */
export function whyUnfit(health: Reading<true> | null): string | null {
  // `HealthCheckFailedException: The NameNode has no resources available`
  const problem = health?.kind === "failed" ? String(health.reason.facts["problem"] ?? "") : "";
  return /^HealthCheckFailedException: (.*)/.exec(problem)?.[1] ?? null;
}

/**
 * A failover controller has no web server. Its own port says so, and that is how it is known to answer:
 * ```
 * It looks like you are making an HTTP request to a Hadoop IPC port. This is not the correct port for the web interface on this daemon.
 * ```
 */
export function parseController(text: string): true {
  const { status, body } = parseHttpAnswer("what the failover controller answers", text);
  if (status === 404 && body.includes("Hadoop IPC port")) return true;
  throw new ParseError("what the failover controller answers", text);
}

/** Whether a NameNode has an image of the file system to start from; it matters where it is stopped. */
function imageProbe({ settings }: HdfsSite): Probe<boolean> {
  const script = `for directory in ${quote(listOf(settings.nameDirectories))}; do
 if [ -e "$directory/current/VERSION" ]; then echo image
 elif [ -x "$directory" ] || [ ! -e "$directory" ] && [ -x "\${directory%/*}" ]; then echo empty; else echo closed; fi
done`;
  return { ask: { kind: "read", script }, parse: parseImage, everyMs: 10_000 };
}

/** One line a directory: `image`, `empty` or, where this login may not look into it, `closed`. */
export function parseImage(text: string): boolean {
  const told = text.trim().split("\n");
  if (told.includes("image")) return true;
  if (told.includes("closed")) throw new NotThere(sentence("hdfs/name-directory-closed"));
  if (told.every((one) => one === "empty")) return false;
  throw new ParseError("what the NameNode's directories hold", text);
}

export const dataNodeProtocol = "org.apache.hadoop.hdfs.protocol.ClientDatanodeProtocol";

/** `{"1":104857600}` */
function bandwidthProbe(site: HdfsSite): Probe<number> {
  return {
    ask: { kind: "hadoop", login: rpcLogin(site), protocol: dataNodeProtocol, method: "getBalancerBandwidth" },
    parse: (text) => parseJsonObject("the balancer's bandwidth", text).count("1"),
    asked: "for-recoveries",
  };
}

/** Each kind of daemon is asked what it knows; what a member is not asked is absent. */
export interface HdfsProbes extends Readonly<Record<string, Probe<unknown>>> {
  readonly liveness: Probe<Liveness>;
  readonly activity: Probe<Activity>;
  readonly nameNode?: Probe<NameNodeView>;
  readonly readiness?: Probe<Readiness>;
  /** The question that its failover controller puts every second. */
  readonly health?: Probe<true>;
  readonly keeper?: Probe<Keeper>;
  readonly excluded?: Probe<readonly string[]>;
  readonly controller?: Probe<true>;
  /** Addresses of ZooKeeper's servers that its host is connected to; it tells nobody whether it has a session. */
  readonly zooKeepers?: Probe<readonly string[]>;
  readonly fencing?: Probe<Fencing>;
  readonly image?: Probe<boolean>;
  /** Hadoop's balancer on the host of a NameNode. */
  readonly balancer?: Probe<Liveness>;
  /** Bytes a second that a DataNode spends on it at most. */
  readonly bandwidth?: Probe<number>;
  readonly freeBytes?: Probe<number>;
  readonly storedIds?: Probe<readonly string[]>;
  readonly secondary?: Probe<SecondaryView>;
  readonly journal?: Probe<JournalView>;
  readonly dataNode?: Probe<DataNodeView>;
}

/** The beans of a NameNode have half a kilobyte for each DataNode. */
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
        // With Kerberos it takes a ticket, which only a program on a host with one has. The only NameNode of a cluster has no id, and refuses.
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
