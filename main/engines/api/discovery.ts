import type { Member, ServiceLoginCredentials } from "../../../contract/model/inventory";
import type { Message } from "../../../contract/i18n/message";
import type { SshForwardedCall } from "../../remote/probe/probe";
import type { HostSshClient } from "../../remote/ssh/access";
import type { Container, ServiceControl } from "../shared/control/service-control";
import type { VendorPrograms } from "./programs";

/** Finds an engine's members on one host, and further hosts to search, using processes, files and service calls. */
export interface EngineDiscovery {
  /** Names of processes, as shell patterns over /proc/<pid>/comm, that `processes` must list for this engine. */
  readonly processNames: readonly string[];
  readonly programs: VendorPrograms;
  /** Searches the host. Throws SshError only if the connection fails; anything unreadable is reported in `problems`. */
  detect(access: HostSshClient, context: DiscoveryContext): Promise<HostDiscoveryResult>;
  /**
   * Scores how well a saved member matches a newly discovered one of the same host and kind; zero if they are different
   * servers. Returning null, or omitting this, matches them by port and data directory.
   */
  readonly scoreMatch?: (saved: Member, found: Member, isSame: (setting: string) => boolean) => number | null;
  /** Names what a cluster lacks once every host has been searched, which no single host can tell. */
  readonly listGaps?: (members: readonly Member[]) => readonly Message[];
}

/**
 * The host information and service calls available to discovery. They are injected so that engines do not depend on
 * client libraries.
 */
export interface DiscoveryContext {
  /** The address at which this computer reaches the host. */
  readonly address: string;
  /** All of the host's own addresses. They include `address` unless the host is behind a gateway. */
  readonly addresses: readonly string[];
  /** The service credentials that the user entered; any field may be empty. */
  readonly given: ServiceLoginCredentials;
  /** Returns the host's processes, listed once for all engines. Processes of other accounts may have fewer details. */
  processes(): Promise<readonly HostProcess[]>;
  /** Makes a service call and returns the raw response, in the format documented on `SshForwardedCall`. */
  call(call: SshForwardedCall): Promise<string>;
  /** Converts the error of a failed call into a message for the user. */
  describeReason(error: unknown): Message;
}

/** One process on a host. Fields that the login user cannot read are empty. */
export interface HostProcess {
  readonly pid: number;
  readonly parentPid: number;
  /** The process name as in /proc/<pid>/comm, at most 15 characters long. */
  readonly name: string;
  readonly argv: readonly string[];
  readonly account: string;
  readonly program: string;
  readonly workingDirectory: string;
  /** The file that receives the process's standard output, if any. */
  readonly outputFile: string;
  /** How the process is started and stopped. */
  readonly service: ServiceControl;
  /** The prefix through which the host reaches the process's files: `/proc/PID/root` in a container, otherwise empty. */
  readonly root?: string;
  /** The PID inside the process's own namespace, as written to its pid file. `pid` is the PID on the host. */
  readonly namespacePid?: number;
  /** The server-related environment variables that contain no secret. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly container?: Container | null;
}

export interface HostDiscoveryResult {
  /**
   * The servers found on this host. Servers that share a value in `clusterKeys`, such as a cluster ID, are grouped into
   * one cluster.
   */
  readonly members: readonly {
    readonly clusterKeys: readonly string[];
    readonly clusterName: string;
    /**
     * A suffix for the server's name, such as `namenode`, to tell apart several servers of one cluster on the same
     * host. If omitted, the port is used as the suffix where needed.
     */
    readonly part?: string;
    /**
     * The cluster name and peer addresses (`peerAddresses`) from the server's configuration. Set only if the server did not
     * respond. Discovery uses them to assign the server to a cluster if no running cluster lists it.
     */
    readonly configured?: { readonly name: string; readonly peerAddresses: readonly string[] };
    readonly member: Omit<Member, "member">;
  }[];
  /**
   * The other hosts that this host's servers list as peers. A peer may have several names; discovery prefers the first
   * name that appears in ssh_config.
   */
  readonly peers: readonly { readonly names: readonly string[] }[];
  /** Reasons why a server may be missing from the result, or cannot be monitored. */
  readonly problems: readonly Message[];
  /** Remarks that leave the clusters found complete. If no cluster is found, they explain why. */
  readonly notes?: readonly Message[];
}
