import { describe, expect, it, onTestFinished } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { decideIfHostCanStop } from "../../../contract/logic/host-stop";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import { catalogues } from "../../../main/catalogue";
import { redisTlsCliCommand, redisTlsLogin } from "../../../tools/lab/clusters/redis-tls";
import { openLabConsole } from "../../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";

const why = checkLabRequirements("postgresql");
const say = (messages) => messages.map((one) => formatMessage(catalogues.en, "en", one)).join("\n");
const sound = { answers: "yes yes yes", said: "" };

/** Like a stateful firewall, it drops new connections to the port and lets the open ones go on. */
const buildFirewallScript = (address: string, port: number) => `nowhere=${address.replace(/\d+$/, "250")}
ip neighbour replace $nowhere lladdr 02:00:00:00:00:99 nud permanent $(ip -o route get ${address} | grep -o 'dev [^ ]*')
ip route replace default via $nowhere table 9
for own in $(ss -Htn state established dst ${address}:${port} | awk '{ sub(/.*:/, "", $3); print $3 }'); do
  ip rule add pref 100 to ${address} ipproto tcp sport $own lookup main
done
ip rule add pref 200 to ${address} ipproto tcp dport ${port} lookup 9`;

/** Opens a cluster with a login that is not root, and waits until it can hand over. */
async function open(recipe: string, engine: string, { password, user, hasSwitchover = true } = {}) {
  const lab = await startLab(recipe);
  const app = openLabConsole(`${lab.sshConfigPath}_admin`, password);
  onTestFinished(() => app.close().then(() => lab.stop()));
  // Redis's certificates are in a directory of its group.
  if (user !== undefined) await Promise.all(lab.hosts.map(({ name }) => lab.run(name, "usermod -aG redis admin")));
  const login = { host: lab.hosts[0].name };
  const service = user && { service: { user, certFile: "", keyFile: "" } };
  const { clusters } = await app.ask("discovery:start", { discoveryId: recipe, login, ...service });
  const { clusterId } = await app.keep(
    clusters.find((one) => one.engine === engine),
    recipe,
  );
  const findSwitchover = ({ recoveries }) =>
    recoveries.find(
      (one) =>
        hasRecoveryTrait(one, "switchover") &&
        one.objections.length === 0 &&
        one.targets.some(({ objections }) => objections.length === 0),
    );
  await app.until((now) => !hasSwitchover || findSwitchover(now) !== undefined, 120_000);
  const listRefusals = (answer) => (answer.state === "refused" ? say(answer.objections) : "");
  const refusal = async (action, target) => listRefusals(await app.plan(`${engine}/${action}`, target));
  const ready = async () => {
    const [{ answers, risks }] = (await app.ask("readiness:check", { clusterIds: [clusterId], maxAgeMs: 0 })).clusters;
    const questions = ["host-loss", "recovery", "reboot"];
    // MariaDB's default settings hide failed requests, which is listed with the first question.
    const reasons = risks
      .filter(({ question, problem }) => questions.includes(question) && problem.code !== "readiness/risk.blind-spot")
      .flatMap((one) => one.reasons);
    return {
      answers: questions.map((name) => answers.find(({ question }) => question === name).answer).join(" "),
      said: say(reasons),
    };
  };
  return {
    lab,
    app,
    ready,
    refusal,
    mayStop: async (node) => {
      const stops = await app.ask("host:predict", { node, poll: "sample" });
      return decideIfHostCanStop(stops.filter((one) => one.clusterId === clusterId));
    },
    rehearse: async (target?) => listRefusals(await app.ask("rehearsal:plan", { clusterId, target })),
    block: (from, to, port) => lab.run(from, buildFirewallScript(lab.host(to).address, port)),
    expectSound: async () => {
      expect(await ready()).toEqual(sound);
      if (!hasSwitchover) return;
      const { action, targets } = findSwitchover(await app.read());
      const { target } = targets.find(({ objections }) => objections.length === 0);
      const answer = await app.plan(action, target);
      expect(listRefusals(answer)).toBe("");
      expect(answer.plan.warnings.filter(({ code }) => code.startsWith("connections/"))).toEqual([]);
    },
  };
}

/** Writes `valid.crt` and `expired.crt` with their keys, and `ca.crt`, which trusts both. */
async function installCertificates(lab, directory: string, account: string) {
  const [first, ...others] = lab.hosts.map(({ name }) => name);
  const names = `subjectAltName=${lab.hosts.map(({ address }) => `IP:${address}`).join(",")}`;
  const archive = await lab.run(
    first,
    `cd ${directory}
make() { faketime "$2" openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=$1 -addext ${names} -keyout $1.key -out $1.crt 2>/dev/null; }
make valid "2 days ago"; make expired "40 days ago"; cat valid.crt expired.crt >ca.crt; chown ${account} *.key
tar -c valid.* expired.* ca.crt | base64 -w0`,
  );
  await Promise.all(others.map((host) => lab.run(host, `echo ${archive} | base64 -d | tar -x -C ${directory}`)));
}

