// Follows the playbook of docs/configuration.md on a fresh host, and the steps of docs/team.md to move the service.
import { execFile, execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { parse, stringify } from "yaml";
import { findInitProcess } from "../../../tools/lab/hosts/host";
import { createInstallation } from "../../../tools/lab/installation";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";
import { checkProgramInstalled } from "../../../tools/setup/skipped-tests";

const whyNot = checkLabRequirements("monitoring") ?? checkProgramInstalled("ansible-playbook");
const patient = { timeout: 180_000, interval: 3_000 };
const manual = readFileSync("docs/configuration.md", "utf8") + readFileSync("docs/team.md", "utf8");
const blocks = [...manual.matchAll(/```\w+\n([^]*?)```/g)].map(([, text]) => text);
const findBlock = (word) => blocks.find((text) => text.includes(word));
const getRoot = (lab, host) => `/proc/${findInitProcess(lab.record, lab.host(host)).pid}/root`;

/** `npm pack` has its own test, and would rebuild the files that other tests run. */
function packBuild(directory) {
  const { name, version, bin } = JSON.parse(readFileSync("package.json", "utf8"));
  cpSync("out/main", join(directory, "package/out/main"), { recursive: true });
  writeFileSync(join(directory, "package/package.json"), JSON.stringify({ name, version, bin }));
  execFileSync("tar", ["-cf", "evenkeel.tgz", "package"], { cwd: directory });
}

async function installNode(lab, host) {
  const npm = realpathSync(execFileSync("sh", ["-c", "command -v npm"], { encoding: "utf8" }).trim());
  cpSync(process.execPath, `${getRoot(lab, host)}/usr/local/bin/node`);
  cpSync(join(npm, "../.."), `${getRoot(lab, host)}/opt/npm`, { recursive: true });
  await lab.run(host, "ln -s /opt/npm/bin/npm-cli.js /usr/local/bin/npm");
}

async function buildConfig(lab, databases) {
  const hosts = {};
  for (const { name, address } of databases) {
    const key = await lab.run(name, "ssh-keyscan -t ed25519 127.0.0.1 | ssh-keygen -lf -");
    hosts[name] = { address, rack: `r${name.at(-1)}`, "host-keys": [key.split(" ")[1]] };
  }
  const login = { user: "admin" };
  const accepted = [{ risk: "backup", reason: "can be rebuilt", until: "2099-01-01" }];
  return {
    clusters: {
      orders: {
        engine: "postgresql",
        hosts: ["p1"],
        login,
        environment: "production",
        automatic: { fence: "on" },
        accepted: [{ difference: "work_mem", reason: "reports" }],
      },
      cache: { engine: "redis-replication", hosts: ["g2"], login, accepted },
      locks: { engine: "etcd", hosts: ["e1"], login },
    },
    hosts,
    channels: {
      dba: { kind: "email", url: "file:/etc/evenkeel/url", from: "ek@example.com", to: ["dba@example.com"] },
    },
  };
}

async function runPlaybook(lab, directory) {
  const env = {
    ...process.env,
    LC_ALL: "C.UTF-8",
    ANSIBLE_SSH_ARGS: `-F ${lab.sshConfigPath}`,
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_TIMEOUT: "60",
  };
  const script = "ansible-playbook -i hosts.ini site.yml </dev/null >log 2>&1; cat log";
  return (await promisify(execFile)("sh", ["-c", script], { cwd: directory, env })).stdout;
}

it.skipIf(whyNot !== null)(
  "a playbook sets up the service, and it moves to another host",
  { timeout: 1_500_000 },
  async () => {
    const lab = await startLab(["postgresql", "redis-replication", "etcd", "monitoring"], { extraDataMb: 1024 });
    onTestFinished(() => lab.stop());
    const laptop = createInstallation(lab.adminSshConfigPath);
    onTestFinished(() => laptop.close());
    const { directory } = laptop;
    const databases = lab.hosts.filter(({ name }) => name !== "watcher");
    const ask = (host, words) => lab.run(host, `evenkeel --server localhost ${words}`);
    await lab.run(
      "p3",
      `cd /; runuser -u postgres -- psql -c "alter system set work_mem = '9MB'" -c 'select pg_reload_conf()'`,
    );
    const mailServer = `${lab.host("watcher").address}:2525`;
    await lab.run(
      "watcher",
      `userdel -r evenkeel; systemd-run python3 -m aiosmtpd -n -l ${mailServer} -c aiosmtpd.handlers.Mailbox /tmp/mail`,
    );
    await installNode(lab, "watcher");
    packBuild(directory);
    mkdirSync(join(directory, "evenkeel"));
    writeFileSync(join(directory, "evenkeel/evenkeel.yaml"), stringify(await buildConfig(lab, databases)));
    writeFileSync(join(directory, "evenkeel/url"), `smtp://${mailServer}\n`);
    writeFileSync(
      join(directory, "hosts.ini"),
      `[monitor]\nwatcher\n[databases]\n${databases.map(({ name }) => name).join("\n")}\n[all:vars]\nansible_python_interpreter=python3\n`,
    );
    writeFileSync(join(directory, "site.yml"), findBlock("lineinfile").replace("~ops", "~admin"));

    expect(await runPlaybook(lab, directory)).toMatch(/changed=6 .*failed=0/);
    expect.soft(await runPlaybook(lab, directory)).toMatch(/changed=0 .*failed=0/);

    const exported = await ask("watcher", "config export");
    expect.soft(parse(exported).clusters).toMatchObject({
      orders: { hosts: ["p1", "p2", "p3"], accepted: [{ difference: "work_mem" }] },
      cache: { accepted: [{ until: "2099-01-01" }] },
    });
    const empty = "cd /tmp; runuser -u evenkeel -- evenkeel --data /tmp/empty --ssh-config /tmp/ssh_config config";
    writeFileSync(`${getRoot(lab, "watcher")}/tmp/export.yaml`, exported);
    await lab.run("watcher", "echo UserKnownHostsFile /tmp/known_hosts >/tmp/ssh_config");
    await lab.run("watcher", `${empty} apply export.yaml`);
    expect.soft(await lab.run("watcher", `${empty} export`)).toBe(exported);

    const readMail = () => lab.run("watcher", "cat /tmp/mail/new/* || :");
    await lab.run("p2", "systemctl stop postgresql@15-main");
    await expect.poll(readMail, patient).toMatch(/^Subject: .*orders.*p2/m);
    await ask("watcher", "recover orders start-standby p2 --yes");
    const readPast = async (host) => ({
      runs: JSON.parse(await ask(host, "runs --json")).runs,
      hasEvent: (await ask(host, "report orders --since 1d --format md --out -")).includes("not running on p2"),
    });
    const past = await readPast("watcher");
    expect.soft(past).toMatchObject({ runs: [{ state: "done" }], hasEvent: true });

    await lab.run("watcher", `set -e\n${findBlock("-czf")}`);
    await installNode(lab, "e3");
    for (const path of ["root/evenkeel-backup.tgz", "opt/evenkeel.tgz"])
      cpSync(`${getRoot(lab, "watcher")}/${path}`, `${getRoot(lab, "e3")}/${path}`);
    await lab.run("e3", `set -e\nnpm install -g --offline /opt/evenkeel.tgz\n${findBlock("-xzf")}`);
    await expect.poll(() => ask("e3", "config export"), patient).toBe(exported);
    expect.soft(await readPast("e3")).toEqual(past);
    await lab.run("p3", "systemctl stop postgresql@15-main");
    await expect.poll(readMail, patient).toMatch(/^Subject: .*orders.*p3/m);
  },
);
