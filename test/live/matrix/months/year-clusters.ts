// What an administrator does to each cluster. A change returns the settings that Evenkeel must then have for the second host.
import { waitForOutput } from "../../../../tools/lab/clusters/cluster-recipe";
import { buildMysqlCommand as mysql } from "../../../../tools/lab/clusters/mysql-host";

export const passwords = { first: "tell-me-k", second: "rotated-secret" };

const asPostgres = "cd /; runuser -u postgres --";
const psql = (sql) => `${asPostgres} psql -qAtX -h /var/run/postgresql -v ON_ERROR_STOP=1 -c "${sql}"`;

/** As pg_upgradecluster leaves a host: version 17 has the port, and version 15 stays, stopped, on another. */
const createPostgresql17 = `systemctl stop postgresql@15-main; cd /etc/postgresql
sed -i 's/^port = 5432/port = 5433/' 15/main/postgresql.conf; echo manual >15/main/start.conf
ln -s /opt/builds/postgresql-17 /usr/lib/postgresql/17; pg_createcluster 17 main -p 5432 -- -N
cp -a 15/main/conf.d 15/main/pg_hba.conf 17/main/; sed -i "s/^cluster_name.*/cluster_name = '$(hostname)'/" 17/main/conf.d/*
pg_conftool 17 main set unix_socket_directories '/var/run/postgresql, /tmp'; systemctl daemon-reload`;

const cloneStandby = (lab, host) =>
  lab.run(
    host,
    `${createPostgresql17}; rm -r /var/lib/postgresql/17/main
${asPostgres} /usr/lib/postgresql/17/bin/pg_basebackup -h ${lab.host("p1").address} -U replicator -D /var/lib/postgresql/17/main -c fast -N -R
systemctl start postgresql@17-main`,
  );

const postgresql = {
  name: "orders",
  recipe: "postgresql-year",
  hosts: ["p1", "p2", "p3", "p4"],
  unit: "postgresql@17-main",
  user: "monitor",
  prepare: (lab) => lab.run("p1", psql(`create role monitor login superuser password '${passwords.first}'`)),
  upgrade: async (lab) => {
    await lab.run(
      "p1",
      `${asPostgres} pg_dumpall >/var/tmp/all.sql; ${createPostgresql17}; systemctl start postgresql@17-main
${asPostgres} psql -qX -h /var/run/postgresql -p 5432 </var/tmp/all.sql`,
    );
    for (const host of ["p2", "p3"]) await cloneStandby(lab, host);
    return { control: "systemd:postgresql@17-main.service", dataDirectory: "/var/lib/postgresql/17/main" };
  },
  moveDirectory: async (lab) => {
    await lab.run(
      "p2",
      `systemctl stop postgresql@17-main; mv /var/lib/postgresql/17/main /var/lib/postgresql/moved
sed -i "s|^data_directory.*|data_directory = '/var/lib/postgresql/moved'|" /etc/postgresql/17/main/postgresql.conf
systemctl start postgresql@17-main`,
    );
    return { dataDirectory: "/var/lib/postgresql/moved" };
  },
  changePort: async (lab) => {
    await lab.run("p2", "pg_conftool 17 main set port 5440; systemctl restart postgresql@17-main");
    return { port: 5440 };
  },
  rotatePassword: async (lab) => {
    await lab.run("p1", psql(`alter role monitor password '${passwords.second}'`));
    for (const host of ["p1", "p2", "p3"])
      await lab.run(host, psql("select pg_terminate_backend(pid) from pg_stat_activity where usename = 'monitor'"));
  },
  join: (lab) => cloneStandby(lab, "p4"),
  retire: (lab) => lab.run("p4", "systemctl stop postgresql@17-main"),
};

const installMysql9 = `sed -i s/mysql-8.4/mysql-9.6/ /etc/my.cnf; ln -sf /opt/builds/mysql-9.6/bin/mysqld /usr/sbin/`;

const mysqlReplication = {
  name: "shop",
  recipe: "mysql-year",
  hosts: ["my1", "my2", "my3", "my4"],
  unit: "mysqld",
  user: "dba",
  prepare: (lab) => lab.run("my1", mysql(`ALTER USER dba IDENTIFIED BY '${passwords.first}'`)),
  upgrade: async (lab) => {
    for (const host of ["my3", "my2", "my1"])
      await lab.run(host, `systemctl stop mysqld; ${installMysql9}; systemctl start mysqld`);
  },
  moveDirectory: async (lab) => {
    await lab.run(
      "my2",
      `systemctl stop mysqld; cp -a /var/lib/mysql /srv/mysql
sed -i 's|^datadir.*|datadir = /srv/mysql|' /etc/my.cnf; systemctl start mysqld`,
    );
    return { dataDirectory: "/srv/mysql" };
  },
  changePort: async (lab) => {
    await lab.run("my2", "echo 'port = 3310' >>/etc/my.cnf; systemctl restart mysqld");
    return { port: 3310 };
  },
  rotatePassword: async (lab) => {
    await lab.run("my1", mysql(`ALTER USER dba IDENTIFIED BY '${passwords.second}'`));
    const listKills = mysql("SELECT CONCAT('KILL ', id, ';') FROM information_schema.processlist WHERE user = 'dba'");
    for (const host of ["my1", "my2", "my3"]) await lab.run(host, `${listKills} | mysql --force`);
  },
  join: (lab) => {
    const follow = `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '${lab.host("my1").address}', SOURCE_USER = 'repl',
SOURCE_PASSWORD = 'repl-secret', SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1; START REPLICA`;
    return lab.run("my4", `${installMysql9}; systemctl start mysqld; ${mysql(follow)}`);
  },
  retire: (lab) => lab.run("my4", "systemctl stop mysqld"),
};

