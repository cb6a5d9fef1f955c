import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import {
  ValueUnavailableError,
  type Probe,
  type Probes,
  type Reading,
  type Readings,
  type ZnodeCall,
} from "../../../remote/probe/probe";
import type { PlanLookup } from "../../api/recovery";
import type { ProcessRunningState } from "../../shared/process/process-liveness";
import {
  getZooKeeperServingState,
  createZooKeeperProbe,
  zooKeeperDeadlineMs,
  type ZooKeeperState,
} from "../../shared/quorum/zookeeper-status";
import type { ClusterDescription } from "./parsers";
import type { KafkaMemberConfig } from "../settings";

/** One ZooKeeper server from `zookeeper.connect`, as seen from one broker's host. */
export interface ZooKeeperServerStatus {
  readonly name: string;
  readonly state: ZooKeeperState;
  readonly answer: Reading<unknown>;
  /**
   * The controller's broker ID, from the `/controller` znode. Evenkeel reads this znode only from the host of the
   * broker that claims to be the controller.
   */
  readonly controller: Reading<unknown> | undefined;
  /** True if a recovery has seen that the broker's ID is still registered, although its process has ended. */
  readonly hasStaleRegistration: boolean;
}

/** Parses a connection string such as `z1:2181,z2/kafka` into its servers and its chroot path. */
function parseConnectString({ settings }: KafkaMemberConfig) {
  const [, list = "", root = ""] = /^([^/]*)(.*?)\/?$/.exec(settings.usesZooKeeper ? settings.zooKeepers : "") ?? [];
  const names = list
    .split(",")
    .map((name) => name.trim())
    .filter((name) => name !== "");
  const servers = names.map((name) => {
    const [, host = name, port = "2181"] = /^\[?(.*?)\]?:(\d+)$/.exec(name) ?? [];
    return { name, address: { host, port: Number(port) } };
  });
  return { servers, root };
}

function buildZnodeCall(address: { readonly host: string; readonly port: number }, path: string): ZnodeCall {
  return { kind: "znode", service: "ZooKeeper", target: { kind: "tcp", ...address }, path };
}

function isStopped({ liveness }: Readings<{ liveness: Probe<ProcessRunningState> }>): boolean {
  return liveness.kind === "value" && liveness.value.kind === "not-running";
}

const noNodeError = -101;

/** Reads the cluster's ID from a ZooKeeper server that serves. The value is "" if it has none. Returns null if no server serves. */
export function lookUpClusterId(
  {
    node,
    memberConfig,
    zooKeepers,
  }: {
    readonly node: string;
    readonly memberConfig: KafkaMemberConfig;
    readonly zooKeepers: readonly ZooKeeperServerStatus[];
  },
  lookUp: PlanLookup,
): Reading<string | null> | null {
  const { servers, root } = parseConnectString(memberConfig);
  const serving = servers.find(({ name }) => zooKeepers.some((one) => one.name === name && one.state === "serving"));
  if (serving === undefined) return null;
  return lookUp(node, {
    ask: buildZnodeCall(serving.address, `${root}/cluster/id`),
    parse: parseClusterId,
    deadlineMs: zooKeeperDeadlineMs,
  });
}

/** The znode holds `{"version":"1","id":"NcspxWLOR7OzgT9NJeQPMw"}`. */
function parseClusterId(text: string): string | null {
  const what = "the cluster's ID in ZooKeeper";
  const response = parseJsonObject(what, text);
  const error = response.number("error");
  if (error !== 0) return error === noNodeError ? "" : null;
  return parseJsonObject(what, Buffer.from(response.text("data"), "hex").toString("utf8")).text("id");
}

export function createZooKeeperProbes(memberConfig: KafkaMemberConfig): Probes {
  const { servers, root } = parseConnectString(memberConfig);
  const isClaimingController = ({ served }: Readings<{ served: Probe<ClusterDescription> }>): boolean =>
    served.kind === "value" && served.value.leader === memberConfig.settings.nodeId;
  return Object.fromEntries(
    servers.flatMap(({ address }, at): readonly (readonly [string, Probe<unknown>])[] => [
      [`zooKeeper${at}`, createZooKeeperProbe(address)],
      [
        `controller${at}`,
        {
          ask: buildZnodeCall(address, `${root}/controller`),
          parse: parseController,
          deadlineMs: zooKeeperDeadlineMs,
          // Poll at most every five seconds, because each read opens a session, which is a write in ZooKeeper.
          everyMs: 5_000,
          isNeeded: isClaimingController,
        },
      ],
      [
        `registration${at}`,
        {
          ask: buildZnodeCall(address, `${root}/brokers/ids/${memberConfig.settings.nodeId}`),
          parse: (text) => parseJsonObject("the broker in ZooKeeper", text).number("error") === 0,
          deadlineMs: zooKeeperDeadlineMs,
          asked: "for-recoveries",
          isNeeded: isStopped,
        },
      ],
    ]),
  );
}

/**
 * Parses the broker ID from a response such as `{"error":0,"data":"7b22…"}`, where `data` is the hex encoding of
 * `{"version":2,"brokerid":1,"timestamp":"…"}`.
 */
function parseController(text: string): number {
  const what = "the controller in ZooKeeper";
  const response = parseJsonObject(what, text);
  const error = response.number("error");
  if (error !== 0) throw new ValueUnavailableError(createMessage("kafka/controller-znode-unread", { error }));
  return parseJsonObject(what, Buffer.from(response.text("data"), "hex").toString("utf8")).count("brokerid");
}

export function listZooKeeperServerStatuses(
  memberConfig: KafkaMemberConfig,
  readings: Readings<Probes>,
): readonly ZooKeeperServerStatus[] {
  return parseConnectString(memberConfig).servers.flatMap(({ name }, at) => {
    const [reading, controller] = [readings[`zooKeeper${at}`], readings[`controller${at}`]];
    const registration = readings[`registration${at}`];
    const hasStaleRegistration = registration?.kind === "value" && registration.value === true;
    return reading
      ? [{ name, state: getZooKeeperServingState(reading), answer: reading, controller, hasStaleRegistration }]
      : [];
  });
}
