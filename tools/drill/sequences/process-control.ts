/** How the server of one engine runs on a lab host. */
export interface ServerProcess {
  /** The names of the server's processes, as a pattern for `pgrep -x`. */
  readonly processNames: string;
  /** The port from which replicas receive their data. */
  readonly port: number;
  /** The unit that starts the server at boot. */
  readonly bootUnit: string;
  /** A shell command that starts the server without systemd, and returns. */
  readonly startByHand: string;
}

type ControlledServer = ServerProcess & { readonly unit: string };

/** The ways in which a round can run its servers. Only the last two restart a server that was killed. */
export const controlChoices = [
  "by hand",
  "unit",
  "unit",
  "unit, Restart after 0 s",
  "unit, Restart after 5 s",
] as const;

const makeSocketDirectory = "install -d -o postgres -g postgres -m 2775 /run/postgresql";

export const postgresqlProcess: ServerProcess = {
  processNames: "postgres",
  port: 5432,
  bootUnit: "postgresql",
  startByHand: `${makeSocketDirectory} && cd / && runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl start -W \
-D /var/lib/postgresql/15/main -o '-c config_file=/etc/postgresql/15/main/postgresql.conf' \
-l /var/log/postgresql/postgresql-15-main.log`,
};

export const patroniProcess: ServerProcess = {
  processNames: "patroni|postgres",
  port: 5432,
  bootUnit: "patroni",
  startByHand: `${makeSocketDirectory} && cd / && setpriv --reuid postgres --regid postgres --init-groups \
env HOME=/var/lib/postgresql setsid -f sh -c 'exec patroni /etc/patroni/config.yml >>/var/log/postgresql/patroni.log 2>&1'`,
};

export const redisProcess: ServerProcess = {
  processNames: "redis-server",
  port: 6379,
  bootUnit: "redis-server",
  startByHand: "cd / && runuser -u redis -- /usr/bin/redis-server /etc/redis/redis.conf --daemonize yes",
};

export const mariadbProcess: ServerProcess = {
  processNames: "mariadbd",
  port: 3306,
  bootUnit: "mariadb",
  startByHand: `install -d -o mysql /run/mysqld /var/log/mysql && cd / && \
setsid -f /usr/sbin/mariadbd --user=mysql --log-error=/var/log/mysql/error.log 2>&1`,
};

export const mysqlProcess: ServerProcess = {
  processNames: "mysqld",
  port: 3306,
  bootUnit: "mysqld",
  startByHand: "cd / && setsid -f /usr/sbin/mysqld --user=mysql 2>&1",
};

/** Returns the delay after which systemd restarts a killed server, or null if nothing restarts it. */
export function getRestartDelaySeconds(control: string): number | null {
  const seconds = /Restart after (\d+) s/.exec(control)?.[1];
  return seconds === undefined ? null : Number(seconds);
}

/** Returns a script that sets up the process control on a host that has not booted yet. */
export function buildControlScript({ unit, bootUnit }: ControlledServer, control: string): string {
  if (control === "by hand") return `rm /etc/systemd/system/multi-user.target.wants/${bootUnit}.service`;
  const delaySeconds = getRestartDelaySeconds(control);
  const policy = delaySeconds === null ? "Restart=no" : `Restart=on-failure\nRestartSec=${delaySeconds || "100ms"}`;
  // The file name sorts after the drop-ins of the lab's recipes.
  return `mkdir -p /etc/systemd/system/${unit}.service.d
printf '[Service]\n${policy}\n' > /etc/systemd/system/${unit}.service.d/zz-drill.conf`;
}

export function buildStartScript({ unit, startByHand }: ControlledServer, control: string): string {
  return control === "by hand" ? `(${startByHand}) </dev/null >/dev/null` : `systemctl start --no-block ${unit}`;
}

/** Returns a script that signals all processes of the server, and fails if there are none. */
export function buildSignalScript({ processNames }: ServerProcess, signal: "KILL" | "STOP" | "CONT"): string {
  // A short-lived backend may exit between the two commands.
  return `pids=$(pgrep -x '${processNames}') && { kill -${signal} $pids 2>/dev/null || true; }`;
}
