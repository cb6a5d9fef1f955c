import type { MarkedLine } from "../../api/logs";

export const cassandraLogMarks: readonly MarkedLine[] = [
  {
    mark: "start",
    pattern: /Configuration location: /,
    sample: "Configuration location: file:/etc/cassandra/cassandra.yaml",
  },
  { mark: "ready", pattern: /Startup complete/, sample: "Startup complete" },
  { mark: "stop-request", pattern: /Announcing shutdown/, sample: "Announcing shutdown" },
  {
    mark: "connection",
    pattern: /Unexpected exception during request/,
    sample: "Unexpected exception during request; channel = ",
  },
];
