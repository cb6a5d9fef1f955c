import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { findInitProcess } from "../../../tools/lab/hosts/host";

const groupByLogin = { ada: "evenkeel-admin", olga: "evenkeel-operate", vic: "evenkeel-view", nils: "users" };

/** Installs the build as a team's service on a lab host, with a login for each role. */
export async function installServer(lab, host) {
  const root = `/proc/${findInitProcess(lab.record, lab.host(host)).pid}/root`;
  cpSync("out/main", `${root}/opt/evenkeel/out/main`, { recursive: true });
  cpSync(process.execPath, `${root}/opt/evenkeel/node`);
  const { publicKey } = JSON.parse(
    await lab.run(host, "/opt/evenkeel/node /opt/evenkeel/out/main/cli.cjs install-service --json"),
  );
  for (const { name } of lab.hosts)
    await lab.run(name, `mkdir -p /root/.ssh; echo '${publicKey}' >>/root/.ssh/authorized_keys`);
  const config = readFileSync(lab.sshConfigPath, "utf8");
  const home = `${root}/var/lib/evenkeel-watch/.ssh`;
  appendFileSync(`${home}/known_hosts`, readFileSync(/UserKnownHostsFile (.*)/.exec(config)?.[1] ?? ""));
  writeFileSync(`${home}/config`, config.replace(/^ +(IdentityFile|UserKnownHostsFile) .*\n/gm, ""));
  for (const [login, group] of Object.entries(groupByLogin))
    await lab.run(
      host,
      `useradd -m -p '*' -G ${group} ${login} && cp -r /root/.ssh ~${login}/ && chown -R ${login} ~${login}`,
    );
}
