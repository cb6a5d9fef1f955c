import type { VendorPrograms } from "../../api/programs";

export const mysqlPrograms: VendorPrograms = {
  launchers: [
    { name: /^(mysqld|mariadbd)([-_]safe)?$/, sample: "/usr/bin/mariadbd-safe" },
    { name: /^mysql\.server$/, sample: "/usr/local/mysql/support-files/mysql.server" },
  ],
  tools: [
    { name: /^(mysql|mariadb)$/, sample: "/usr/bin/mariadb", answers: true },
    { name: /^(mysql|mariadb)[-_]install[-_]db$/, sample: "/usr/bin/mysql_install_db" },
    {
      name: /^(mysql|mariadb)-(check-(upgrade|socket)|wait-(ready|stop)|prepare-db-dir)$/,
      sample: "/usr/libexec/mariadb-prepare-db-dir",
    },
    { name: /^(mysql|mariadb)-systemd(-start|-helper)?$/, sample: "/usr/share/mysql/mysql-systemd-start" },
    { name: /^(mysqld_pre_systemd|galera_recovery|debian-start)$/, sample: "/etc/mysql/debian-start" },
  ],
  entryScriptWords: ["docker-entrypoint-initdb.d"],
  packagedScripts: ["/usr/libexec/mysql", "/usr/libexec/mariadb", "/usr/share/mysql", "/usr/share/mariadb"],
};
