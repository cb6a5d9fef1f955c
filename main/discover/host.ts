import { addressesScript, parseAddresses } from "../engine/shared/host-addresses";
import type { NodeAccess } from "../ssh/access";

/** One host, by whatever address it was reached. */
export interface Host {
  /** Equal for two logins that see the same processes; null where the host does not tell. */
  readonly identity: string | null;
  readonly addresses: readonly string[];
  /** Its own host name; empty if it reports none. */
  readonly name: string;
}

/** The kernel's name for this boot, which a copied disk does not share, and the room of processes within it, which a container has of its own. */
const hostScript = `boot=; read -r boot </proc/sys/kernel/random/boot_id; room=$(readlink /proc/self/ns/pid)
[ -z "$boot" ] || [ -z "$room" ] || echo "host $boot $room"
name=; read -r name </proc/sys/kernel/hostname; echo "name $name"
${addressesScript}
exit 0`;

/** Throws SshError. */
export async function lookAtHost(access: NodeAccess): Promise<Host> {
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", hostScript] },
    { deadlineMs: 15_000, maxBytes: 1 << 20 },
  );
  return {
    identity: /^host (.+)$/m.exec(stdout)?.[1] ?? null,
    addresses: parseAddresses(stdout),
    name: /^name (.+)$/m.exec(stdout)?.[1] ?? "",
  };
}

const resolveScript = `for name; do getent ahosts "$name" | while read -r address _; do echo "address $address"; done; done; exit 0`;

/** The addresses of host names as this host resolves them: a replication network often has names only there. Throws SshError. */
export async function resolveNames(access: NodeAccess, names: readonly string[]): Promise<readonly string[]> {
  const hostNames = names.filter((name) => /^[a-z][\w.-]*$/i.test(name));
  if (hostNames.length === 0) return [];
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", resolveScript, "sh", ...hostNames] },
    { deadlineMs: 15_000, maxBytes: 1 << 16 },
  );
  return parseAddresses(stdout);
}
