import { bindArguments, loadScript } from "../script";
import { windowBytes } from "./relay-frames";

const startScript = loadScript(new URL("./start-relay.sh", import.meta.url));
const perlRelay = loadScript(new URL("./relay.pl", import.meta.url));
const pythonRelay = loadScript(new URL("./relay.py", import.meta.url));

/** Where a relay runs: under the host's root directory, or in a container as the owner of the socket at `path`. */
export interface RelayPlace {
  readonly root: string;
  readonly path: string;
}

export const hostPlace: RelayPlace = { root: "/", path: "" };

/**
 * Builds a script that replaces the remote shell with a relay, which prints `mark` when it is ready. The script is one
 * compound command, so the shell reads all of it before the relay takes over stdin.
 */
export function buildRelayScript(mark: string, { root, path }: RelayPlace): string {
  const relayArguments = ["evenkeel-relay", mark, String(windowBytes), root, path];
  return `{\n${bindArguments(startScript, [perlRelay, pythonRelay, ...relayArguments])}\n}\n`;
}
