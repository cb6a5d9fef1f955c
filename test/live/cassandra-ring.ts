import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Assessment } from "../../contract/model/assessment";
import { getMetricNumber } from "../../main/engines/shared/views/metric-values";
import { queryCassandra, waitForSchemaAgreement } from "../../tools/lab/cassandra-client";
import { createCertificateAuthority, type CertificateFiles } from "../../tools/lab/certificates";
import type { Lab } from "../../tools/lab/start-lab";
import { runAllCleanups, summarizeFindings, type LabConsole } from "../../tools/lab/console";

export const cassandraYamlPath = "/opt/cassandra/conf/cassandra.yaml";
/**
 * A node replays its commit log and joins the ring before it serves clients, and a JVM starts slowly on a busy machine.
 */
export const nodeStartTimeoutMs = 300_000;

/**
 * Lists the Cassandra findings. Ignores host findings, dropped messages and long pauses, which a busy test machine can
 * cause.
 */
export const listCassandraFindings = (seen: Assessment): readonly string[] =>
  summarizeFindings(seen).filter(
    (one) => one.includes(" cassandra/") && !/\/(?:MessagesDropped|PausesLong)$/.test(one),
  );
export const isRingHealthy = (seen: Assessment): boolean => listCassandraFindings(seen).length === 0;
export const createFindingMatcher =
  (code: string) =>
  (seen: Assessment): boolean =>
    summarizeFindings(seen).some((one) => one.endsWith(` ${code}`));

export function getMemberMetric({ members }: Assessment, member: string, name: string): number | null {
  const found = members
    .find((one) => one.member === member)
    ?.figures.find((one) => one.name === `cassandra/figure.${name}`);
  return found === undefined ? null : getMetricNumber(found.figure);
}

/** Returns the rows of a consistency table, each starting with its subject. Unknown cells are null. */
export function getTableRows({ consistency }: Assessment, table: string): readonly (readonly unknown[])[] {
  const rows = consistency.tables.find(({ name }) => name === `cassandra/table.${table}`)?.rows ?? [];
  return rows.map(({ subject, cells }) => [subject, ...cells.map((one) => (one.state === "known" ? one.value : null))]);
}

type Fault = () => Promise<unknown>;

/**
 * A Cassandra ring in the lab. Starting a node is the slowest operation, so consecutive scenarios share their injected
 * faults.
 */
export class LiveRing {
  readonly mend: (() => Promise<unknown>)[] = [];
  /** The currently injected faults, or null if the ring's state is unknown. */
  private faults: readonly Fault[] | null = null;

  constructor(
    private readonly lab: Lab,
    private readonly console: LabConsole,
    private readonly first: string,
  ) {}

  /**
   * Ensures that exactly these faults are injected. Continues from the previous scenario's state if possible, and
   * otherwise restores the ring first.
   */
  async under(...wanted: readonly Fault[]): Promise<void> {
    const left = this.faults?.every((fault, at) => fault === wanted[at]) === true ? this.faults : null;
    this.faults = null;
    if (left === null) {
      await runAllCleanups(this.mend);
      await this.untilWell();
    }
    for (const fault of wanted.slice(left?.length ?? 0)) await fault();
  }

  /** Declares the faults that remain at the end of a scenario, so that the next scenario can reuse them. */
  leaves(...faults: readonly Fault[]): void {
    this.faults = faults;
  }

  /** Waits until the ring is healthy and every node sees every other node as up. */
  untilWell(): Promise<Assessment> {
    const agree = ({ consistency }: Assessment): boolean =>
      consistency.witnesses.every((one) => one.verdict === "holds");
    return this.console.until((seen) => isRingHealthy(seen) && agree(seen), nodeStartTimeoutMs);
  }

  /** Polls until exactly these findings are reported, because a node's first response can be late on a busy machine. */
  untilSaid(...said: readonly string[]): Promise<Assessment> {
    return this.console.until((seen) => listCassandraFindings(seen).join() === said.join(), 120_000);
  }

  /** Discards all previous readings. */
  readAnew(): Promise<void> {
    return this.console.change(this.first, {});
  }

  async change(...statements: readonly string[]): Promise<void> {
    await queryCassandra(this.lab.host(this.first).address, ...statements);
  }

  /**
   * Waits for schema agreement after each statement, and needs no saved cluster. A node may miss a schema change that is
   * made before it has applied the previous one.
   */
  async changeSchemaInSteps(...statements: readonly string[]): Promise<void> {
    for (const statement of statements) {
      await this.change(statement);
      await waitForSchemaAgreement(this.lab.hosts, false, 45_000).catch((error: unknown) => this.restartPeers(error));
    }
  }

  /** A node that has missed a change may never ask for it. Cassandra's remedy is to restart that node. */
  private async restartPeers(disagreement: unknown): Promise<void> {
    console.warn(`Restarting the peers of ${this.first}: ${String(disagreement)}`);
    for (const { name } of this.lab.hosts)
      if (name !== this.first) await this.lab.run(name, "systemctl restart cassandra");
    await waitForSchemaAgreement(this.lab.hosts);
  }

  /** Runs the statements and waits until all nodes agree on the schema. */
  async changeSchema(...statements: readonly string[]): Promise<void> {
    await this.change(...statements);
    await this.console.until(({ consistency }) => consistency.witnesses[0]?.verdict === "holds", nodeStartTimeoutMs);
    await this.readAnew();
  }

