import type { MarkedLine } from "../../../api/logs";

export const redisLogMarks: readonly MarkedLine[] = [
  {
    mark: "start",
    pattern: /oO0OoO0OoO0Oo|\*\*\* FATAL CONFIG FILE ERROR/,
    sample: "# oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo",
  },
  { mark: "ready", pattern: /[Rr]eady to accept connections/, sample: "* Ready to accept connections" },
  {
    mark: "stop-request",
    pattern: /User requested shutdown|Received SIG(?:TERM|INT)/,
    sample: "# User requested shutdown...",
  },
  { mark: "end", pattern: /ready to exit, bye bye/, sample: "# Redis is now ready to exit, bye bye..." },
  // The text for a connection that closes before its TLS handshake depends on the version of OpenSSL.
  {
    mark: "monitoring",
    pattern: /Error accepting a client connection: (?:\S{0,40} ?routines::unexpected eof|\(null\)|Success)/,
    sample: "# Error accepting a client connection: error:0A000126:SSL routines::unexpected eof while reading",
  },
  // Redis marks both a child and its own start with C.
  {
    mark: "survived",
    pattern: /^\d+:C (?!.{0,30}# Fatal error)/,
    sample: "86:C 01 Jan 2027 08:24:04.343 * Supervised by systemd.",
  },
  {
    mark: "error",
    pattern:
      / # .{0,300}(?:[Ee]xiting\.|aborting|Fatal|Unrecoverable|crashed by signal|Guru Meditation|Can't (?:open|chdir)|Could not create|Out Of Memory|reading the append only file)/,
    sample: " # Failed listening on port 6379 (TCP), aborting.",
  },
];

/** A child that saves a snapshot, marked with C, can crash without the server. */
export const redisCrashPattern = /\d:[MSX] .{0,80}(?:crashed by signal|Guru Meditation|=== ASSERTION FAILED ===)/;
