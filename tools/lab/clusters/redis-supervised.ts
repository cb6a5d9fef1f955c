import { waitForOutput, type ClusterRecipe } from "./cluster-recipe";
import { buildReplicationScript } from "./redis-sentinel";

/**
 * Scripts that run Supervisor or runit as a systemd service, as Debian does. Both run Redis under the redis account.
 */
const supervisor = `
cat > /etc/supervisor/conf.d/redis.conf <<END
[program:redis]
command=/usr/bin/redis-server /etc/redis/redis.conf --daemonize no
user=redis
autorestart=true
END
ln -sf /lib/systemd/system/supervisor.service /etc/systemd/system/multi-user.target.wants/
`;
const runit = `
mkdir -p /etc/sv/redis /etc/runit/runsvdir/default
cat > /etc/sv/redis/run <<END
#!/bin/sh
exec chpst -u redis /usr/bin/redis-server /etc/redis/redis.conf --daemonize no
END
chmod 755 /etc/sv/redis/run
rm -f /etc/runit/runsvdir/default/*
ln -s /etc/sv/redis /etc/runit/runsvdir/default/redis
cat > /etc/systemd/system/runit.service <<END
[Unit]
Description=runit's service directory
[Service]
ExecStart=/usr/bin/runsvdir -P /etc/service
KillMode=mixed
END
ln -sf /etc/systemd/system/runit.service /etc/systemd/system/multi-user.target.wants/
`;
/** A script that starts Redis once without a service manager, as an old init script would. */
const unmanagedScript = `
cat > /usr/local/sbin/redis-by-hand <<END
#!/bin/sh
exec setsid runuser -u redis -- /usr/bin/redis-server /etc/redis/redis.conf --daemonize yes
END
chmod 755 /usr/local/sbin/redis-by-hand
`;
const serviceScriptByHost: Readonly<Record<string, string>> = { x1: supervisor, x2: runit, x3: unmanagedScript };

/**
 * Redis replication run by Supervisor (master x1), by runit (x2) and without a service manager (x3). Used to test how
 * members are restarted.
 */
export const redisSupervised: ClusterRecipe = {
  name: "redis-supervised",
  hosts: [1, 2, 3].map((number) => ({
    name: `x${number}`,
    lastNumber: 80 + number,
    memoryMb: 256,
    disks: ["/var/lib/redis"],
  })),
  prepare: (host, all) => `${buildReplicationScript(host, all[0] ?? host)}\n${serviceScriptByHost[host.name] ?? ""}`,
  bringUp: async (runOn, all) => {
    await runOn("x3", "redis-by-hand");
    await Promise.all(
      all
        .slice(1)
        .map((host) => waitForOutput(runOn, host.name, "redis-cli info replication", "master_link_status:up")),
    );
  },
};
