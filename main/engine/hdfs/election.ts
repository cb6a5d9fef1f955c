import { sentence } from "../../../contract/sentence";
import { parseJsonObject } from "../../probe/parse/json";
import { NotThere, ParseError, type Probes, type Reading, type Readings } from "../../probe/probe";
import { decodeFields } from "../../probe/parse/protobuf";
import { addressIn, listOf } from "../shared/hadoop/configuration";
import type { Liveness } from "../shared/process-liveness";
import type { HdfsSite } from "./settings";

/** A server of ZooKeeper as the host of a failover controller meets it. */
export interface ElectionServer {
  readonly name: string;
  /** `out`: it says that it has no quorum, or nobody listens there. `unreached`: no connection came about, which proves nothing of the server. */
  readonly state: "serving" | "out" | "unreached" | "unknown";
  readonly answer: Reading<unknown>;
  /** The id of the NameNode whose controller holds the lock; empty where none does. */
  readonly lock: Reading<unknown>;
  /** The id of the one that was active last, which whoever wins the lock has to fence; empty where there is none. */
  readonly lastActive: Reading<unknown>;
}

/** A server without power keeps every look waiting for so long. */
const deadlineMs = 2_000;

/** Asked from the controller's own host, so that they meet what it meets. `srvr` is the one word that needs no permission. */
export function electionProbes({ settings }: HdfsSite): Probes {
  const parent = `${settings.electionPath}/${settings.nameservice}`;
  const probes = listOf(settings.zooKeepers).flatMap((name, at) => {
    const to = { service: "ZooKeeper", target: { kind: "tcp", ...addressIn(name, settings.zooKeeperPort) } } as const;
    const named = (znode: string): Probes[string] => ({
      ask: { kind: "znode", ...to, path: `${parent}/${znode}` },
      parse: parseLock,
      deadlineMs,
    });
    return Object.entries<Probes[string]>({
      [`serves${at}`]: { ask: { kind: "words", ...to, word: "srvr" }, parse: parseServes, deadlineMs, everyMs: 5_000 },
      [`lock${at}`]: { ...named("ActiveStandbyElectorLock"), everyMs: 10_000 },
      [`lastActive${at}`]: { ...named("ActiveBreadCrumb"), asked: "for-recoveries", isNeeded: isStopped },
    });
  });
  return Object.fromEntries(probes);
}

function isStopped({ liveness }: Readings<Probes>): boolean {
  return liveness?.kind === "value" && (liveness.value as Liveness).kind === "not-running";
}

export function electionServers(
  { settings }: HdfsSite,
  readings: Readonly<Record<string, Reading<unknown>>>,
): readonly ElectionServer[] {
  return listOf(settings.zooKeepers).flatMap((name, at) => {
    const [answer, lock, lastActive] = ["serves", "lock", "lastActive"].map((probe) => readings[`${probe}${at}`]);
    return answer && lock && lastActive ? [{ name, state: stateOf(answer), answer, lock, lastActive }] : [];
  });
}

function stateOf(answer: Reading<unknown>): ElectionServer["state"] {
  if (answer.kind === "value") return answer.value === true ? "serving" : "out";
  const { code, facts } = answer.reason;
  // An sshd that forbids the way there refuses too, in other words.
  const refusal = code === "ssh/dial-refused" ? String(facts["problem"]) : "";
  if (/Connection refused/.test(refusal)) return "out";
  return code === "ssh/deadline" || /No route to host|unreachable|timed out/.test(refusal) ? "unreached" : "unknown";
}

/** `Mode: follower`, or `This ZooKeeper instance is not currently serving requests`. */
function parseServes(text: string): boolean {
  if (/^Mode: (?:leader|follower|observer|standalone)$/m.test(text)) return true;
  if (/^Mode: read-only$|not currently serving requests/m.test(text)) return false;
  throw new ParseError("whether ZooKeeper serves", text);
}

const noSuchZnode = -101;

/** `{"error":0,"data":"0a036c616212036e6e311a02683120d43e28d33e"}`: nameservice, id of the NameNode, host and ports. */
function parseLock(text: string): string {
  const what = "the lock in ZooKeeper";
  const answer = parseJsonObject(what, text);
  const error = answer.number("error");
  if (error === noSuchZnode) return "";
  if (error !== 0) throw new NotThere(sentence("hdfs/lock-closed", { error }));
  try {
    const holder = decodeFields(Buffer.from(answer.text("data"), "hex")).get(2);
    if (Buffer.isBuffer(holder)) return holder.toString("utf8");
  } catch (problem) {
    if (!(problem instanceof RangeError)) throw problem;
  }
  throw new ParseError(what, text);
}
