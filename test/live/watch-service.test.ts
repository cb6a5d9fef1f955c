import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { findInitProcess } from "../../tools/lab/hosts/host";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";

const why = checkLabRequirements("monitoring");
const patient = { timeout: 180_000, interval: 1_000 };

/** Puts the built CLI, the project's unit and the lab's SSH key on the host, under an account of its own. */
async function installEvenkeel(lab: Lab): Promise<void> {
  if (!existsSync("out/main/cli.cjs")) execFileSync("npm", ["run", "build"], { stdio: "ignore" });
  const root = `/proc/${findInitProcess(lab.record, lab.host("watcher")).pid}/root`;
  for (const path of ["out/main", "packaging/monitoring"])
    cpSync(path, `${root}/opt/evenkeel/${path}`, { recursive: true });
  cpSync(process.execPath, `${root}/opt/evenkeel/node`);
  cpSync("packaging/evenkeel-watch.service", `${root}/etc/systemd/system/evenkeel-watch.service`);
  writeFileSync(
    `${root}/usr/bin/evenkeel`,
    '#!/bin/sh\nexec /opt/evenkeel/node /opt/evenkeel/out/main/cli.cjs "$@"\n',
    { mode: 0o755 },
  );
  const config = readFileSync(lab.sshConfigPath, "utf8");
  cpSync(/IdentityFile (.*)/.exec(config)[1], `${root}/home/evenkeel/.ssh/id_ed25519`);
  cpSync(/UserKnownHostsFile (.*)/.exec(config)[1], `${root}/home/evenkeel/.ssh/known_hosts`);
  writeFileSync(`${root}/home/evenkeel/.ssh/config`, config.replace(/^ +(IdentityFile|UserKnownHostsFile) .*\n/gm, ""));
  await lab.run("watcher", "chown -R evenkeel: /home/evenkeel");
}

const receiversScript = `cd /tmp
printf '%s\\n' 'route: {receiver: nobody}' 'receivers: [{name: nobody}]' > alertmanager.yml
printf '%s\\n' 'global: {scrape_interval: 2s}' 'rule_files: [/opt/evenkeel/packaging/monitoring/evenkeel.rules.yml]' \\
  'scrape_configs: [{job_name: evenkeel, static_configs: [{targets: ["127.0.0.1:9464"]}]}]' > prometheus.yml
systemd-run --unit alertmanager prometheus-alertmanager --config.file /tmp/alertmanager.yml --storage.path /tmp/alertmanager \\
  --web.listen-address 127.0.0.1:9093 --cluster.listen-address ''
systemd-run --unit prometheus prometheus --config.file /tmp/prometheus.yml --storage.tsdb.path /tmp/prometheus --web.listen-address 127.0.0.1:9090
systemd-run --unit smtp python3 -m aiosmtpd --nosetuid --listen 127.0.0.1:2525 --class aiosmtpd.handlers.Mailbox /tmp/mail`;

const readMailScript = `python3 -c 'import mailbox
for key, mail in sorted(mailbox.Maildir("/tmp/mail").items()): print(mail.get_payload(decode=True).decode())'`;

describe.skipIf(why !== null)(`evenkeel watch as a systemd unit ${why ?? ""}`, () => {
  it("notifies Alertmanager and a mailbox about a killed PostgreSQL primary, the automatic failover and the resolution", async () => {
    const lab = await startLab(["postgresql", "monitoring"]);
    onTestFinished(() => lab.stop());
    const run = (script: string): Promise<string> => lab.run("watcher", script);
    await lab.run("p1", `cd / && runuser -u postgres -- psql -c "alter role postgres password 's3cret'"`);
    for (const host of ["p1", "p2", "p3"])
      await lab.run(
        host,
        "sed -i 's/peer$/scram-sha-256/' /etc/postgresql/15/main/pg_hba.conf; systemctl reload postgresql@15-main",
      );
    await installEvenkeel(lab);
    await run(receiversScript);
    await run(`set -e
echo '*:PostgreSQL:postgres:s3cret' | install -o evenkeel -m 600 /dev/stdin /etc/evenkeel-passwords
cli() { runuser -u evenkeel -- env EVENKEEL_PASSWORD_FILE=/etc/evenkeel-passwords evenkeel "$@"; }
cli add p1 --name orders --no-start-check
cli automatic orders fail-over=on
cli alerts add manager alertmanager --url http://127.0.0.1:9093 --level critical
cli alerts add dba email --url smtp://127.0.0.1:2525 --from evenkeel@example.com --to dba@example.com --level critical
cli alerts test dba
mkdir /etc/systemd/system/evenkeel-watch.service.d
printf '%s\\n' [Service] LoadCredential=evenkeel-passwords:/etc/evenkeel-passwords ExecStart= \\
  'ExecStart=/usr/bin/evenkeel watch --metrics-listen 9464 --metrics-file /tmp/evenkeel.prom' > /etc/systemd/system/evenkeel-watch.service.d/lab.conf
mount --make-rshared /
systemctl daemon-reload
systemctl start evenkeel-watch`);
    const query = async (expression: string): Promise<readonly string[]> => {
      const reply = await run(`curl -sf 127.0.0.1:9090/api/v1/query --data-urlencode 'query=${expression}'`);
      return JSON.parse(reply).data.result.map(({ value }) => value[1]);
    };
    await vi.waitFor(
      async () => expect(await query('evenkeel_cluster_level{cluster="orders",level="ok"}')).toEqual(["1"]),
      patient,
    );
    expect(await query("evenkeel_member_lag_bytes")).toHaveLength(2);
    await run(`set -e; curl -sf 127.0.0.1:9464/metrics | promtool check metrics; promtool check metrics < /tmp/evenkeel.prom
promtool check rules /opt/evenkeel/packaging/monitoring/evenkeel.rules.yml`);
    for (const { targets } of JSON.parse(readFileSync("packaging/monitoring/grafana-dashboard.json", "utf8")).panels)
      await query(targets[0].expr.replaceAll("$cluster", ".*"));

    await lab.run("p1", "kill -KILL $(head -1 /var/lib/postgresql/15/main/postmaster.pid)");
    const listFiring = async (): Promise<readonly string[]> =>
      JSON.parse(await run("curl -sf 127.0.0.1:9093/api/v2/alerts")).map(({ labels }) => labels.alertname);
    await vi.waitFor(async () => expect(await listFiring()).toContain("NoPrimary"), patient);
    await vi.waitFor(async () => expect(await run(readMailScript)).toContain("[RESOLVED] orders"), patient);
    await vi.waitFor(
      async () => expect(new Set(await listFiring())).toEqual(new Set(["EvenkeelAutomaticRecovery"])),
      patient,
    );
    await vi.waitFor(async () => {
      const labels = (await run(readMailScript)).match(/^\[[A-Z ]+\]/gm);
      expect(labels.toSorted()).toEqual([
        "[AUTOMATIC RECOVERY]",
        "[AUTOMATIC RECOVERY]",
        "[CRITICAL]",
        "[RESOLVED]",
        "[TEST]",
      ]);
    }, patient);
    const journal = await run("journalctl --unit evenkeel-watch --output cat");
    expect(journal).toContain("[done] orders");
    expect(journal).not.toContain("s3cret");
  }, 600_000);
});
