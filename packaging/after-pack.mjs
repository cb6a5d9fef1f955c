import { rm } from "node:fs/promises";
import { join } from "node:path";

/** Removes Electron's default app from the package, because the real app replaces it. */
export default async function afterPack({ appOutDir, packager }) {
  await rm(join(packager.getResourcesDir(appOutDir), "default_app.asar"), { force: true });
}
