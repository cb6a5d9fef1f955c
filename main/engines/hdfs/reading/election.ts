import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import {
  ValueUnavailableError,
  ParseError,
  type Probes,
  type Reading,
  type Readings,
} from "../../../remote/probe/probe";
import { decodeProtobufFields } from "../../../remote/probe/parse/protobuf";
import { parseAddress, splitCommaList } from "../../shared/hadoop/configuration";
import type { ProcessRunningState } from "../../shared/process/process-liveness";
import {
  getZooKeeperServingState,
  createZooKeeperProbe,
  zooKeeperDeadlineMs,
  type ZooKeeperState,
} from "../../shared/quorum/zookeeper-status";
import type { HdfsMemberConfig } from "../settings";

/** A ZooKeeper server as seen from a failover controller's host. */
export interface ZooKeeperElectionStatus {
  readonly name: string;
  readonly state: ZooKeeperState;
  readonly answer: Reading<unknown>;
  /** The ID of the NameNode whose failover controller holds the lock; empty if the lock is free. */
  readonly lock: Reading<unknown>;
  /** The ID of the last active NameNode, which the next lock holder must fence; empty if there is none. */
  readonly lastActive: Reading<unknown>;
}

/**
 * Creates the probes that read each ZooKeeper server's status and the NameNode election znodes. They run from the
 * failover controller's host, so they see ZooKeeper as the controller does.
 */
export function createZooKeeperElectionProbes({ settings }: HdfsMemberConfig): Probes {
  const parent = `${settings.electionPath}/${settings.nameservice}`;
  const probes = splitCommaList(settings.zooKeepers).flatMap((name, at) => {
    const to = {
      service: "ZooKeeper",
      target: { kind: "tcp", ...parseAddress(name, settings.zooKeeperPort) },
    } as const;
    const createZnodeProbe = (znode: string): Probes[string] => ({
      ask: { kind: "znode", ...to, path: `${parent}/${znode}` },
      parse: parseLock,
      deadlineMs: zooKeeperDeadlineMs,
    });
    return Object.entries<Probes[string]>({
      [`serves${at}`]: { ...createZooKeeperProbe(to.target), everyMs: 5_000 },
      [`lock${at}`]: { ...createZnodeProbe("ActiveStandbyElectorLock"), everyMs: 10_000 },
      [`lastActive${at}`]: { ...createZnodeProbe("ActiveBreadCrumb"), asked: "for-recoveries", isNeeded: isStopped },
    });
  });
  return Object.fromEntries(probes);
}

function isStopped({ liveness }: Readings<Probes>): boolean {
  return liveness?.kind === "value" && (liveness.value as ProcessRunningState).kind === "not-running";
}

export function listZooKeeperElectionStatuses(
  { settings }: HdfsMemberConfig,
  readings: Readonly<Record<string, Reading<unknown>>>,
): readonly ZooKeeperElectionStatus[] {
  return splitCommaList(settings.zooKeepers).flatMap((name, at) => {
    const [reading, lock, lastActive] = ["serves", "lock", "lastActive"].map((probe) => readings[`${probe}${at}`]);
    return reading && lock && lastActive
      ? [{ name, state: getZooKeeperServingState(reading), answer: reading, lock, lastActive }]
      : [];
  });
}

const noSuchZnode = -101;

/**
 * Returns the NameNode ID stored in the lock znode. The data encodes the nameservice, NameNode ID, host and ports:
 * `{"error":0,"data":"0a036c616212036e6e311a02683120d43e28d33e"}`.
 */
function parseLock(text: string): string {
  const what = "the lock in ZooKeeper";
  const response = parseJsonObject(what, text);
  const error = response.number("error");
  if (error === noSuchZnode) return "";
  if (error !== 0) throw new ValueUnavailableError(createMessage("hdfs/lock-closed", { error }));
  try {
    const holder = decodeProtobufFields(Buffer.from(response.text("data"), "hex")).get(2);
    if (Buffer.isBuffer(holder)) return holder.toString("utf8");
  } catch (problem) {
    if (!(problem instanceof RangeError)) throw problem;
  }
  throw new ParseError(what, text);
}
