import type { VendorPrograms } from "../../../api/programs";

export const postgresqlPrograms: VendorPrograms = {
  launchers: [
    { name: /^post(gres|master)$/, sample: "/usr/pgsql-15/bin/postmaster" },
    { name: /^pg_ctl(cluster)?$/, sample: "/usr/bin/pg_ctlcluster", answers: true },
  ],
  tools: [
    { name: /^initdb$/, sample: "/usr/lib/postgresql/15/bin/initdb" },
    { name: /^(psql|pg_[a-z]+)$/, sample: "/usr/bin/pg_isready", answers: true },
    { name: /^postgresql-?[\d.-]*check-db-dir$/, sample: "/usr/pgsql-15/bin/postgresql-15-check-db-dir" },
  ],
  entryScriptWords: ["docker-entrypoint-initdb.d"],
  serverNames: ["postgres", "postmaster"],
  companions: [
    // Every child of the postmaster sets such a title.
    { names: ["postgres", "postmaster"], words: ["postgres: "], sample: "postgres: 15/main: checkpointer" },
  ],
  variables: ["PG*", "POSTGRES_USER"],
};
