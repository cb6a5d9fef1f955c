import { testLoginUser } from "../../../remote/probe/probe";
import type { MarkedLine } from "../../api/logs";

export const mysqlLogMarks: readonly MarkedLine[] = [
  {
    mark: "start",
    pattern: /starting as process \d|\[Note\] Starting MariaDB/,
    sample: "[Server] /usr/sbin/mysqld (mysqld 8.4.2) starting as process 113",
  },
  { mark: "ready", pattern: /ready for connections/, sample: "[Server] /usr/sbin/mysqld: ready for connections." },
  {
    mark: "stop-request",
    pattern: /Normal shutdown|Received SHUTDOWN from/,
    sample: "[Server] Received SHUTDOWN from user <via user signal>.",
  },
  {
    mark: "stop-request",
    pattern: /Received RESTART from/,
    sample: "[Server] Received RESTART from user root.  Restarting mysqld (Version: 8.4.2).",
  },
  { mark: "end", pattern: /: Shutdown complete\b/, sample: "[Server] /usr/sbin/mysqld: Shutdown complete" },
  {
    mark: "monitoring",
    pattern: new RegExp(`user:? '${testLoginUser}'`),
    sample: "[Warning] Access denied for user 'evenkeel_connection_test'@'db-2' (using password: NO)",
  },
  // MySQL picks a plugin at random for an account that does not exist.
  {
    mark: "monitoring",
    pattern: /Plugin (?:sha256_password|mysql_native_password) reported: .{0,40} is deprecated/,
    sample: "[Server] Plugin sha256_password reported: ''sha256_password' is deprecated and will be removed",
  },
  // MariaDB logs this whenever the databases are listed, if the data directory is a mount point.
  {
    mark: "monitoring",
    pattern: /Invalid \(old\?\) table or database name 'lost\+found'/,
    sample: "[ERROR] Invalid (old?) table or database name 'lost+found'",
  },
  {
    mark: "connection",
    pattern: /Access denied for user|Aborted connection/,
    sample: "[Warning] Access denied for user 'root'@'localhost'",
  },
  {
    mark: "survived",
    pattern: /(?:Replica|Slave) (?:I\/O|SQL)/,
    sample: "[Repl] Replica I/O for channel '': Error reconnecting to source",
  },
];
