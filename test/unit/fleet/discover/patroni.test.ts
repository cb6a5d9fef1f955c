import { describe, expect, it } from "vitest";
import { discoverClusters, type DiscoveryDeps } from "../../../../main/fleet/discover/discover";
import type { AnyEngine } from "../../../../main/engines/api/engine";
import type { DiscoveryContext, HostProcess } from "../../../../main/engines/api/discovery";
import { patroni } from "../../../../main/engines/postgresql/patroni";
import { ValueUnavailableError, type HttpCall } from "../../../../main/remote/probe/probe";
import type { HostSshClient } from "../../../../main/remote/ssh/access";
import { findResponse, readCase, type RecordedCase } from "../../../../tools/record/case";

/** A recorded cluster and the parts of its configuration that the SSH user can read. */
interface RecordedCluster {
  readonly name: string;
  readonly change: (text: string) => string;
  readonly isClosed: boolean;
  /** Whether the REST API is inaccessible from this computer, for example because it requires a client certificate. */
  readonly isSilent?: boolean;
  /** The host on which Patroni is not running. */
  readonly stoppedOn?: string;
  /** Returns the configuration lines that define the DCS on each host. */
  readonly storeOn?: (host: string) => readonly string[];
}

type RecordedMember = RecordedCase["members"][number]["member"];

const recorded = (name: string): RecordedCluster => ({ name, change: (text) => text, isClosed: false });
const hosts = ["t1", "t2", "t3"];

function addressOf(clusters: readonly RecordedCluster[], host: string): string {
  const members = clusters.flatMap(({ name }) => readCase("patroni", name).members);
  return String(members.find(({ member }) => member.node === host)?.member.settings.postgresHost);
}

function membersOn({ name, stoppedOn }: RecordedCluster, node: string): readonly RecordedMember[] {
  return readCase("patroni", name)
    .members.map(({ member }) => member)
    .filter((member) => member.node === node && node !== stoppedOn);
}

/** Returns the recorded response, or null if the member did not respond. */
function answer({ name, change, isSilent }: RecordedCluster, { member }: RecordedMember, probe: string): string | null {
  const response = findResponse("patroni", name, member, probe);
  return isSilent !== true && response !== null ? change(response) : null;
}

/** Returns a Patroni process and its PostgreSQL server as they appear in the host's process list. */
function processesOf({ settings }: RecordedMember): readonly HostProcess[] {
  const common = {
    pid: Number(settings.port),
    parentPid: 1,
    account: String(settings.account),
    program: "",
    workingDirectory: "/",
    outputFile: "",
    service: { kind: "systemd", unit: "patroni.service" },
  } as const;
  const data = String(settings.dataDirectory);
  const words = ["-D", data, `--config-file=${data}/postgresql.conf`, `--port=${String(settings.postgresPort)}`];
  return [
    { ...common, name: "patroni", argv: ["/usr/bin/python3", "/usr/bin/patroni", `/etc/${String(settings.port)}.yml`] },
    {
      ...common,
      pid: Number(settings.postgresPort),
      name: "postgres",
      argv: ["postgres", ...words, `--cluster_name=${String(settings.scope)}`],
    },
  ];
}

/** Builds the configuration output from the settings that were discovered when the case was recorded. */
function configurationOf({ storeOn }: RecordedCluster, { node, settings }: RecordedMember): string {
  const own = String(settings.postgresHost);
  return [
    `file scope: ${String(settings.scope)}`,
    `file name: ${String(settings.name)}`,
    `file restapi: {listen: '0.0.0.0:${String(settings.port)}', connect_address: '${own}:${String(settings.port)}'}`,
    "file postgresql:",
    `file   connect_address: ${own}:${String(settings.postgresPort)}`,
    `file   data_dir: ${String(settings.dataDirectory)}`,
    ...(storeOn?.(node) ?? []),
  ].join("\n");
}

/** A fake engine on the same hosts that lists all of them as peers, as etcd does. */
const neighbours = {
  id: "neighbours",
  discovery: {
    processNames: [],
    detect: () => Promise.resolve({ members: [], peers: hosts.map((host) => ({ names: [host] })), problems: [] }),
  },
} as unknown as AnyEngine;

