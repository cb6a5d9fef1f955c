import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError, type Probe } from "../../../probe/probe";
import { parseAddresses } from "../host-addresses";
import type { HadoopEngine } from "./messages";

/** Limits the work, because the shell reads the connection table one line at a time. */
const maxTableLines = 8_000;

/**
 * Lists the remote addresses that the host is connected to on this port, using the kernel's TCP tables. This reveals
 * connections that a daemon does not report. Uses only shell builtins.
 */
export function createConnectionsProbe(engine: HadoopEngine, port: number): Probe<readonly string[]> {
  const hexPort = port.toString(16).toUpperCase().padStart(4, "0");
  const script = `count=0; for table in /proc/net/tcp /proc/net/tcp6; do
 [ ! -r "$table" ] || while [ "$count" -lt ${maxTableLines} ] && read -r _ _ to state _; do count=$((count + 1))
  case $to:$state in *:${hexPort}:01) echo "to \${to%:*}" ;; esac
 done <"$table"; done; echo "read $count"`;
  return { ask: { kind: "read", script }, parse: (text) => parseConnections(engine, text), everyMs: 5_000 };
}

/**
 * Addresses are hexadecimal, in four-byte groups in host byte order. An IPv4 address may be mapped into an IPv6
 * address.
 * ```
 * to 0000000000000000FFFF0000850512C6
 * read 41
 * ```
 */
function parseConnections(engine: HadoopEngine, text: string): readonly string[] {
  const lines = /^read (\d+)$/m.exec(text)?.[1];
  if (lines === undefined) throw new ParseError("the host's connections", text);
  const found = new Set([...text.matchAll(/^to ([0-9A-F]+)$/gm)].map(([, hex = ""]) => decodeHexAddress(hex)));
  // Every table has a header, so zero lines means that it was unreadable. A partial read can prove that a connection
  // exists, but not that none does.
  const isComplete = Number(lines) > 0 && Number(lines) < maxTableLines;
  if (found.size === 0 && !isComplete) throw new ValueUnavailableError(createMessage(`${engine}/connections-unread`));
  return [...found];
}

function decodeHexAddress(hex: string): string {
  const bytes = (hex.match(/.{8}/g) ?? []).flatMap((word) => (word.match(/../g) ?? []).toReversed());
  const isVersion4 = bytes.length === 4 || bytes.slice(0, 12).join("") === "00000000000000000000FFFF";
  if (!isVersion4) return parseAddresses(`address ${bytes.join("").toLowerCase()}`)[0] ?? "::1";
  return bytes
    .slice(-4)
    .map((byte) => Number.parseInt(byte, 16))
    .join(".");
}
