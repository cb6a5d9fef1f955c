// Loads the parts of the program that are imported on demand.
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { loadEngines } from "../engine/registry";
import { parseJson } from "../ipc/control-protocol";

/** A process that may run for long calls this at its start, because an upgrade may later replace the files. */
export async function loadAllParts(): Promise<void> {
  await Promise.all([
    loadEngines(),
    import("../import/read-hosts"),
    import("../report/html"),
    import("../report/scheduled/service-report"),
    import("../incidents/html"),
    import("mysql2"),
    import("nodemailer"),
  ]);
}

/** If the inventory cannot be read here, all engines are loaded. The core then restores it, or says why it cannot. */
export async function loadSavedEngines(directory: string): Promise<void> {
  const text = await readFile(join(directory, "inventory.json"), "utf8").catch(() => "");
  const clusters = parseJson(text, z.array(z.object({ engine: z.string() })));
  await loadEngines(clusters?.map(({ engine }) => engine));
}
