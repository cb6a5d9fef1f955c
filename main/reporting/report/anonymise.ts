import { isIP } from "node:net";
import type { Catalogue } from "../../../contract/i18n/message";
import type { ReadinessReport, Report } from "../../../contract/model/history/report";
import type { Cluster } from "../../../contract/model/inventory";
import type { ClusterReadiness } from "../../../contract/model/readiness";
import { replaceNames, type Aliases } from "./replace-names";

/** These identify no installation as the name of an account, and are words of many paths and units. */
const standardAccounts = new Set([
  "root",
  "postgres",
  "mysql",
  "redis",
  "kafka",
  "hdfs",
  "yarn",
  "flink",
  "spark",
  "hbase",
  "hive",
  "cassandra",
  "elasticsearch",
  "opensearch",
  "zookeeper",
  "etcd",
  "default",
  "localhost",
]);
/** The settings that name a host, a cluster or an account. */
const namingSettings = [
  "host",
  "peerHost",
  "postgresHost",
  "adminHost",
  "controllerHost",
  "scope",
  "masterName",
  "user",
];

/**
 * Anonymises reports for sharing by consistently replacing the names of clusters, hosts, members and users, and IP
 * addresses. Database names, topics, keys and the shapes of statements are kept because the report would be useless without them.
 */
export function anonymiseReports(reports: readonly Report[], catalogue: Catalogue): Report[] {
  const shared = reports.map((one) => (one.readiness ? { ...one, readiness: removeFixSteps(one.readiness) } : one));
  const clusters = reports.map(({ cluster }) => cluster);
  const acceptances = reports.flatMap(({ cluster, assessment }) => [
    ...(cluster.acceptedWarnings ?? []),
    ...(assessment.accepted ?? []).map(({ acceptance }) => acceptance),
  ]);
  const readiness = [
    ...shared.flatMap((one) => one.readiness ?? []),
    ...acceptances,
    ...clusters.flatMap(({ windows = [] }) => windows),
  ];
  return replaceNames(shared, buildAliasMap({ reports, clusters, readiness }, catalogue), catalogue);
}

export function anonymiseReadinessReport(
  report: ReadinessReport,
  clusters: readonly Cluster[],
  catalogue: Catalogue,
): ReadinessReport {
  const shared = { ...report, clusters: report.clusters.map(removeFixSteps), labels: [] };
  return replaceNames(shared, buildAliasMap({ reports: [], clusters, readiness: [shared] }, catalogue), catalogue);
}

/** They quote the hosts' files, accounts and paths. */
function removeFixSteps(cluster: ClusterReadiness): ClusterReadiness {
  return { ...cluster, risks: cluster.risks.map((risk) => ({ ...risk, fix: { ...risk.fix, steps: [] } })) };
}

interface NameSources {
  readonly reports: readonly Report[];
  readonly clusters: readonly Cluster[];
  /** Readiness results, acceptances and windows, which also name the clusters and hosts that these clusters rely on. */
  readonly readiness: readonly object[];
}