/** Returns the discovered members by cluster. The hosts are fakes that replay the recorded responses. */
async function found(
  clusters: readonly RecordedCluster[],
  { from = "t1" }: { readonly from?: string } = {},
): Promise<readonly (readonly string[])[]> {
  const seen = await discovered(clusters, from);
  expect(seen.clusters.map(({ suggestedName }) => suggestedName)).toEqual(seen.clusters.map(() => "lab"));
  return seen.clusters.map(({ members }) => members.map(({ node, settings }) => `${node}:${String(settings.port)}`));
}

function discovered(clusters: readonly RecordedCluster[], from: string): ReturnType<typeof discoverClusters> {
  const on = (node: string) =>
    clusters.flatMap((cluster) => membersOn(cluster, node).map((member) => ({ cluster, member })));
  const accessTo = (node: string): HostSshClient =>
    ({
      node,
      ready: () => Promise.resolve(),
      state: () => ({ state: "ready", account: "root", isRoot: true }),
      run: ({ argv }: { readonly argv: readonly string[] }) => {
        const asked = on(node).find(({ member }) => argv.includes(`/etc/${String(member.settings.port)}.yml`));
        const text =
          asked === undefined || asked.cluster.isClosed ? "closed" : configurationOf(asked.cluster, asked.member);
        return Promise.resolve({ stdout: text, stderr: "", exitCode: 0 });
      },
    }) as unknown as HostSshClient;
  const asks = (node: string): DiscoveryContext => ({
    address: addressOf(clusters, node),
    addresses: [],
    given: { user: "", certFile: "", keyFile: "" },
    processes: () => Promise.resolve(on(node).flatMap(({ member }) => processesOf(member))),
    call: (call) => {
      const { login, path } = call as HttpCall;
      const asked = on(node).find(
        ({ member }) => login.target.kind === "tcp" && member.settings.port === login.target.port,
      );
      const probe = path === "/patroni" ? "status" : "cluster";
      const reported = asked === undefined ? null : answer(asked.cluster, asked.member, probe);
      return reported === null
        ? Promise.reject(new ValueUnavailableError({ code: "probe/not-told", facts: {} }))
        : Promise.resolve(reported);
    },
    describeReason: () => ({ code: "probe/not-told", facts: {} }),
  });
  const parts: DiscoveryDeps = {
    engines: [patroni, neighbours],
    reach: ({ node }) => Promise.resolve({ access: accessTo(node), address: addressOf(clusters, node) }),
    findSshAlias: (name) => hosts.find((host) => host === name || addressOf(clusters, host) === name) ?? null,
    createContext: ({ node }) => asks(node),
    describeReason: (error) => ({ code: "probe/not-told", facts: { problem: String(error) } }),
    progress: () => undefined,
  };
  return discoverClusters(parts, "test", { host: from });
}

const first = recorded("healthy-first-of-scope");
const second = recorded("healthy-second-of-scope");
const whole = ["t1:8008", "t2:8008", "t3:8008"];

describe("Patroni members", () => {
  it("are grouped into one cluster", async () => {
    expect(await found([recorded("healthy")])).toEqual([whole]);
  });

  it("form two clusters if they share scope, names and hosts but use different namespaces", async () => {
    expect(await found([first, second])).toEqual([whole, ["t1:8009", "t2:8009"]]);
  });

  it("form two clusters even if both have the same system identifier, as with a standby cluster", async () => {
    const identifier = /"database_system_identifier": "\d+"/;
    const [original = ""] =
      identifier.exec(
        membersOn(first, "t1")
          .map((one) => answer(first, one, "status"))
          .join(),
      ) ?? [];
    const copy = { ...second, change: (text: string) => text.replace(identifier, original) };
    expect(await found([first, copy])).toEqual([whole, ["t1:8009", "t2:8009"]]);
  });

  it("remain one cluster if a partitioned member lists members that no longer list it", async () => {
    expect(await found([recorded("minority-partition")], { from: "t2" })).toEqual([whole]);
  });

  it("remain one cluster if a member hangs, even if its configuration is unreadable", async () => {
    expect(await found([recorded("leader-hung")])).toEqual([whole]);
    expect(await found([{ ...recorded("leader-hung"), isClosed: true }])).toEqual([whole]);
  });
});

