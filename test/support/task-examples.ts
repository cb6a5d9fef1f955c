import { readFileSync } from "node:fs";
import { parse } from "yaml";

/** The tasks of docs/administration.md, as a configuration file declares them. */
export function readTaskExamples() {
  const blocks = [...readFileSync("docs/administration.md", "utf8").matchAll(/```yaml\n([^]*?)```/g)];
  return Object.assign({}, ...blocks.map(([, text]) => parse(text).tasks));
}
