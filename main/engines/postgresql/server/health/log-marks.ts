import type { MarkedLine } from "../../../api/logs";

export const postgresqlLogMarks: readonly MarkedLine[] = [
  {
    mark: "start",
    pattern: /LOG: {2}(?:starting PostgreSQL|.{0,20}PostgreSQL \d.{0,200}, compiled by )/,
    sample: "LOG:  starting PostgreSQL 17.10 on x86_64-conda-linux-gnu",
  },
  {
    mark: "ready",
    pattern: /ready to accept (?:read.only )?connections/,
    sample: "LOG:  database system is ready to accept read-only connections",
  },
  {
    mark: "stop-request",
    pattern: /received (?:smart|fast|immediate) shutdown request/,
    sample: "LOG:  received fast shutdown request",
  },
  {
    mark: "end",
    pattern: /LOG: {2}database system is shut down|^pg_ctl ?: /,
    sample: "LOG:  database system is shut down",
  },
  {
    mark: "connection",
    pattern:
      /\S@\S{1,80} FATAL: |FATAL: {2}(?:password authentication|no pg_hba|role "|database "|the database system is|terminating |connection to client)/,
    sample: "FATAL:  the database system is starting up",
  },
  {
    mark: "survived",
    pattern: /(?:ERROR|STATEMENT): {2}/,
    sample: 'postgres@postgres ERROR:  role "postgres" already exists',
  },
  {
    mark: "survived",
    pattern:
      /FATAL: {2}.{0,200}(?:authentication|pg_hba\.conf (?:entry|rejects)|(?:role|database) "|the database system is|terminating |too many (?:clients|connections)|connection slots|connection to client|frontend protocol|user name)/,
    sample: "FATAL:  sorry, too many clients already",
  },
  {
    mark: "survived",
    pattern: /FATAL: {2}.{0,200}(?:to the primary server|WAL stream|archive command)/,
    sample: "FATAL:  could not connect to the primary server: connection to server at",
  },
];
