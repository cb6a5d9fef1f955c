/** The log lines with which PostgreSQL refuses to start, whether or not Patroni runs it. */
export const postgresqlStartFailures = {
  // The first form holds in any language. A refused login names pg_hba.conf too, but also quotes a host.
  configuration:
    /FATAL: {2}[^"«»]{0,200}(?:pg_hba\.conf|["«»][^"«»]{1,300}\.conf\s?["«»])[^"«»:]{0,60}$|FATAL: .{0,300}(?:contains errors|could not load .{0,200}pg_hba\.conf|could not access file|has invalid permissions|has group or world access|has wrong ownership|insufficient parameter settings)|hot standby is not possible because/,
  locked: /lock file "postmaster\.pid" already exists|pre-existing shared memory block/,
  damaged: /could not locate (?:a valid|required) checkpoint record|incorrect checksum in control file/,
};
