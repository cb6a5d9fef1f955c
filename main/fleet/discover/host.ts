import { listHostAddressesScript, parseAddresses } from "../../engines/shared/network/host-addresses";
import type { HostSshClient } from "../../remote/ssh/access";

/** Identifies a host independently of the address at which it was reached. */
export interface HostIdentity {
  /** An ID that is the same for all logins to one host or container; null if it could not be read. */
  readonly identity: string | null;
  readonly addresses: readonly string[];
  /** The host's own name; empty if it reports none. */
  readonly name: string;
}

/**
 * Prints a host's identity, name and addresses. The identity combines the boot ID, which distinguishes cloned machines,
 * and the PID namespace, which distinguishes containers.
 */
const hostScript = `boot=; read -r boot </proc/sys/kernel/random/boot_id; room=$(readlink /proc/self/ns/pid)
[ -z "$boot" ] || [ -z "$room" ] || echo "host $boot $room"
name=; read -r name </proc/sys/kernel/hostname; echo "name $name"
${listHostAddressesScript}
exit 0`;

/** Reads a host's identity, name and addresses. Throws SshError. */
export async function readHostIdentity(access: HostSshClient): Promise<HostIdentity> {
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
