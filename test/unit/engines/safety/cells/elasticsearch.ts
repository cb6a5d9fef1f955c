import type { Cells } from "../rules";
import { defineHosts } from "../server-files";
import { readResponse } from "../../../../../tools/record/case";

const all = ["es1", "es2", "es3"];
const [state, file] = ["/srv/search/nodes/0/_state/node-0.st", "/etc/search/elasticsearch.yml"];

const read = (member: string, probe: string) => readResponse("elasticsearch", "healthy", member, probe);
const readId = (member: string) => /"nodes":\{("[^"]+")/.exec(read(member, "identity"))[1];

// The election decides who leads in a recording.
const master = all.find((one) => read(one, "view").includes(`"master_node":${readId(one)}`));
const follower = all.find((one) => one !== master);
const moveMaster = { recording: "healthy", action: "move-master", target: follower };
const replaceInFollowers = (which: string, from: RegExp, to: string) => (raw, probe, member) =>
  member !== master && probe === which ? raw.replace(from, to) : raw;
const planStart = defineHosts("restart-node", { dataDirectory: "/srv/search", configFile: file }, () => ({
  [state]: "",
  [file]: "cluster.name: lab\n",
}));
const founding = { [state]: null, [file]: "cluster:\n  initial_master_nodes:\n    - es1\n" };
const staleCopy = { action: "accept-stale-primary", target: "ledger[0]" };

/** The allocator's answer, reduced to the fields that are read. */
const lookUpStaleCopy = (_node, { parse }) => {
  const body = { node_allocation_decisions: [{ node_id: "a", node_name: "es2", store: { in_sync: false } }] };
  return { kind: "value", value: parse(`HTTP/1.1 200 OK\n\n${JSON.stringify(body)}`) };
};

export const cells: Cells = {
  blockedFailover: {
    ...moveMaster,
    alter: replaceInFollowers("identity", /"master"/, '"master","voting_only"'),
    cause: "elasticsearch/voting-only",
  },
  otherCluster: {
    ...moveMaster,
    alter: replaceInFollowers("view", /"cluster_uuid":"/, "$&other"),
    cause: "elasticsearch/other-cluster",
  },
  proofOfDeath: [
    { ...staleCopy, recording: "stale-copy", cause: "elasticsearch/copy-may-return" },
    { recording: "one-node-silent", action: "restart-node", target: "es3", cause: "elasticsearch/not-read" },
  ],
  loss: {
    ...staleCopy,
    recording: "one-node-silent",
    alterMembers: (members) =>
      members.map((one) =>
        one.memberConfig.member === "es3"
          ? { ...one, reachability: { state: "unreachable", reason: { code: "ssh/deadline", facts: {} }, since: 0 } }
          : one,
      ),
    lookUp: lookUpStaleCopy,
    cause: "elasticsearch/warning.overwrites",
  },
  successorDiffers: {
    ...moveMaster,
    alter: replaceInFollowers("stats", /("heap_max_in_bytes":)\d/, "$11"),
    cause: "elasticsearch/heap-smaller",
  },
  rightfulLeader: "A master without a quorum steps down automatically, so Evenkeel fences none.",
  twoLeaders: { recording: "split-view", cause: "elasticsearch/TwoMasters" },
  startChecked: [
    { ...planStart("es1", {}), cause: "control/configuration-invalid" },
    { ...planStart("es1", { files: { es1: { [file]: "path:\n data: [a\n" } } }), cause: "elasticsearch/file-invalid" },
  ],
  emptyStart: [
    { ...planStart("es1", { stopped: all, files: { es1: founding } }), cause: "safety/start.majority-without-data" },
    { ...planStart("es1", { stopped: ["es1"], files: { es1: founding } }), cause: "elasticsearch/would-found-cluster" },
  ],
  wrongRole: {
    recording: "healthy",
    action: "restart-node",
    target: follower,
    cause: "elasticsearch/holds.leads-own-cluster",
  },
  hungServer: { recording: "leader-hung", action: "restart-node", target: "es3" },
  independentReplicas: "The nodes find a new master by themselves.",
  rollingRestart: {
    recording: "healthy",
    alter: (raw, probe) =>
      probe === "layout" ? raw.replaceAll(/,\{"state":"STARTED","primary":false,[^}]+\}/g, "") : raw,
    action: "rolling-restart",
    target: "all",
    cause: "elasticsearch/has-last-copies",
  },
  clientsServed: [
    { recording: "disk-full", cause: "elasticsearch/IndicesBlockedByDisk" },
    { recording: "settings-left", cause: "elasticsearch/IndicesWriteBlocked" },
  ],
};
