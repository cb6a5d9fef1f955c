import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe } from "../../../remote/probe/probe";
import { visitTableScript } from "../../../remote/ssh/visit-table";
import { parseAddresses } from "../network/host-addresses";
import type { HadoopEngine } from "./messages";

/**
 * The maximum number of lines read from /proc/net/tcp and /proc/net/tcp6, because the shell reads them slowly, one line
 * at a time.
 */
const maxTableLines = 8_000;

/**
 * Lists the remote addresses that the host is connected to on this port, using the kernel's TCP tables. This reveals
 * connections that a daemon does not report. Uses only shell builtins.
 */
export function createTcpConnectionsProbe(engine: HadoopEngine, port: number): Probe<readonly string[]> {
  const hexPort = port.toString(16).toUpperCase().padStart(4, "0");
  const script = `${visitTableScript}
ek_peer() { case $3:$4 in *:${hexPort}:01) echo "to \${3%:*}" ;; esac; count=$((count + 1)); [ "$count" -lt ${maxTableLines} ]; }
count=0; for table in /proc/net/tcp /proc/net/tcp6; do ek_table "$table" ek_peer ${maxTableLines}; done; echo "read $count"`;
  return { ask: { kind: "read", script }, parse: (text) => parseConnections(engine, text), everyMs: 5_000 };
}

/**
 * Returns the remote IP addresses in the TCP connection script's output. They are printed as in /proc/net/tcp:
 * hexadecimal four-byte groups in host byte order, with IPv4 possibly mapped into IPv6.
 * ```
 * to 0000000000000000FFFF0000850512C6
 * read 41
 * ```
 */
function parseConnections(engine: HadoopEngine, text: string): readonly string[] {
  const lines = /^read (\d+)$/m.exec(text)?.[1];
  if (lines === undefined) throw new ParseError("the host's connections", text);
  const found = new Set([...text.matchAll(/^to ([0-9A-F]+)$/gm)].map(([, hex = ""]) => decodeHexAddress(hex)));
  // True if the kernel's TCP tables were read in full, which is needed to conclude that there is no connection. Zero
  // lines means that the tables were unreadable, because even an empty table has a header line.
  const isComplete = Number(lines) > 0 && Number(lines) < maxTableLines;
  if (found.size === 0 && !isComplete) throw new ValueUnavailableError(createMessage(`${engine}/connections-unread`));
  return [...found];
}

export function decodeHexAddress(hex: string): string {
  const bytes = (hex.match(/.{8}/g) ?? []).flatMap((word) => (word.match(/../g) ?? []).toReversed());
  const isVersion4 = bytes.length === 4 || bytes.slice(0, 12).join("") === "00000000000000000000FFFF";
  if (!isVersion4) return parseAddresses(`address ${bytes.join("").toLowerCase()}`)[0] ?? "::1";
  return bytes
    .slice(-4)
    .map((byte) => Number.parseInt(byte, 16))
    .join(".");
}
