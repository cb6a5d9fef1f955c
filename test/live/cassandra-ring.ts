import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Assessment } from "../../contract/model/assessment";
import { getMetricNumber } from "../../main/engine/shared/figure-of";
import { queryCassandra } from "../../tools/lab/cassandra-client";
import { createCertificateAuthority, type CertificateFiles } from "../../tools/lab/certificates";
import type { Lab } from "../../tools/lab/start-lab";
import { mendAll, verdict, type Console } from "../../tools/lab/console";

export const configuration = "/opt/cassandra/conf/cassandra.yaml";
/** A node reads its logs and joins before it serves, and a JVM on a busy machine takes its time. */
export const backWithinMs = 300_000;

/** What is said of Cassandra: a busy machine is itself worth a finding, and makes messages late and pauses long. */
export const own = (seen: Assessment): readonly string[] =>
  verdict(seen).filter((one) => one.includes(" cassandra/") && !/\/(?:MessagesDropped|PausesLong)$/.test(one));
export const isWell = (seen: Assessment): boolean => own(seen).length === 0;
export const has =
  (code: string) =>
  (seen: Assessment): boolean =>
    verdict(seen).some((one) => one.endsWith(` ${code}`));

export function figureIn({ members }: Assessment, member: string, name: string): number | null {
  const found = members
    .find((one) => one.member === member)
    ?.figures.find((one) => one.name === `cassandra/figure.${name}`);
  return found === undefined ? null : getMetricNumber(found.figure);
}

/** Each row with its subject first; null for what is not known. */
export function rowsIn({ consistency }: Assessment, table: string): readonly (readonly unknown[])[] {
  const rows = consistency.tables.find(({ name }) => name === `cassandra/table.${table}`)?.rows ?? [];
  return rows.map(({ subject, cells }) => [subject, ...cells.map((one) => (one.state === "known" ? one.value : null))]);
}

type Fault = () => Promise<unknown>;

/** A ring of the lab. The start of a node is what costs most, so scenarios that follow each other share their faults. */
export class LiveRing {
  readonly mend: (() => Promise<unknown>)[] = [];
  /** Null where nobody knows what the ring is like. */
  private faults: readonly Fault[] | null = null;

  constructor(
    private readonly lab: Lab,
    private readonly console: Console,
    private readonly first: string,
  ) {}

  /** Has the ring under these faults and no others. It goes on from what the scenario before has left, or mends the ring first. */
  async under(...wanted: readonly Fault[]): Promise<void> {
    const left = this.faults?.every((fault, at) => fault === wanted[at]) === true ? this.faults : null;
    this.faults = null;
    if (left === null) {
      await mendAll(this.mend);
      await this.untilWell();
    }
    for (const fault of wanted.slice(left?.length ?? 0)) await fault();
  }

  /** The last word of a scenario that the next one may go on from. */
  leaves(...faults: readonly Fault[]): void {
    this.faults = faults;
  }

  /** Well, and every node is seen to hear every other. */
  untilWell(): Promise<Assessment> {
    const agree = ({ consistency }: Assessment): boolean =>
      consistency.witnesses.every((one) => one.verdict === "holds");
    return this.console.until((seen) => isWell(seen) && agree(seen), backWithinMs);
  }

  /** Where a busy machine lets a node's first answer wait, it is looked at again. */
  untilSaid(...said: readonly string[]): Promise<Assessment> {
    return this.console.until((seen) => own(seen).join() === said.join(), 120_000);
  }

  /** Nothing that was read before is kept. */
  readAnew(): Promise<void> {
    return this.console.change(this.first, {});
  }

  async change(...statements: readonly string[]): Promise<void> {
    await queryCassandra(this.lab.host(this.first).address, ...statements);
  }

