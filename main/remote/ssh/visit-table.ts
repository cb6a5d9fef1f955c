import { loadScript } from "./script";

/** Defines the shell function `ek_table`, which reads a table under /proc that changes meanwhile. It uses only builtins. */
export const visitTableScript = loadScript(new URL("./visit-table.sh", import.meta.url));
