import { expectNoTraces } from "./traces";

expectNoTraces([
  { engine: "etcd" },
  { engine: "postgresql" },
  { engine: "mysql", recipe: "mariadb" },
  { engine: "redis-sentinel" },
]);