describe.skipIf(why !== null)(`connections that would be made again ${why ?? ""}`, { timeout: 600_000 }, () => {
  it("live: postgresql / connections: each fault refuses the work that would meet it, and a failover only warns", async () => {
    const { lab, app, ready, refusal, rehearse, mayStop, block, expectSound } = await open("postgresql", "postgresql");
    const sql = (host, text) =>
      lab.run(host, `cd /; runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 <<'END'\n${text}\nEND`);
    const set = (host, settings) =>
      sql(
        host,
        `${Object.entries(settings)
          .map(([name, value]) => `alter system set ${name} = '${value}';`)
          .join(" ")} select pg_reload_conf(), pg_sleep(1)`,
      );
    const [primary, passwordFile] = [lab.host("p1").address, "/var/lib/postgresql/.pgpass"];
    await expectSound();
    expect([await mayStop("p3"), await rehearse("p2")]).toEqual(["ok", ""]);

    await lab.run("p3", `echo '${primary}:*:*:replicator:replicator' >${passwordFile}`);
    expect(await refusal("switchover", "p2")).toMatch(/^p3 could not connect to p2 .*no password supplied/);
    expect(await refusal("restart-server", "p3")).toBe("");

    // A password in primary_conninfo is copied to the old primary, and shown nowhere.
    await lab.run("p1", `rm ${passwordFile}`);
    await lab.run("p3", `echo '*:*:*:replicator:replicator' >${passwordFile}`);
    expect(await refusal("switchover", "p2")).toMatch(/^p1 could not connect to p2 /);
    await set("p2", { primary_conninfo: `host=${primary} user=replicator password=replicator application_name=p2` });
    await expect.poll(() => refusal("switchover", "p2"), { timeout: 30_000 }).toBe("");
    await lab.run("p1", `echo '*:*:*:replicator:replicator' | install -o postgres -m 600 /dev/stdin ${passwordFile}`);

    await lab.run(
      "p3",
      "sed -i 's/^host replication/#&/' /etc/postgresql/15/main/pg_hba.conf; systemctl reload postgresql",
    );
    expect(await refusal("switchover", "p3")).toMatch(/p2 could not connect to p3 .*no pg_hba.conf entry/);
    await lab.run(
      "p3",
      "sed -i 's/^#host replication/host replication/' /etc/postgresql/15/main/pg_hba.conf; systemctl reload postgresql",
    );

    await lab.run("p3", `echo '${primary} old-name' >>/etc/hosts`);
    await installCertificates(lab, "/etc/postgresql", "postgres");
    const serve = (host, name) =>
      set(host, {
        ssl: "on",
        ssl_cert_file: `/etc/postgresql/${name}.crt`,
        ssl_key_file: `/etc/postgresql/${name}.key`,
      });
    for (const host of ["p1", "p2", "p3"]) await serve(host, "valid");
    const tls = "user=replicator application_name=p3 sslmode=verify-ca sslrootcert=/etc/postgresql/ca.crt";
    await set("p3", { primary_conninfo: `host=old-name ${tls}` });
    await expect.poll(() => refusal("switchover", "p2"), { timeout: 30_000 }).toBe("");
    await lab.run("p3", "cp /etc/hosts /tmp/hosts; grep -v old-name /tmp/hosts >/etc/hosts");
    expect(await refusal("restart-server", "p3")).toMatch(/old-name:5432 after a restart. The name does not resolve/);
    await lab.run("p3", "cat /tmp/hosts >/etc/hosts; mv /etc/postgresql/ca.crt /tmp");
    expect(await refusal("restart-server", "p3")).toMatch(/A certificate or key file cannot be used/);
    await lab.run("p3", "mv /tmp/ca.crt /etc/postgresql");
    await set("p3", { primary_conninfo: `host=${primary} ${tls}` });
    await expect.poll(() => refusal("switchover", "p2"), { timeout: 30_000 }).toBe("");

    // A switchover is a way out of the primary's expired certificate, but there is no way back.
    await serve("p1", "expired");
    expect(await ready()).toEqual({
      answers: "yes no no",
      said: expect.stringMatching(/certificate of p1 expired at/),
    });
    expect([await mayStop("p3"), await mayStop("p2"), await refusal("switchover", "p2")]).toEqual(["watch", "ok", ""]);
    expect(await rehearse("p2")).toMatch(/p3 could not connect to p1 .*expired at/);
    await serve("p1", "valid");

    await block("p3", "p2", 5432);
    expect(await refusal("switchover", "p2")).toMatch(/^p3 could not connect to p2 .* firewall/);
    await set("p2", { synchronous_standby_names: "ANY 1 (p1, p3)" });
    await lab.run("p1", "systemctl stop postgresql@15-main");
    await app.until(({ findings }) =>
      findings.some(({ code, level }) => code === "postgresql/NoPrimary" && level === "critical"),
    );
    const { plan } = await app.plan("postgresql/failover", "p2");
    expect(say(plan.warnings)).toMatch(/p3 could not connect to p2 /);
    expect(plan.steps.map(({ title }) => title.code)).toContain("postgresql/step.disableSynchronous");
  });

  it("live: mysql / connections: grants and certificates, without blocking a host", async () => {
    const { lab, app, refusal, mayStop, expectSound } = await open("mysql", "mysql");
    const [first, second, third] = ["my1", "my2", "my3"];
    const sql = (host, text) => lab.run(host, `mysql -NB <<'END'\n${text}\nEND`);
    const unlogged = (host, text) =>
      sql(host, `SET sql_log_bin = 0; SET GLOBAL super_read_only = OFF; ${text}; SET GLOBAL super_read_only = ON`);
    await expectSound();

    await unlogged(second, "REVOKE REPLICATION SLAVE ON *.* FROM repl");
    expect(await refusal("switchover", second)).toMatch(
      new RegExp(`^${first}, ${third} could not .*lacks REPLICATION SLAVE`),
    );
    await unlogged(second, "GRANT REPLICATION SLAVE ON *.* TO repl");

    await installCertificates(lab, "/var/lib", "mysql");
    await lab.run(
      first,
      `printf '[mysqld]\\nssl_cert=/var/lib/valid.crt\\nssl_key=/var/lib/valid.key\\nskip_name_resolve=0\\nmax_connect_errors=10\\n' >>/etc/my.cnf; systemctl restart mysqld`,
    );
    const reconnect = `STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_SSL = 1, SOURCE_SSL_CA = '/var/lib/ca.crt', SOURCE_SSL_VERIFY_SERVER_CERT = 1; START REPLICA`;
    await sql(third, reconnect);
    await expect
      .poll(() => lab.run(third, `mysql -e 'SHOW REPLICA STATUS\\G'`), { timeout: 30_000 })
      .toMatch(/_IO_Running: Yes/);
    // Rejected logins do not count towards a block.
    await lab.run(
      second,
      `for n in $(seq 8); do mysql -h ${lab.host(first).address} -u nobody -pwrong -e 'DO 0' || true; done`,
    );
    expect(await mayStop(third)).toBe("ok");

    await lab.run(third, "cp /var/lib/expired.crt /var/lib/ca.crt");
    expect(await refusal("restart-server", third)).toMatch(/after a restart. The TLS handshake fails/);
    expect(await mayStop(third)).toBe("watch");
    for (let count = 0; count < 10; count += 1) await refusal("restart-server", third);
    const { objections, plan } = await app.plan("mysql/restart-server", third);
    expect(say(objections ?? plan.warnings)).toMatch(/The TLS handshake fails|risks no further/);
    await lab.run(third, "cp /var/lib/valid.crt /var/lib/ca.crt");
    await sql(third, reconnect);
    await expect
      .poll(() => lab.run(third, `mysql -e 'SHOW REPLICA STATUS\\G'`), { timeout: 30_000 })
      .toMatch(/_IO_Running: Yes/);
  });

  it("live: mysql / connections: a closed port keeps a member of Galera from a restart", async () => {
    const [from, to, port] = ["ga1", "ga2", 4568];
    const { lab, refusal, block, ready } = await open("galera", "mysql", { hasSwitchover: false });
    expect(await refusal("restart-server", to)).toBe("");
    expect((await ready()).said).not.toMatch(/connect to/);
    await block(from, to, port);
    expect(await refusal("restart-server", to)).toContain(
      `${from} could not connect to ${to} at ${lab.host(to).address}:${port} `,
    );
  });

  it("live: redis-sentinel / connections: an expired certificate of a replica, and a master without tls-replication", async () => {
    const { lab, app, ready, expectSound } = await open("sentinel-tls", "redis-sentinel", redisTlsLogin);
    const refusal = async () => say((await app.plan("redis-sentinel/failover", "u1:6379")).objections ?? []);
    await expectSound();
    await lab.run("u1", `${redisTlsCliCommand} config set tls-replication no`);
    expect(await refusal()).toMatch(/Set tls-replication yes on u1:6379/);
    await lab.run("u1", `${redisTlsCliCommand} config set tls-replication yes`);
    await lab.run(
      "u3",
      `cd /etc/redis/tls; openssl req -new -key r.key -subj /CN=redis | faketime '40 days ago' openssl x509 -req -CA ca.crt -CAkey ca.key -days 30 -out old.crt
${redisTlsCliCommand} config set tls-cert-file /etc/redis/tls/old.crt`,
    );
    expect(await refusal()).toMatch(/u2:6379 could not connect to u3:6379 .*expired at/);
    expect((await ready()).answers).toBe("no no no");
  });
});
