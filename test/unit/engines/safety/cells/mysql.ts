import type { Cells, Situation } from "../rules";

const edit =
  (who: RegExp, probe: string, change: (raw: string) => string): Situation["alter"] =>
  (raw, asked, member) =>
    asked === probe && who.test(member) ? change(raw) : raw;
/** A later row overrides an earlier one of the same name. */
const setVariable = (who: RegExp, name: string, value: string) =>
  edit(who, "variables", (raw) => JSON.stringify([...JSON.parse(raw), { Variable_name: name, Value: value }]));
const configure =
  (who: RegExp, settings: object): Situation["alterMembers"] =>
  (members) =>
    members.map((one) =>
      who.test(one.memberConfig.member)
        ? { ...one, memberConfig: { ...one.memberConfig, settings: { ...one.memberConfig.settings, ...settings } } }
        : one,
    );

const switchover = { recording: "healthy-mysql-8", action: "switchover", target: "my2" };
const failover = { recording: "leader-killed", action: "failover", target: "ma2" };
const startPrimary = { recording: "leader-killed", action: "start-primary", target: "ma1" };
const startReplica = { recording: "replica-stopped", action: "start-replica", target: "ma3" };
const otherUuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";

export const cells: Cells = {
  blockedFailover: [
    { ...switchover, alter: setVariable(/my[23]/, "offline_mode", "ON"), cause: "mysql/refuses-clients" },
    {
      ...switchover,
      alterMembers: configure(/my[23]/, { peerHost: "127.0.0.1" }),
      cause: "mysql/candidate.local-only",
    },
    {
      ...switchover,
      alter: setVariable(/my[23]/, "bind_address", "127.0.0.1"),
      cause: "mysql/candidate.listens-locally",
    },
    { ...switchover, alter: setVariable(/my[23]/, "log_bin", "OFF"), cause: "mysql/candidate.no-binary-log" },
    {
      ...switchover,
      alterMembers: configure(/my[23]/, { neverPromote: true }),
      cause: "mysql/candidate.never-promoted",
    },
  ],
  otherCluster: {
    recording: "mysql-8-primary-killed",
    action: "failover",
    target: "my2",
    alter: (raw, probe, member) =>
      member === "my2" && ["gtids", "channels"].includes(probe)
        ? raw.replaceAll(/[\da-f]{8}-[\da-f-]{27}/g, otherUuid).replace(/"Source_Host":"[^"]*/, '"Source_Host":"other')
        : raw,
    cause: "mysql/candidate.other-cluster",
  },
  proofOfDeath: { ...failover, recording: "leader-unseen", cause: "mysql/not-proven-down" },
  loss: [
    { ...failover, recording: "commits-unsent", cause: "mysql/warning.lacks" },
    {
      ...switchover,
      alter: edit(/my/, "binaryLog", (raw) => raw.replace('"Binlog_Do_DB":"', "$&shop")),
      cause: "mysql/primary-filters",
    },
    {
      ...switchover,
      alter: setVariable(/my2/, "replica_skip_errors", "1062"),
      cause: "mysql/candidate.hides-conflicts",
    },
  ],
  successorDiffers: [
    {
      ...switchover,
      recording: "healthy-compared",
      alter: edit(/my2/, "catalog", (raw) => raw.replaceAll("'app'", "'other'")),
      cause: "mysql/differs.accounts",
    },
    {
      ...switchover,
      recording: "healthy-compared",
      alter: setVariable(/my2/, "ssl_cert", ""),
      cause: "mysql/differs.setting",
    },
    { ...switchover, alter: setVariable(/my2/, "sync_binlog", "0"), cause: "mysql/differs.setting" },
    { ...switchover, alter: setVariable(/my2/, "event_scheduler", "DISABLED"), cause: "mysql/differs.setting" },
    {
      recording: "healthy-cascade",
      action: "switchover",
      target: "ma2",
      alter: edit(/ma2/, "channels", (raw) => raw.replace('"Replicate_Do_DB":"', "$&shop")),
      cause: "mysql/candidate.filtered",
    },
  ],
  rightfulLeader: {
    recording: "two-primaries",
    action: "fence-primary",
    target: "ma1",
    cause: "mysql/warning.fences-followed",
  },
  twoLeaders: { recording: "two-primaries", cause: "mysql/TwoPrimaries" },
  startChecked: { ...switchover, action: "restart-server", cause: "mysql/options-invalid" },
  emptyStart: [
    { ...startPrimary, alter: edit(/ma1/, "dataFiles", () => "empty\nend\n"), cause: "safety/start.would-overwrite" },
    {
      ...startPrimary,
      alter: edit(/ma1/, "dataFiles", () => "unmounted /var/lib/mysql\nclosed\n"),
      cause: "safety/start.unmounted",
    },
    {
      ...startPrimary,
      alter: edit(/ma2/, "gtids", (raw) => raw.replaceAll(/0-171-\d+/g, "0-171-9000")),
      cause: "mysql/is-behind",
    },
    { ...startReplica, alter: edit(/ma3/, "dataFiles", () => "empty\nend\n"), cause: "mysql/data-directory-empty" },
  ],
  wrongRole: { ...startReplica, cause: "mysql/holds.primary" },
  hungServer: { recording: "leader-hung", action: "restart-server", target: "ma1" },
  independentReplicas: [failover, switchover].map((one) => ({ ...one, cause: "mysql/step.repoint" })),
  rollingRestart: {
    recording: "healthy",
    action: "rolling-restart",
    target: "all",
    alter: edit(/ma1/, "dataFiles", (raw) => `fenced\n${raw}`),
    cause: "mysql/was-replaced",
  },
  clientsServed: [
    { recording: "lock-queue", cause: "mysql/LockQueue" },
    { recording: "writes-stalled", cause: "mysql/WritesStalled" },
    { recording: "writes-locked", cause: "mysql/WritesLocked" },
    { recording: "commits-hang", cause: "mysql/CommitsHang" },
  ],
};