function buildAliasMap({ reports, clusters, readiness }: NameSources, catalogue: Catalogue): Aliases {
  const names = new Map<string, string>();
  const commonNames = new Map<string, string>();
  const isName = (text: string): boolean => text.trim() !== "" && isIP(text) === 0 && !Object.hasOwn(catalogue, text);
  const add = (kind: string, found: readonly (string | null | undefined)[]): void => {
    const fresh = [...new Set(found.flatMap((name) => name ?? []))].filter(
      (name) => isName(name) && !names.has(name) && !commonNames.has(name),
    );
    fresh.forEach((name, at) => (standardAccounts.has(name) ? commonNames : names).set(name, `${kind}-${at + 1}`));
  };
  const addUnlessStandard = (kind: string, found: readonly (string | null | undefined)[]): void =>
    add(
      kind,
      found.filter((name) => !standardAccounts.has(name ?? "")),
    );
  const runs = reports.flatMap((report) => report.runs);
  const backups = clusters.flatMap((cluster) => cluster.backups ?? []);
  const logins = listLogins(clusters, runs);
  const takeovers = reports
    .flatMap(({ period }) => [...period.incidents, ...period.planned, period.between])
    .flatMap((one) => one.takeovers);
  const clientHosts = listValues([readiness, runs.map(({ handover }) => handover)], ["address", "clientAddress"]).map(
    (address) => address.replace(/:\d+$/, ""),
  );
  const hostNames = [...logins.map(({ host }) => host), ...clientHosts];

  add(
    "host",
    clusters.flatMap((cluster) => [...cluster.nodes, ...(cluster.backups ?? [])]).map(({ node }) => node),
  );
  add("restore-host", listValues([readiness, reports], ["copyNode"]));
  add("member", [
    ...clusters.flatMap(({ members }) => members.map(({ member }) => member)),
    ...reports.flatMap(({ changes }) => changes?.left ?? []),
  ]);
  // Also anonymise the members named in past leader changes, because they may have left the cluster since.
  add(
    "former-member",
    takeovers.flatMap(({ member, before }) => [member, before?.member]),
  );
  add(
    "former-host",
    runs.flatMap(({ steps }) => steps.map(({ step }) => step.node)),
  );
  add("hostname", hostNames);
  // Also replace the domain, such as `prod.example.com` in `db1.prod.example.com`, because other hosts share it.
  add(
    "domain",
    hostNames.map((host) => /^[^.]+\.(.+\..+)$/.exec(host)?.[1]),
  );
  add(
    "cluster",
    clusters.map(({ name }) => name),
  );
  add(
    "former-cluster",
    runs.map(({ clusterName }) => clusterName),
  );
  add("operator", [...reports.map(({ operator }) => operator), ...listValues([reports, readiness], ["operator"])]);
  const jobFacts = listJobFacts(reports);
  const jobs = clusters.flatMap(({ importantJobs = [], jobGroups = [] }) => [...importantJobs, ...jobGroups]);
  addUnlessStandard("account", [
    ...logins.map(({ user }) => user),
    ...backups.map(({ account }) => account),
    ...jobs.map(({ owner }) => owner),
    ...listValues(jobFacts, ["owner"]),
    ...listClientAccounts([reports, readiness], catalogue),
    ...listValues(
      clusters.map(({ clientCheck }) => clientCheck),
      ["user"],
    ),
  ]);
  add("other-host", listValues(readiness, ["node", "nodes", "lostMember"]));
  add(
    "backup",
    backups.map(({ location }) => location),
  );
  add("job", [...jobs.map(({ name }) => name), ...listValues(reports, ["job"])]);
  // A list of jobs may give each with its owner and queue, in brackets.
  addUnlessStandard(
    "job",
    listValues(jobFacts, ["holders", "names"]).flatMap((part) => part.split(/ \(|\)/).filter(Boolean)),
  );
  add("key-file", listValues(clusters, ["identityFile"]));
  add("name", listValues(readiness, ["name", "place"]));
  addUnlessStandard(
    "setting",
    listValues(
      clusters.flatMap(({ members }) => members),
      namingSettings,
    ),
  );
  // A server often calls a host by the first part of its name.
  addUnlessStandard(
    "short-hostname",
    hostNames.flatMap((host) => (isIP(host) === 0 ? host.split(".", 1) : [])),
  );
  return { names, commonNames };
}

/** Lists the texts under these keys, at any depth. A list such as `z1, z2 (+3)` gives each of its names. */
function listValues(data: unknown, keys: readonly string[], key = ""): readonly string[] {
  if (typeof data === "string") return keys.includes(key) ? data.replace(/ \(\+\d+\)$/, "").split(", ") : [];
  if (Array.isArray(data)) return data.flatMap((one) => listValues(one, keys, key));
  if (typeof data !== "object" || data === null) return [];
  return Object.entries(data).flatMap(([name, one]) => listValues(one, keys, name));
}

/** The parameters in which messages name the clients of a server. */
const clientParameters = ["account", "accounts", "user", "users", "client", "clients", "application", "login", "owner"];

/** A client is written as `billing`, `billing/checkout`, `billing@10.0.0.7` or `'billing'@'%'`. Each part names something. */
function listClientAccounts(data: unknown, catalogue: Catalogue): readonly string[] {
  return listValues(data, clientParameters)
    .filter((client) => !Object.hasOwn(catalogue, client))
    .flatMap((client) => client.split(/[\s/@'"(),]+/))
    .filter((part) => /\p{L}/u.test(part));
}

/** Lists the facts of the messages about batch jobs, at any depth. */
function listJobFacts(data: unknown): readonly unknown[] {
  if (typeof data !== "object" || data === null) return [];
  if ("facts" in data && "code" in data && String(data.code).startsWith("jobs/")) return [data.facts];
  return Object.values(data).flatMap(listJobFacts);
}

/**
 * Lists the configured logins and the SSH routes recorded in runs, such as `ops@bastion:22 > root@db1.example.com:22`.
 */
function listLogins(
  clusters: readonly Cluster[],
  runs: Report["runs"],
): readonly { readonly host: string; readonly user?: string | undefined }[] {
  const logins = clusters.flatMap(({ nodes }) => nodes.map(({ login }) => login));
  const hops = [
    ...logins.flatMap(({ jump }) => jump?.split(",") ?? []),
    ...runs.flatMap(({ steps }) => steps.flatMap(({ step }) => step.reachedAs.split(" > "))),
  ];
  return [
    ...logins,
    ...hops.map((hop) => {
      const [, user, host = hop] = /^(?:(.*)@)?(.*?)(?::\d+)?$/.exec(hop.trim()) ?? [];
      return { host, user };
    }),
  ];
}
