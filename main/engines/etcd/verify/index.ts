import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, type Probe, type Reading } from "../../../remote/probe/probe";
import type { EngineComparison, SendQuery, SettingSource, SettingValues } from "../../shared/verify/api";
import { getFileOwner } from "../../shared/start/server-files/read";
import { parseYamlLines, locateFile, readSettingLines, filterSettings } from "../../shared/verify/setting-values";
import { getFailureReason } from "../../shared/verify/units";
import { integerSettings, readLaunchSettings } from "../recovery/safety/launch-settings";
import type { EtcdMember, EtcdSnapshot } from "../snapshot";
import { correctOption, type OptionOrigins } from "./corrections";
import { planEtcdData } from "./data";

const settingNames = [
  ...integerSettings,
  ...`auto-compaction-mode auto-compaction-retention max-txn-ops max-snapshots max-wals pre-vote strict-reconfig-check unsafe-no-fsync client-cert-auth
peer-client-cert-auth tls-min-version cipher-suites enable-v2 log-level feature-gates backend-batch-interval experimental-initial-corrupt-check`.split(
    /\s/,
  ),
];

/** etcd has no request for its settings, so they come from its environment and command line. Flags come last and win. */
const printOptionsScript = String.raw`[ -r "/proc/$1/environ" ] || exit
{ tr '\0' '\n' <"/proc/$1/environ" | sed -n 's/^ETCD_//p'; tr '\0' ' ' <"/proc/$1/cmdline" | sed 's/ --*/\n/g'; } | grep -iE "^($2)([= ]|$)"
echo end`;

async function readRunningOptions(
  server: EtcdMember,
  send: SendQuery,
): Promise<{ readonly values: SettingValues; readonly origins: OptionOrigins }> {
  const { node, liveness, metrics, memberConfig } = server;
  if (metrics.kind !== "value") throw new ValueUnavailableError(metrics.reason);
  const pid = liveness.kind === "value" && liveness.value.kind === "running" ? String(liveness.value.pid) : "PID";
  const argv = [
    "/bin/sh",
    "-c",
    printOptionsScript,
    "sh",
    pid,
    ["config-file", ...settingNames].join("|").replaceAll("-", "[-_]"),
  ] as const;
  const lines = (await send(node, { kind: "run", command: { argv, runAs: getFileOwner(server) } })).trim().split("\n");
  if (lines.pop() !== "end")
    throw new ValueUnavailableError(createMessage("verify/drift.file-unread", { path: `/proc/${pid}/environ` }));
  const parseOptions = (some: readonly string[]) =>
    new Map(
      some.map((line) => {
        const [, name = "", value = "true"] = /^([\w-]+)(?:[= ](.*))?/.exec(line.trim()) ?? [];
        return [name.toLowerCase().replaceAll("_", "-"), value];
      }),
    );
  const options = parseOptions(lines);
  // With a file, etcd ignores all other options, and only the quota shows what it loaded.
  const file = options.get("config-file");
  const values = new Map(
    file
      ? parseYamlLines(await readSettingLines(send, node, [locateFile(memberConfig, file)], getFileOwner(server)))
      : options,
  );
  if (metrics.value.quotaBytes !== null) values.set("quota-backend-bytes", String(metrics.value.quotaBytes));
  const listNames = (pattern: RegExp) => [...parseOptions(lines.filter((line) => pattern.test(line))).keys()];
  return {
    values: filterSettings(values, (name) => settingNames.includes(name)),
    origins: { file: file || undefined, flags: listNames(/^[a-z]/), variables: listNames(/^[A-Z]/) },
  };
}

/** `readLaunchSettings` asks for one reading after another, and is called again until it has them all. */
async function readNextOptions(server: EtcdMember, send: SendQuery): Promise<SettingValues> {
  const readings = new Map<string, Reading<unknown>>();
  const { evidence } = server.liveness;
  for (;;) {
    const wanted: Probe<unknown>[] = [];
    const launch = readLaunchSettings(server, <T>(_node: string, probe: Probe<T>) => {
      const reading = readings.get(JSON.stringify(probe.ask)) as Reading<T> | undefined;
      if (reading === undefined) wanted.push(probe);
      return reading ?? null;
    });
    const [probe] = wanted;
    if (probe === undefined) {
      if (launch.kind !== "read")
        throw new ValueUnavailableError(createMessage("safety/start.configuration-unread", { member: server.member }));
      return filterSettings(
        new Map(integerSettings.map((name) => [name, launch.get(name) ?? "0"])),
        (_, value) => value !== "0",
      );
    }
    readings.set(
      JSON.stringify(probe.ask),
      await send(server.node, probe.ask).then(
        (text): Reading<unknown> => ({ kind: "value", value: probe.parse(text), evidence }),
        (error: unknown): Reading<unknown> => ({ kind: "failed", reason: getFailureReason(error), evidence }),
      ),
    );
  }
}

export const etcdComparison: EngineComparison<EtcdSnapshot> = {
  planData: planEtcdData,
  settings: {
    omitsDefaults: true,
    unsafeValues: /^(unsafe-no-fsync=1|strict-reconfig-check=0)$/,
    uncopied: /cert-auth$/,
    discarding: /^auto-compaction-/,
    consequences: {
      data: /^(unsafe-no-fsync|quota-backend-bytes)$|corrupt/,
      failover: /^(heartbeat-interval|election-timeout|pre-vote|auto-compaction-\w+)$/,
      security: /cert-auth|^tls-|^cipher/,
      behaviour: /^max-(request-bytes|txn-ops)$/,
      capacity: /snapshot|wals/,
    },
  },
  listSettingSources: ({ members }, send) =>
    members.map((server): SettingSource => {
      let origins: OptionOrigins = { file: undefined, flags: [], variables: [] };
      return {
        member: server.member,
        group: "member",
        revision: server.metrics.kind === "value" ? String(server.metrics.value.startedAt) : "",
        readRunning: async () => {
          const running = await readRunningOptions(server, send);
          origins = running.origins;
          return running.values;
        },
        readFile: () => readNextOptions(server, send),
        correct: (change) => correctOption(server, change, origins),
      };
    }),
};
