import type { LoadReader } from "../../api/load-reader";

/**
 * A query for the load has a connection of its own, so that it cannot hold up the polls. Once the server has none left,
 * the queries share the poll's, which may be the one that is reserved for administrators.
 */
export function fallBackToPollSession(reader: LoadReader): LoadReader {
  let isFull = false;
  return {
    ...reader,
    read: async (probe) => {
      const { ask } = probe;
      if (ask.kind !== "mysql" && ask.kind !== "postgres") return reader.read(probe);
      if (!isFull) {
        const reading = await reader.read(probe);
        if (reading.kind === "value" || reading.reason.code !== "wire/too-many-clients") return reading;
        isFull = true;
      }
      const { endsSession: _endsSession, ...shared } = ask;
      return reader.read({ ...probe, ask: shared });
    },
  };
}