describe("Patroni members that discovery may have missed", () => {
  const problems = async (cluster: RecordedCluster): Promise<readonly unknown[]> =>
    (await discovered([cluster], "t1")).problems.map(({ code, facts }) => [code, facts["node"]]);

  it("are reported if a listed host has no Patroni process", async () => {
    expect(await problems(recorded("healthy"))).toEqual([]);
    expect(await problems({ ...recorded("healthy"), stoppedOn: "t3" })).toEqual([["discover/none-there", "t3"]]);
  });

  it("are reported if the member list has no leader", async () => {
    expect(await problems(recorded("no-leader"))).toContainEqual(["patroni/list-incomplete", "t1"]);
  });
});

describe("Patroni members whose REST API does not respond", () => {
  const silent = (cluster: RecordedCluster, storeOn: RecordedCluster["storeOn"]): RecordedCluster => ({
    ...cluster,
    isSilent: true,
    ...(storeOn && { storeOn }),
  });
  const store = (hostsText: string, namespace: string) => (): readonly string[] => [
    "file etcd3:",
    `file   hosts: ${hostsText}`,
    `file namespace: ${namespace}`,
  ];
  const everywhere = "198.18.0.41:2379,198.18.0.42:2379,198.18.0.43:2379";
  const apart = [whole, ["t1:8009", "t2:8009"]];

  it("are grouped by the DCS in their configurations", async () => {
    const rotated: Readonly<Record<string, string>> = {
      t1: "198.18.0.41:2379,198.18.0.42:2379",
      t2: "198.18.0.42:2379,198.18.0.43:2379",
      t3: "198.18.0.43:2379,198.18.0.41:2379",
    };
    const one = silent(recorded("healthy"), (host) => store(String(rotated[host]), "/service/")());
    expect(await found([one])).toEqual([whole]);
  });

  it("are grouped by scope alone if no configuration names a DCS, or each names a local one", async () => {
    expect(await found([silent(recorded("healthy"), undefined)])).toEqual([whole]);
    expect(await found([{ ...silent(recorded("healthy"), undefined), isClosed: true }])).toEqual([whole]);
    expect(await found([silent(recorded("healthy"), store("127.0.0.1:2379", "/service/"))])).toEqual([whole]);
  });

  it("are grouped together if only some configurations name the DCS", async () => {
    const some = silent(recorded("healthy"), (host) => (host === "t2" ? [] : store(everywhere, "/service/")()));
    expect(await found([some])).toEqual([whole]);
  });

  it("form two clusters if they name different DCS clusters or different namespaces", async () => {
    const both = (one: RecordedCluster["storeOn"], other: RecordedCluster["storeOn"]): Promise<unknown> =>
      found([silent(first, one), silent(second, other)]);
    expect(await both(store(everywhere, "/service/"), store("198.18.0.51:2379", "/service/"))).toEqual(apart);
    expect(await both(store(everywhere, "/service/"), store(everywhere, "/other/"))).toEqual(apart);
  });

  it("are not added to a responding cluster with the same scope that does not list them", async () => {
    const seen = await found([first, silent(second, undefined)]);
    expect(seen[0]).toEqual(whole);
    expect(seen.slice(1).flat().sort()).toEqual(["t1:8009", "t2:8009"]);
    expect(await found([first, silent(second, store("198.18.0.51:2379", "/service/"))])).toEqual(apart);
  });

  it("remain separate if they share a scope and use a local DCS but name different namespaces", async () => {
    const seen = await found([
      silent(first, store("127.0.0.1:2379", "/service/")),
      silent(second, store("127.0.0.1:2379", "/other/")),
    ]);
    expect(seen).toEqual(apart);
  });
});
