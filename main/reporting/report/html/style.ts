import { readFileSync } from "node:fs";

/** The build replaces this call with the file's text. */
export const reportStyle = readFileSync(new URL("./report.css", import.meta.url), "utf8");
