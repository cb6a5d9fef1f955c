import type { VendorPrograms } from "../../api/programs";

export const etcdPrograms: VendorPrograms = {
  launchers: [{ name: /^etcd$/, sample: "/usr/bin/etcd" }],
  serverNames: ["etcd"],
  variables: ["ETCD_*", "GOMAXPROCS", "GOGC", "GOMEMLIMIT"],
};
