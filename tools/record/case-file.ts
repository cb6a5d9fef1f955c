// A recorded case is one text file of named sections. Each section starts with a line `=== name ===` and holds its text verbatim,
// followed by one extra newline, so that responses stay readable and diffable.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

export const casesRoot = join(import.meta.dirname, "../../test/recordings");
export const caseExtension = ".txt";

export type Sections = ReadonlyMap<string, string>;

const headerPattern = /(?<=^|\n)=== (.+) ===\n/;

export function parseSections(text: string): Sections {
  const [, ...parts] = text.split(headerPattern);
  const sections = new Map<string, string>();
  for (let index = 0; index < parts.length; index += 2) sections.set(parts[index]!, parts[index + 1]!.slice(0, -1));
  return sections;
}

export function formatSections(sections: Sections): string {
  for (const [name, text] of sections)
    if (headerPattern.test(`${text}\n`)) throw new Error(`${name} contains a line that looks like a section header`);
  return [...sections].map(([name, text]) => `=== ${name} ===\n${text}\n`).join("");
}

const cache = new Map<string, Sections>();

/** Returns no sections if the case has not been recorded. */
export function readSections(engine: string, name: string): Sections {
  const path = getCasePath(engine, name);
  if (!cache.has(path) && existsSync(path)) cache.set(path, parseSections(readFileSync(path, "utf8")));
  return cache.get(path) ?? new Map();
}

export function writeSections(engine: string, name: string, sections: Sections): void {
  const path = getCasePath(engine, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, formatSections(sections));
  cache.delete(path);
}

function getCasePath(engine: string, name: string): string {
  return join(casesRoot, engine, `${name}${caseExtension}`);
}
