import type { EngineLogs } from "../../api/logs";

/** PostgreSQL logs a fault of its files or memory as an error of the statement that met it. */
export const postgresqlLogFaults: Pick<EngineLogs<never>, "clientErrors" | "serverErrors" | "crashes"> = {
  // Only the postmaster names a process with its PID. The last line is Patroni's, whose log may lack the server's own.
  crashes:
    /\(PID \d+\) was terminated by signal|terminating any other active server processes|database system was not properly shut down|doing crash recovery in a single user mode/,
  // A logged statement and the file of a COPY are the client's choice, and autovacuum yields to a client's lock.
  clientErrors:
    /LOG: {2}(?:statement:|duration:|execute )|ERROR: {2}(?:could not open file .{1,500} for (?:reading|writing)|canceling autovacuum task)/,
  // With `log_error_verbosity = verbose`, the SQLSTATE of a system error or of damaged data shows them in any language.
  serverErrors:
    /(?:ERROR|FATAL): {2}(?:(?:58\w{3}|53[12]00|XX00[12]): |could not (?:(?:open|read|write|extend|truncate|access|create|write to|read from) (?:temporary )?(?:file|blocks?|directory|status of)|(?:resize|map) shared memory|load library|connect to the (?:primary|publisher))|out of (?:shared )?memory|(?:missing|unexpected) chunk |unexpected data beyond EOF|compressed \w* ?data is corrupt|index .{1,200} contains (?:unexpected zero|corrupted) page|found xm(?:in|ax) )/,
};
