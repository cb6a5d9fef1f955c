import type { ClientProgram } from "../../api/client-program";
import { formatHostAndPort, listHostTlsFiles } from "../../shared/control/client-program";
import type { EtcdMemberConfig } from "../settings";

/** etcdctl has no prompt, so this is a shell in which it needs no options. etcd's images have no shell. */
export function describeEtcdctl({ settings }: EtcdMemberConfig): ClientProgram {
  const { host, port, tls, user } = settings;
  const login = { service: "etcd", user, target: { kind: "tcp", host, port } } as const;
  return {
    name: "etcdctl",
    port,
    programs: ["bash", "sh"],
    args: [],
    environment: {
      ETCDCTL_API: "3",
      ETCDCTL_ENDPOINTS: `${tls ? "https" : "http"}://${formatHostAndPort(settings)}`,
      ...Object.fromEntries(listHostTlsFiles(settings, ["ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"])),
      ...(user !== "" && { ETCDCTL_USER: user }),
    },
    password: { login, variable: "ETCDCTL_PASSWORD", promptArgs: [] },
  };
}
