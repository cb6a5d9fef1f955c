import { createMessage } from "../../../contract/i18n/message";
import { parseJsonObject } from "../../probe/parse/json";
import { ValueUnavailableError, type Probe, type Probes, type Reading, type Readings } from "../../probe/probe";
import {
  getZooKeeperServingState,
  createZooKeeperProbe,
  zooKeeperDeadlineMs,
  type ZooKeeperState,
} from "../shared/quorum/zookeeper-status";
import type { ClusterDescription } from "./readings/parsers";
import type { KafkaMemberConfig } from "./settings";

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
          ask: { kind: "znode", service: "ZooKeeper", target: { kind: "tcp", ...address }, path: `${root}/controller` },
          parse: parseController,
          deadlineMs: zooKeeperDeadlineMs,
          // Poll at most every five seconds, because each read opens a session, which is a write in ZooKeeper.
          everyMs: 5_000,
          isNeeded: isClaimingController,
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
    return reading ? [{ name, state: getZooKeeperServingState(reading), answer: reading, controller }] : [];
  });
}
