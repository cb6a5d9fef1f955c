import { describe, expect, it } from "vitest";
import { discoverClusters, type DiscoveryDeps } from "../../../../main/fleet/discover/discover";
import type { DiscoveryContext, HostProcess } from "../../../../main/engines/api/discovery";
import { redisSentinelEngine } from "../../../../main/engines/redis/sentinel";
import { ValueUnavailableError, type RedisCall } from "../../../../main/remote/probe/probe";
import type { HostSshClient } from "../../../../main/remote/ssh/access";
import { findResponse, readCase, type RecordedCase } from "../../../../tools/record/case";

/** A recorded set of sentinels and servers. `change` can turn the recording into a different set. */
interface RecordedSet {
  readonly caseOf: (node: string) => string;
  readonly change: (text: string, node: string) => string;
}

type RecordedMember = RecordedCase["members"][number]["member"];

const unchanged = (text: string): string => text;
const recorded = (name: string): RecordedSet => ({ caseOf: () => name, change: unchanged });
/** Creates a second set on the same three hosts, with different ports and run IDs. */
const twin = (text: string): string =>
  text.replaceAll("6379", "6380").replace(/\b[0-9a-f]{40}\b/g, (id) => id.slice(20) + id.slice(0, 20));

const hosts = ["s1", "s2", "s3"];
const addresses = new Map(hosts.map((host, place) => [host, `198.18.2.2${place + 1}`]));

function membersOn({ caseOf, change }: RecordedSet, node: string): readonly RecordedMember[] {
  return readCase("redis-sentinel", caseOf(node))
    .members.map(({ member }) => member)
    .filter((member) => member.node === node && answer(recorded(caseOf(node)), member, "info") !== null)
    .map((member) => ({ ...member, settings: { ...member.settings, port: Number(change(portOf(member), node)) } }));
}

function portOf({ settings }: RecordedMember): string {
  return String(settings.port);
}

function answer({ caseOf, change }: RecordedSet, { member, node }: RecordedMember, probe: string): string | null {
  const response = findResponse("redis-sentinel", caseOf(node), member, probe);
  return response === null ? null : change(response, node);
}

function processOf(member: RecordedMember): HostProcess {
  const isSentinel = member.settings.kind === "sentinel";
  const name = isSentinel ? "redis-sentinel" : "redis-server";
  return {
    pid: Number(portOf(member)),
    parentPid: 1,
    name,
    argv: [`/usr/bin/${name} *:${portOf(member)}${isSentinel ? " [sentinel]" : ""}`],
    account: "redis",
    program: `/usr/bin/${name}`,
    workingDirectory: "/var/lib/redis",
    outputFile: "",
    service: { kind: "systemd", unit: `${name}.service` },
  };
}

/**
 * Replays the recorded responses of one host. Discovery requests the list of masters, while each recording contains a
 * single master.
 */
function asksOf(sets: readonly RecordedSet[], node: string): DiscoveryContext {
  const all = sets.flatMap((set) => membersOn(set, node).map((member) => ({ set, member })));
  const probes = new Map([
    ["INFO", "info"],
    ["SENTINEL MASTERS", "master"],
    ["SENTINEL REPLICAS mymaster", "replicas"],
    ["SENTINEL SENTINELS mymaster", "sentinels"],
  ]);
  return {
    address: addresses.get(node) ?? "",
    addresses: [],
    given: { user: "", certFile: "", keyFile: "" },
    processes: () => Promise.resolve(all.map(({ member }) => processOf(member))),
    call: (call) => {
      const { login, command } = call as RedisCall;
      const words = command.join(" ");
      const asked = all.find(
        ({ member }) => login.target.kind === "tcp" && Number(portOf(member)) === login.target.port,
      );
      const reported = asked === undefined ? null : answer(asked.set, asked.member, probes.get(words) ?? words);
      if (reported === null) return Promise.reject(new ValueUnavailableError({ code: "probe/not-told", facts: {} }));
      return Promise.resolve(words === "SENTINEL MASTERS" ? `[${reported}]` : reported);
    },
    describeReason: () => ({ code: "probe/not-told", facts: {} }),
  };
}

/** Returns the members discovered from `s1`, by cluster. The hosts are fakes that replay the recorded responses. */
async function found(...sets: readonly RecordedSet[]): Promise<readonly (readonly string[])[]> {
  const accessTo = (node: string): HostSshClient =>
    ({
      node,
      ready: () => Promise.resolve(),
      run: () => Promise.resolve({ stdout: "", stderr: "", exitCode: 0 }),
    }) as unknown as HostSshClient;
  const parts: DiscoveryDeps = {
    engines: [redisSentinelEngine],
    reach: ({ node }) => Promise.resolve({ access: accessTo(node), address: addresses.get(node) ?? "" }),
    findSshAlias: (name) => hosts.find((host) => host === name || addresses.get(host) === name) ?? null,
    createContext: ({ node }) => asksOf(sets, node),
    describeReason: (error) => ({ code: "probe/not-told", facts: { problem: String(error) } }),
    progress: () => undefined,
  };
  const { clusters, problems } = await discoverClusters(parts, "test", { host: "s1" });
  expect(problems).toEqual([]);
  return clusters.map(({ members }) => members.map(({ node, settings }) => `${node}:${String(settings.port)}`).sort());
}

const whole = (dataPort: number, sentinelPort: number): readonly string[] =>
  hosts.flatMap((host) => [`${host}:${sentinelPort}`, `${host}:${dataPort}`]);

describe("sentinels and the servers that they monitor", () => {
  it("are grouped into one cluster", async () => {
    expect(await found(recorded("healthy"))).toEqual([whole(6379, 26_379)]);
  });

  it("form two clusters if two sets use the same master name", async () => {
    const sets = [recorded("healthy"), { ...recorded("healthy"), change: twin }];
    expect(await found(...sets)).toEqual([whole(6379, 26_379), whole(6380, 26_380)]);
  });

  it("remain one cluster while sentinels report two masters during a failover", async () => {
    // The old master is hung and does not respond.
    const seen = whole(6379, 26_379).filter((one) => one !== "s2:6379");
    // This case was recorded in a different subnet.
    const change = (text: string): string => text.replaceAll("198.18.0.2", "198.18.2.2");
    expect(await found({ ...recorded("master-hung"), change })).toEqual([seen]);
  });

  it("remain one cluster if discovery reads one sentinel before a failover and another after it", async () => {
    const caseOf = (node: string): string => (node === "s1" ? "master-killed" : "after-master-killed");
    const seen = whole(6379, 26_379).filter((one) => one !== "s1:6379");
    expect(await found({ caseOf, change: unchanged })).toEqual([seen]);
  });

  it("remain one cluster if one sentinel reports the master by host name and another by address", async () => {
    const change = (text: string, node: string): string =>
      node === "s2" ? text.replaceAll('"ip","198.18.2.21"', '"ip","s1"') : text;
    expect(await found({ ...recorded("healthy"), change })).toEqual([whole(6379, 26_379)]);
  });

  it("form separate clusters on hosts whose sentinels monitor only the local server", async () => {
    const change = (text: string, node: string): string =>
      twin(text)
        .replace(/198\.18\.2\.2\d/g, "127.0.0.1")
        .replace(/\b[0-9a-f]{38}(?=[0-9a-f]{2}\b)/g, (id) => `${id.slice(0, -2)}${node}`.replace("s", "0"));
    const alone = hosts.map((host) => [`${host}:26380`, `${host}:6380`]);
    expect(await found(recorded("healthy"), { ...recorded("healthy"), change })).toEqual([
      whole(6379, 26_379),
      ...alone,
    ]);
  });
});