  /** Waits until all nodes have it. */
  async changeSchema(...statements: readonly string[]): Promise<void> {
    await this.change(...statements);
    await this.console.until(({ consistency }) => consistency.witnesses[0]?.verdict === "holds", backWithinMs);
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

  /** The last heartbeat of a dead node goes on from one node to the next, and whoever gets it seems to hear that node. */
  async untilUnheard(dead: string): Promise<void> {
    const statement = `SELECT JSON heartbeat FROM system_views.gossip_info WHERE address = '${this.lab.host(dead).address}'`;
    const others = this.lab.hosts.filter(({ name }) => name !== dead);
    await this.console.until(async (seen) => {
      const told = await Promise.all(
        others.map(({ address }) => queryCassandra(address, `${statement} AND port = 7000`)),
      );
      const missedBy = rowsIn(seen, "nodes")
        .find(([name]) => name === dead)
        ?.at(-1);
      return new Set(told.flat()).size === 1 && missedBy === others.map(({ name }) => name).join(", ");
    });
    // The next look is held against this one.
    await this.console.read();
  }

  /**
   * A replacement gives up where no gossip has reached it within its ring delay, and the lab's one second is too short for that on a busy machine.
   * One that did give up starts no more, so it gets back what it had.
   */
  async prepareReplacement(host: string): Promise<void> {
    const before = `${configuration}.before`;
    this.mend.push(() =>
      this.lab.run(
        host,
        `systemctl -q is-active cassandra && exit
cp -p ${before} ${configuration}
for kept in /var/lib/cassandra/*.kept-*; do [ ! -e "$kept" ] || { rm -rf "\${kept%.kept-*}"; mv "$kept" "\${kept%.kept-*}"; }; done`,
      ),
    );
    await this.lab.run(
      host,
      `cp -p ${configuration} ${before}
sed -i 's/ring_delay_ms=[0-9]*/ring_delay_ms=10000/' /etc/systemd/system/cassandra.service; systemctl daemon-reload`,
    );
  }

  /** A node that left the ring comes back as a new one, with the tokens of its configuration. */
  async joinAnew(host: string): Promise<void> {
    await this.lab.run(
      host,
      `systemctl stop cassandra; rm -rf /var/lib/cassandra/*/*; sed -i '/^removed_from_the_ring/d' ${configuration}`,
    );
    await this.lab.faults.revive(host, "cassandra");
    // A schema that is changed while it joins may never reach it.
    await this.untilWell();
  }

  /** By host, as `nodetool status` tells them: `UN` is up and normal. */
  async statusToldBy(host: string): Promise<Readonly<Record<string, string>>> {
    const told = await this.lab.run(host, "nodetool status");
    const nameOf = (address: string): string => this.lab.hosts.find((one) => one.address === address)?.name ?? address;
    return Object.fromEntries(
      [...told.matchAll(/^([UD][NLJM])\s+(\S+)/gm)].map(([, state = "", address = ""]) => [nameOf(address), state]),
    );
  }

  /** The hosts whose nodes take no client now. */
  async closedToClients(): Promise<readonly string[]> {
    const tried = await Promise.allSettled(this.lab.hosts.map(({ address }) => queryCassandra(address)));
    return this.lab.hosts.filter((_, at) => tried[at]?.status === "rejected").map(({ name }) => name);
  }

  /** From its next start on the node wants a login, and beside what is said in the clear takes TLS from the client whose files are given back. */
  async secure(host: string): Promise<CertificateFiles> {
    const issue = createCertificateAuthority(join(this.console.directory, "authority"));
    const server = issue(host);
    const kept = `${configuration}.kept`;
    this.mend.push(() => this.console.change(host, { tls: false, caFile: "", certFile: "", keyFile: "" }));
    this.mend.push(() =>
      this.lab.run(host, `if [ -e ${kept} ]; then mv ${kept} ${configuration}; systemctl restart cassandra; fi`),
    );
    await this.lab.run(
      host,
      `cp -p ${configuration} ${kept}
echo '${readFileSync(server.key, "utf8")}${readFileSync(server.cert, "utf8")}' >/var/lib/cassandra/own.pem
echo '${readFileSync(server.ca, "utf8")}' >/var/lib/cassandra/ca.pem
chown cassandra /var/lib/cassandra/*.pem
cat >>${configuration} <<END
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