const redisHosts = ["g1", "g2", "g3", "g4"];
const startRedis8 = `systemctl stop redis-server; rm -f /etc/systemd/system/*.wants/redis-server.service
cat >/etc/systemd/system/redis8.service <<END
[Service]
User=redis
RuntimeDirectory=redis
ExecStart=/opt/builds/redis-server-8/bin/redis-server /etc/redis/redis.conf --daemonize no
[Install]
WantedBy=multi-user.target
END
systemctl daemon-reload; systemctl enable --now redis8`;

async function setRedisPassword(lab, password, earlier = "") {
  const commands = `AUTH '${earlier}'\nCONFIG SET masterauth ${password} requirepass ${password}\nCONFIG REWRITE\nCLIENT KILL TYPE normal`;
  for (const host of redisHosts.slice(0, 3)) await lab.run(host, `echo "${commands}" | redis-cli`);
}

const redis = {
  name: "cache",
  recipe: "redis-year",
  hosts: redisHosts,
  unit: "redis8",
  prepare: async (lab) => {
    await lab.run("g1", "redis-cli set kept 1");
    await setRedisPassword(lab, passwords.first);
  },
  upgrade: async (lab) => {
    for (const host of ["g3", "g2", "g1"]) await lab.run(host, startRedis8);
    return { control: "systemd:redis8.service" };
  },
  moveDirectory: async (lab) => {
    await lab.run(
      "g2",
      `systemctl stop redis8; cp -a /var/lib/redis /srv/redis
sed -i 's|^dir .*|dir /srv/redis|' /etc/redis/redis.conf; systemctl start redis8`,
    );
    return { dataDirectory: "/srv/redis" };
  },
  changePort: async (lab) => {
    await lab.run("g2", "sed -i 's/^port .*/port 6390/' /etc/redis/redis.conf; systemctl restart redis8");
    return { port: 6390 };
  },
  rotatePassword: (lab) => setRedisPassword(lab, passwords.second, passwords.first),
  join: (lab) =>
    lab.run("g4", `printf '%s ${passwords.second}\\n' masterauth requirepass >>/etc/redis/redis.conf; ${startRedis8}`),
  retire: (lab) => lab.run("g4", "systemctl stop redis8"),
};

const kafkaFile = "/opt/kafka/config/server.properties";
const installKafka4 = `cp ${kafkaFile} /opt/kafka-4.4.0/config/; ln -sfn /opt/kafka-4.4.0 /opt/kafka
sed -i 's/3.9.2/4.4.0/g; s/log4j.configuration=file:/log4j2.configurationFile=/; s/reload4j/log4j2/' /etc/systemd/system/kafka.service
systemctl daemon-reload`;
const rotateKafkaPassword = `sed -i s/${passwords.first}/${passwords.second}/ ${kafkaFile}`;

async function restartKafka(lab, hosts, change) {
  for (const host of hosts) {
    await lab.run(host, `systemctl stop kafka; ${change}; systemctl start kafka`);
    await waitForOutput(lab.run, host, "sleep 1; ss -Hltn sport = :9094", "LISTEN");
  }
}

const kafka = {
  name: "events",
  recipe: "kafka-year",
  hosts: ["m1", "m2", "m3", "m4"],
  unit: "kafka",
  /** Discovery prefers the listener without a login, so the password is used only on this member. */
  entered: ["m3", "port=9094", "user=reader"],
  upgrade: async (lab) => {
    await restartKafka(lab, ["m3", "m2", "m1"], installKafka4);
    return { configFile: "/opt/kafka-4.4.0/config/server.properties" };
  },
  moveDirectory: async (lab) => {
    await restartKafka(
      lab,
      ["m2"],
      `mv /var/lib/kafka/a /var/lib/kafka/moved; sed -i s,kafka/a,kafka/moved, ${kafkaFile}`,
    );
    return { dataDirectory: "/var/lib/kafka/moved" };
  },
  changePort: async (lab) => {
    await restartKafka(lab, ["m2"], `sed -i s/:9092/:9192/ ${kafkaFile}`);
    return { port: 9192 };
  },
  rotatePassword: (lab) => restartKafka(lab, ["m3"], rotateKafkaPassword),
  join: (lab) =>
    restartKafka(
      lab,
      ["m4"],
      `${installKafka4}; ${rotateKafkaPassword}
sed -i 's/^node.id=3/node.id=4/; /^directory.id/d' /var/lib/kafka/?/meta.properties ${kafkaFile}
sed -i 's/=broker,controller/=broker/; /^listeners=/ { s/,CONTROLLER.*//; s/m3/m4/g }' ${kafkaFile}`,
    ),
  retire: (lab) =>
    lab.run(
      "m4",
      "systemctl stop kafka; /opt/kafka/bin/kafka-run-class.sh org.apache.kafka.tools.ClusterTool unregister -b m1:9092 --id 4",
    ),
};

export const clusters = [postgresql, mysqlReplication, redis, kafka];
