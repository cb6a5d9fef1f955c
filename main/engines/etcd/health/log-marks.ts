import type { MarkedLine } from "../../api/logs";

export const etcdLogMarks: readonly MarkedLine[] = [
  // In the journal, etcd 3.4 leaves out the level and the package, "I | etcdmain: ".
  { mark: "start", pattern: /\betcd Version: |"msg":"Running: "/, sample: "etcd[77]: etcd Version: 3.4.23" },
  { mark: "ready", pattern: /ready to serve client requests/, sample: "ready to serve client requests" },
  {
    mark: "stop-request",
    pattern: /received (?:signal|terminated signal)/,
    sample: "received terminated signal, shutting down...",
  },
  {
    mark: "monitoring",
    pattern: /rejected connection.{0,300}error"?[ :]"EOF"/,
    sample: '"msg":"rejected connection","remote-addr":"10.0.0.2:4100","error":"EOF"',
  },
  { mark: "survived", pattern: /rejected connection/, sample: "rejected connection from" },
];
