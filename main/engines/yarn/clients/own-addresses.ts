import type { Probe } from "../../../remote/probe/probe";
import { getValueReadSinceStart } from "../../shared/advertised-addresses/since-start";
import type { AddressCheckAdapter } from "../../shared/advertised-addresses/with-address-check";
import { parseAddress } from "../../shared/hadoop/configuration";
import type { YarnProbes } from "../reading/probes";
import { buildYarnHttpLogin, getDaemonKind, type YarnMemberConfig, type yarnSettings } from "../settings";
import { parseYarnRestResponse } from "../reading/web-service";

export const yarnAddressCheck: AddressCheckAdapter<typeof yarnSettings, YarnProbes> = {
  engine: "yarn",
  createProbes: (memberConfig) =>
    getDaemonKind(memberConfig) === "nodemanager" ? { nodeId: createNodeIdProbe(memberConfig) } : {},
  listOwnAddresses: ({ nodeManager, nodeId, liveness }) => {
    // By default, a NodeManager takes a new port at every start.
    const id = nodeManager?.kind === "value" ? getValueReadSinceStart(nodeId, liveness) : null;
    const test = { setting: "yarn.nodemanager.bind-host", isForMembers: true };
    return id === null ? [] : [{ ...parseAddress(id, 0), setting: "yarn.nodemanager.hostname", test }];
  },
};

function createNodeIdProbe(memberConfig: YarnMemberConfig): Probe<string> {
  return {
    ask: { kind: "http", login: buildYarnHttpLogin(memberConfig), method: "GET", path: "/ws/v1/node/info" },
    parse: (text) => parseYarnRestResponse("the NodeManager's own report", text).object("nodeInfo").text("id"),
    everyMs: 60_000,
    asked: "in-cycles",
  };
}
