import { describe, expect, it } from "vitest";
import { buildFenceCommand, buildServiceStartCommand } from "../../../main/engines/shared/control/service";
import { parseServiceControl } from "../../../main/engines/shared/control/service-control";
import { quoteShellArgs } from "../../../main/remote/ssh/quote";
import { summarizeRun, summarizeFindings, type LabConsole } from "../../../tools/lab/console";
import { findLeader, getRefusalText, waitUntilHealthy, waitUntilStopped } from "./etcd-zookeeper";
import { dockerRun, openSite, siteSkipReason, type Site } from "./site";

const restart = "etcd/restart-member";

/** Builds the command-line flags for one member of a three-member cluster. */
function listFlags(scheme = "http", listen = "$ADDRESS"): string {
  const peers = [1, 2, 3].map((n) => `m${n}=${scheme}://$ADDRESS${n}:2380`).join(",");
  const clients = listen === "0.0.0.0" ? [listen] : ["127.0.0.1", listen];
  return `--name=m$N --data-dir=/var/lib/etcd/data --initial-cluster=${peers} --initial-cluster-token=orders \
    --listen-client-urls=${clients.map((host) => `${scheme}://${host}:2379`).join(",")} --advertise-client-urls=${scheme}://$ADDRESS:2379 \
    --listen-peer-urls=${scheme}://${listen}:2380 --initial-advertise-peer-urls=${scheme}://$ADDRESS:2380 \
    --heartbeat-interval=300 --election-timeout=3000`;
}

async function addCluster(site: Site, account = "root"): Promise<LabConsole> {
  for (const host of site.hosts)
    await site.waitFor(host, "curl -sfm 5 127.0.0.1:2381/health || curl -sfm 5 127.0.0.1:2379/health", "true");
  const app = site.openConsole({ account });
  await app.findAndKeep(site.hosts[0].name, "etcd");
  expect(app.cluster().members).toHaveLength(3);
  await waitUntilHealthy(app);
  return app;
}

function listControls(app: LabConsole) {
  return app.cluster().members.map(({ settings }) => parseServiceControl(String(settings.control)));
}

async function findFollower(site: Site, app: LabConsole) {
  const leader = await findLeader(app);
  return site.hosts.filter(({ name }) => name !== leader)[0];
}

async function setCommands(app: LabConsole, change: Record<string, string>) {
  const { clusterId } = await app.read();
  await app.ask("settings:change", { clusterId, members: app.cluster().members.map(({ member }) => member), change });
}

async function writeCertificates(site: Site, directory: string) {
  const newKey = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
  const authority = await site.run(
    site.hosts[0],
    `openssl req -x509 ${newKey} -subj /CN=ca -days 900 -keyout - 2>/dev/null`,
  );
  await site.runOnAll(`mkdir -p ${directory}; cd ${directory}; echo '${authority}' >/tmp/ca; openssl x509 -in /tmp/ca >ca.crt
    openssl req -x509 -CA ca.crt -CAkey /tmp/ca ${newKey} -subj /CN=m$N -days 365 -keyout server.key -out server.crt \
      -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:$ADDRESS,IP:127.0.0.1 -addext extendedKeyUsage=serverAuth,clientAuth 2>/dev/null`);
}

describe.skipIf(siteSkipReason !== null)("etcd installations", { timeout: 400_000 }, () => {
  it("14: in Docker with mutual TLS and a restart policy, added by an account with sudo", async () => {
    const site = await openSite();
    const pki = "/etc/kubernetes/pki/etcd";
    await Promise.all([site.startDocker(), writeCertificates(site, pki)]);
    await site.runOnAll(`${dockerRun} --name etcd --restart always --network host -v ${pki}:${pki} -v /srv/etcd:/var/lib/etcd base \
      etcd ${listFlags("https")} --listen-metrics-urls=http://127.0.0.1:2381 --{,peer-}cert-file=${pki}/server.crt \
      --{,peer-}key-file=${pki}/server.key --{,peer-}trusted-ca-file=${pki}/ca.crt --{,peer-}client-cert-auth=true`);
    const app = await addCluster(site, "admin");
    expect(listControls(app)[0]).toMatchObject({
      kind: "container",
      container: { name: "etcd", restartPolicy: "always" },
    });
    expect(await app.explained()).toContain("etcd/log.leader-elected");
    expect(summarizeRun(await app.recover(restart, (await findFollower(site, app)).name))).toBe("done");

    const leader = await findLeader(app);
    await site.lab.run(leader, "docker kill etcd");
    expect(summarizeFindings(await waitUntilStopped(app, "etcd/MemberStopped"))).toContain(
      "degraded etcd/MemberStopped",
    );
    expect(summarizeRun(await app.recover(restart, leader))).toBe("done");
    await waitUntilHealthy(app);
  });

  it("in a container that a unit recreates at each start, behind published ports", async () => {
    const site = await openSite();
    await site.startDocker();
    await site.runOnAll(`cat >/etc/systemd/system/kv.service <<END
[Service]
ExecStart=/usr/bin/${dockerRun.replace("--detach", "--rm")} --name kv -p 2379:2379 -p 2380:2380 -v /srv/kv:/var/lib/etcd base etcd ${listFlags("http", "0.0.0.0")}
ExecStop=/usr/bin/docker stop kv
END
      systemctl daemon-reload; systemctl start kv`);
    const app = await addCluster(site);
    expect(listControls(app)[0]).toMatchObject({ container: { unit: { unit: "kv.service" }, isRemovedOnStop: true } });
    const host = await findFollower(site, app);
    const before = await site.run(host, "docker ps -q");
    expect(summarizeRun(await app.recover(restart, host.name))).toBe("done");
    expect(await site.run(host, "docker ps -q")).not.toBe(before);
    await site.run(host, "docker kill kv");
    await waitUntilStopped(app, "etcd/MemberStopped");
    expect(summarizeRun(await app.recover(restart, host.name))).toBe("done");
  });

  it("as a Kubernetes pod: stop and start are refused with a reason until the operator configures commands", async () => {
    const site = await openSite();
    await site.startDocker();
    await site.runOnAll(`${dockerRun} --name k8s_etcd --label io.kubernetes.pod.name=etcd-m$N --network host \
      -v /srv/etcd:/var/lib/etcd base etcd ${listFlags()}`);
    const app = await addCluster(site);
    const host = await findFollower(site, app);
    expect(await getRefusalText(app, restart, host.name)).toMatch(/Kubernetes supervises the server/);
    expect(summarizeRun(await app.recover("etcd/move-leader", host.name))).toBe("done");

    await setCommands(app, { stopCommand: "docker stop k8s_etcd" });
    expect(await getRefusalText(app, restart, host.name)).toMatch(/Only one of the stop and start commands/);
    await setCommands(app, { startCommand: "/usr/local/bin/start-pod etcd" });
    expect(await getRefusalText(app, restart, host.name)).toMatch(
      /the program \/usr\/local\/bin\/start-pod is missing/,
    );
    await setCommands(app, { startCommand: "docker start k8s_etcd" });
    const run = await app.recover(restart, host.name);
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps.slice(-2).map(({ step }) => step.shown)).toEqual([
      "docker stop k8s_etcd",
      "docker start k8s_etcd",
    ]);
  });

  it("under a unit with limited sudo: the printed sudoers lines suffice, and a failed start shows its output", async () => {
    const site = await openSite();
    await site.addLogin("ops", "ALL=(root) NOPASSWD: /usr/bin/systemctl stop orders-kv.service");
    await site.runOnAll(`install -d -o etcd /var/lib/etcd; cp /usr/bin/etcd /usr/local/bin/etcd
      cat >/etc/systemd/system/orders-kv.service <<END
[Service]
User=etcd
ExecStart=/usr/local/bin/etcd ${listFlags()}
END
      systemctl daemon-reload; systemctl start orders-kv`);
    const app = await addCluster(site, "ops");
    expect(listControls(app)[0]).toEqual({ kind: "systemd", unit: "orders-kv.service" });
    const host = await findFollower(site, app);
    const [, ...lines] = (await getRefusalText(app, restart, host.name)).split("\n");
    expect(lines).toEqual(["ops ALL=(root) NOPASSWD: /usr/bin/systemctl start orders-kv.service"]);
    await site.run(host, `echo '${lines.join("\n")}' >>/etc/sudoers.d/ops; mv /usr/local/bin/etcd{,.old}`);
    expect(await getRefusalText(app, restart, host.name)).toMatch(/the program \/usr\/local\/bin\/etcd is missing/);
    await site.run(host, "mv /usr/local/bin/etcd{.old,}");
    expect(summarizeRun(await app.recover(restart, host.name))).toBe("done");

    await site.run(
      host,
      `systemctl stop orders-kv; chmod 0 /var/lib/etcd/data; echo 'ops ALL=(root) NOPASSWD: /usr/bin/journalctl' >>/etc/sudoers.d/ops`,
    );
    await waitUntilStopped(app, "etcd/MemberStopped");
    const run = await app.recover(restart, host.name);
    expect(run).toMatchObject({ state: "failed", verdict: { code: "control/exited" } });
    expect(run.steps[0].output).toMatch(/error listing data dir/);
  });

  it("started from rc.local alongside another program, configured by environment variables", async () => {
    const site = await openSite();
    const variables = listFlags().replace(
      /--([a-z-]+)=/g,
      (_, name) => `ETCD_${name.toUpperCase().replaceAll("-", "_")}=`,
    );
    await site.runOnAll(`install -d -o etcd /var/lib/etcd; install -m 755 /dev/stdin /etc/rc.local <<END
#!/bin/sh
sleep 9999 &
cd /var/lib/etcd
setpriv --reuid etcd --regid etcd --init-groups env ${variables} BACKUP_PW=s3cr3t-value etcd >/dev/null 2>&1 &
END
      systemctl daemon-reload; systemctl start rc-local`);
    const app = await addCluster(site);
    expect(listControls(app)[0]).toMatchObject({
      kind: "plain",
      workingDirectory: "/var/lib/etcd",
      withheld: expect.arrayContaining(["BACKUP_PW"]),
    });
    const host = await findFollower(site, app);
    const run = await app.recover(restart, host.name);
    expect(summarizeRun(run)).toBe("done");
    expect(
      await site.run(host, `pgrep -c -f '^sleep 9999'; tr '\\0' '\\n' </proc/$(pidof etcd)/environ | grep BACKUP`),
    ).toMatch(/^1\nBACKUP_PW=s3cr3t-value/);
    expect(JSON.stringify([run, app.cluster()])).not.toContain("s3cr3t-value");

    await site.run(host, "kill -9 $(pidof etcd); chmod 0 /var/lib/etcd/data");
    await waitUntilStopped(app, "etcd/MemberStopped");
    const failed = await app.recover(restart, host.name);
    expect(failed).toMatchObject({
      state: "failed",
      verdict: { code: "control/exited", facts: { said: expect.stringMatching(/error listing data dir/) } },
    });

    // Uses the settings format that an earlier release stored.
    const other = site.hosts.filter((one) => one !== host)[0];
    await site.run(host, "chmod 700 /var/lib/etcd/data");
    await app.change(other.name, { control: "systemd:rc-local.service" });
    await waitUntilStopped(app, "etcd/MemberStopped");
    expect(await getRefusalText(app, restart, other.name)).toMatch(/rc-local.service, also runs other programs/);
  });

  it("with an old IP address and an unknown name among the client URLs, next to a name that works", async () => {
    const site = await openSite();
    const [first, , third] = site.hosts;
    const flags = listFlags("http", "0.0.0.0").replace(/(?<=--advertise-client-urls=)\S+/, "http://$CLIENT_HOST:2379");
    await site.runOnAll(`echo "$ADDRESS2 kv-2.test" >>/etc/hosts
      CLIENT_HOST=$(echo kv-1.invalid kv-2.test ${third.spareAddress} | cut -d' ' -f$N)
      systemd-run --quiet --unit=kv etcd ${flags}`);
    for (const host of site.hosts) await site.waitFor(host, "curl -sfm 5 127.0.0.1:2379/health", "true");
    const app = site.openConsole({ account: "root" });
    await app.findAndKeep(first.name, "etcd");
    const seen = await app.read();
    const found = seen.findings.filter(({ code }) => code === "etcd/AdvertisedAddressUnreachable");
    expect(Object.fromEntries(found.map(({ facts }) => [facts["address"], facts["outcome"]]))).toEqual({
      "kv-1.invalid:2379": "etcd/connection.unresolved",
      // The kernel needs about three seconds to find that no host has the address.
      [`${third.spareAddress}:2379`]: expect.stringMatching(/unanswered|no-route/),
    });
  });

  it("as a single server under a user unit, on a host with hidepid", async () => {
    const site = await openSite();
    const [host] = site.hosts;
    await site.addLogin("viewer");
    await site.addLogin("kv");
    await site.run(
      host,
      `uid=$(id -u kv); install -d -o kv -m 700 /run/user/$uid; runuser -u kv -- mkdir -p ~kv/.config/systemd/user
      printf '[Service]\\nExecStart=/usr/bin/etcd --data-dir %%h/data\\n' >~kv/.config/systemd/user/store.service
      mkdir /etc/systemd/system/user@.service.d
      printf '[Service]\\nPAMName=\\nEnvironment=XDG_RUNTIME_DIR=/run/user/%%i\\n' >/etc/systemd/system/user@.service.d/lab.conf
      systemctl daemon-reload; systemctl start user@$uid
      runuser -u kv -- env XDG_RUNTIME_DIR=/run/user/$uid systemctl --user start store`,
    );
    await site.waitFor(host, "curl -s 127.0.0.1:2379/health", "true");
    const app = site.openConsole({ account: "kv" });
    await app.findAndKeep(host.name, "etcd");
    expect(listControls(app)).toMatchObject([{ kind: "systemd", unit: "store.service", user: { account: "kv" } }]);
    await site.run(host, "kill -9 $(pidof etcd)");
    await waitUntilStopped(app, "etcd/MemberStopped");
    expect(summarizeRun(await app.recover(restart, host.name))).toBe("done");

    await site.run(host, "mount -o remount,hidepid=2 /proc");
    const blind = await site.openConsole({ account: "viewer" }).discover(host.name);
    expect(blind.problems.map(({ code }) => code)).toContain("control/hidepid");
    const asAdmin = site.openConsole({ account: "admin" });
    await asAdmin.findAndKeep(host.name, "etcd");
    await site.run(host, "kill -9 $(pidof etcd)");
    await waitUntilStopped(asAdmin, "etcd/MemberStopped");
    expect(summarizeRun(await asAdmin.recover(restart, host.name))).toBe("done");
  });

  it("a fenced container stays down across a reboot, and a start lifts the fence", async () => {
    const site = await openSite();
    const [host] = site.hosts;
    await site.startDocker();
    const etcd =
      "base etcd --data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://0.0.0.0:2379";
    await site.run(
      host,
      `${dockerRun} --name by-policy --restart always -v /srv/one:/data ${etcd}
      printf '%s\\n' [Unit] After=docker.service [Service] Restart=always [Install] WantedBy=multi-user.target [Service] \
        'ExecStart=/usr/bin/${dockerRun.replace("--detach", "--rm")} --name by-unit -v /srv/two:/data ${etcd}' >/etc/systemd/system/kv.service
      systemctl enable --now kv`,
    );
    await site.waitFor(
      host,
      "for ip in $(docker inspect -f {{.NetworkSettings.IPAddress}} by-policy by-unit); do curl -sf $ip:2379/health; done | grep -o true | wc -l",
      "2",
    );
    const { clusters } = await site.openConsole().discover(host.name);
    const controls = clusters.flatMap(({ members }) =>
      members.map(({ settings }) => parseServiceControl(String(settings.control))!),
    );
    expect(controls).toHaveLength(2);
    for (const control of controls) await site.run(host, quoteShellArgs(buildFenceCommand(control, "root", null).argv));
    await site.lab.faults.switchOff(host.name);
    await site.lab.faults.switchOn(host.name);
    await site.waitFor(host, "systemctl is-system-running --wait; systemctl is-active docker", /^active/m);
    expect(await site.run(host, "docker ps -q; ! systemctl start kv 2>/dev/null || echo started")).toBe("");

    for (const control of controls)
      await site.run(host, quoteShellArgs(buildServiceStartCommand(control, "root").argv));
    await site.waitFor(host, "docker ps -q | wc -l", "2");
    expect(await site.run(host, "docker inspect -f {{.HostConfig.RestartPolicy.Name}} by-policy")).toMatch(/^always/);
  });
});