  setCopies(copies: number, ...keyspaces: readonly string[]): Promise<void> {
    const replication = `{'class': 'NetworkTopologyStrategy', 'dc1': ${copies}}`;
    return this.changeSchema(...keyspaces.map((name) => `ALTER KEYSPACE ${name} WITH replication = ${replication}`));
  }

  async kill(host: string): Promise<void> {
    this.mend.push(() => this.lab.faults.revive(host, "cassandra"));
    await this.lab.faults.kill(host, "cassandra");
  }

  /**
   * Waits until all nodes see the dead node as down. Its last heartbeat spreads by gossip and makes it appear alive to
   * each node that receives it.
   */
  async untilUnheard(dead: string): Promise<void> {
    const statement = `SELECT JSON heartbeat FROM system_views.gossip_info WHERE address = '${this.lab.host(dead).address}'`;
    const others = this.lab.hosts.filter(({ name }) => name !== dead);
    await this.console.until(async (seen) => {
      const told = await Promise.all(
        others.map(({ address }) => queryCassandra(address, `${statement} AND port = 7000`)),
      );
      const missedBy = getTableRows(seen, "nodes")
        .find(([name]) => name === dead)
        ?.at(-1);
      return new Set(told.flat()).size === 1 && missedBy === others.map(({ name }) => name).join(", ");
    });
    // This poll is the baseline for the next one.
    await this.console.read();
  }

  /**
   * Prepares a host for replacement. A replacement node gives up if no gossip arrives within its ring delay, and the
   * lab's one second is too short on a busy machine. A node that gave up cannot start again, so cleanup restores its
   * previous state.
   */
  async prepareReplacement(host: string): Promise<void> {
    const before = `${cassandraYamlPath}.before`;
    this.mend.push(() =>
      this.lab.run(
        host,
        `systemctl -q is-active cassandra && exit
cp -p ${before} ${cassandraYamlPath}
for kept in /var/lib/cassandra/*.kept-*; do [ ! -e "$kept" ] || { rm -rf "\${kept%.kept-*}"; mv "$kept" "\${kept%.kept-*}"; }; done`,
      ),
    );
    await this.lab.run(
      host,
      `cp -p ${cassandraYamlPath} ${before}
sed -i 's/ring_delay_ms=[0-9]*/ring_delay_ms=10000/' /etc/systemd/system/cassandra.service; systemctl daemon-reload`,
    );
  }

  /** Rejoins a node that left the ring as a new node, with the tokens from its configuration. */
  async joinAnew(host: string): Promise<void> {
    await this.lab.run(
      host,
      `systemctl stop cassandra; rm -rf /var/lib/cassandra/*/*; sed -i '/^removed_from_the_ring/d' ${cassandraYamlPath}`,
    );
    await this.lab.faults.revive(host, "cassandra");
    // A schema change made while the node is joining may never reach it.
    await this.untilWell();
  }

  /** Returns each host's state from `nodetool status`, where `UN` means up and normal. */
  async statusToldBy(host: string): Promise<Readonly<Record<string, string>>> {
    const told = await this.lab.run(host, "nodetool status");
    const nameOf = (address: string): string => this.lab.hosts.find((one) => one.address === address)?.name ?? address;
    return Object.fromEntries(
      [...told.matchAll(/^([UD][NLJM])\s+(\S+)/gm)].map(([, state = "", address = ""]) => [nameOf(address), state]),
    );
  }

  /** Returns the hosts whose nodes currently refuse client connections. */
  async closedToClients(): Promise<readonly string[]> {
    const tried = await Promise.allSettled(this.lab.hosts.map(({ address }) => queryCassandra(address)));
    return this.lab.hosts.filter((_, at) => tried[at]?.status === "rejected").map(({ name }) => name);
  }

  /**
   * Configures the node to require a login from its next start, and to accept TLS with a client certificate as well as
   * plain connections. Returns the client's certificate files.
   */
  async secure(host: string): Promise<CertificateFiles> {
    const issue = createCertificateAuthority(join(this.console.directory, "authority"));
    const server = issue(host);
    const kept = `${cassandraYamlPath}.kept`;
    this.mend.push(() => this.console.change(host, { tls: false, caFile: "", certFile: "", keyFile: "" }));
    this.mend.push(() =>
      this.lab.run(host, `if [ -e ${kept} ]; then mv ${kept} ${cassandraYamlPath}; systemctl restart cassandra; fi`),
    );
    await this.lab.run(
      host,
      `cp -p ${cassandraYamlPath} ${kept}
echo '${readFileSync(server.key, "utf8")}${readFileSync(server.cert, "utf8")}' >/var/lib/cassandra/own.pem
echo '${readFileSync(server.ca, "utf8")}' >/var/lib/cassandra/ca.pem
chown cassandra /var/lib/cassandra/*.pem
cat >>${cassandraYamlPath} <<END
authenticator: PasswordAuthenticator
client_encryption_options:
  enabled: true
  optional: true
  require_client_auth: true
  ssl_context_factory:
    class_name: org.apache.cassandra.security.PEMBasedSslContextFactory
  keystore: /var/lib/cassandra/own.pem
  keystore_password: null
  truststore: /var/lib/cassandra/ca.pem
END`,
    );
    return issue("desktop");
  }
}
