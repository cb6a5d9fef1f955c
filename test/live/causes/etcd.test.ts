import { beforeAll, describe, expect, it } from "vitest";
import { openLabConsole, runAllCleanups } from "../../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";
import { shareCluster } from "../between-scenarios";
import { awaitCause } from "./await-cause";
import { awaitService, listSuggestions, runRepair } from "./repairs";

const why = checkLabRequirements();
const hosts = ["e1", "e2", "e3"];
const newKey = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
const restart = "systemctl restart --no-block etcd";

describe.skipIf(why !== null)(`Causes in etcd ${why ?? ""}`, () => {
  let lab, app;
  const cleanUps = [];

  function issueCertificate(host, { days = 30 } = {}) {
    return lab.run(
      host,
      `cd /etc/etcd-tls; openssl req ${newKey} -subj /CN=${host} -addext subjectAltName=IP:${lab.host(host).address} -keyout peer.key |
openssl x509 -req -CA ca.pem -CAkey ca.pem -copy_extensions copy -days ${days} -out peer.crt; chown etcd peer.*`,
    );
  }

  async function rebuildWithPeerTls() {
    const authority = await lab.run("e1", `openssl req -x509 ${newKey} -subj /CN=ca -keyout /dev/stdout | cat`);
    for (const host of hosts) {
      await lab.run(
        host,
        `systemctl stop etcd; rm -r /var/lib/etcd/default; mkdir /etc/etcd-tls; echo '${authority}' >/etc/etcd-tls/ca.pem
openssl x509 -in /etc/etcd-tls/ca.pem -out /etc/etcd-tls/ca.crt
sed -i '/PEER_URLS\\|INITIAL_CLUSTER=/s/http:/https:/g' /etc/default/etcd
printf 'ETCD_PEER_%s_FILE=/etc/etcd-tls/%s\\n' CERT peer.crt KEY peer.key TRUSTED_CA ca.crt >>/etc/default/etcd`,
      );
      await issueCertificate(host);
    }
    await Promise.all(hosts.map((host) => lab.run(host, "systemctl start etcd")));
  }

  async function findFollower() {
    const { members } = await awaitService(app);
    return members.find(({ role }) => role.value === "etcd/role.follower").member;
  }

  shareCluster({
    start: async () => {
      lab = await startLab("etcd");
      await rebuildWithPeerTls();
      // Debian's /var/lib/etcd is closed to this login, which has sudo.
      app = openLabConsole(lab.adminSshConfigPath);
      return { lab, console: app };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      await awaitService(app);
    },
  });
  beforeAll(() => app.findAndKeep("e1", "etcd"));

  it("names the member whose peer certificate has expired", async () => {
    const host = await findFollower();
    // The repair says that no restart is needed.
    cleanUps.push(() => issueCertificate(host));
    await issueCertificate(host, { days: -1 });
    await lab.run(host, restart);
    expect((await awaitCause(app, "etcd/cause.certificate-expired", 90_000)).cause).toContain(`certificate of ${host}`);
  });

  it("names the prefix that has filled the quota", async () => {
    const host = await findFollower();
    const run = (script) => lab.run(host, `export ETCDCTL_API=3; ${script}`);
    cleanUps.push(() => run("sed -i /^ETCD_QUOTA/d /etc/default/etcd; systemctl restart etcd; etcdctl alarm disarm"));
    await run(`echo ETCD_QUOTA_BACKEND_BYTES=2000000 >>/etc/default/etcd; systemctl restart etcd
for key in /app/config/a /app/config/b /app/config/c job-1; do etcdctl put $key 1; done
for n in $(seq 100); do printf %100000s x | etcdctl put /app/events/$((n % 2)) || break; done`);
    expect((await awaitCause(app, "etcd/cause.history")).cause).toMatch(/“\/app\/events\/”.* 2 keys/);
  });

  it("files that belong to root get a chown, and no replacement", async () => {
    const host = await findFollower();
    cleanUps.push(() => lab.run(host, `systemctl reset-failed etcd; ${restart}`));
    await lab.run(host, `systemctl stop etcd; chown -R root: /var/lib/etcd/default/member; ${restart}`);
    const shown = await awaitCause(app, "investigate/own-path-denied");
    expect(await listSuggestions(app)).not.toContain("etcd/replace-member");
    await runRepair(lab, shown);
  });
});
