// `npm run docs:findings` rewrites the reference of findings.
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { buildFindingsPages, findingsFolder } from "./findings-pages";

const pages = await buildFindingsPages();
rmSync(findingsFolder, { recursive: true, force: true });
mkdirSync(findingsFolder);
for (const [name, text] of pages) writeFileSync(`${findingsFolder}/${name}`, text);
