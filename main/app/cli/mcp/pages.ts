export interface ToolOutput {
  readonly lines: readonly string[];
  readonly isError: boolean;
}

export interface Page extends ToolOutput {
  readonly readAtMs: number;
  readonly page: number;
  readonly pageCount: number;
}

interface PagedOutput {
  readonly pages: readonly (readonly string[])[];
  readonly isError: boolean;
  readonly readAtMs: number;
}

const maxPageCharacters = 8_000;
/** A longer line continues on the next one. */
const linePattern = /.{1,2000}/gsu;
const keepMs = 600_000;

/** The first page always comes from a new reading. Later ones come from the same reading, so that no line is lost or repeated between them. */
export function createPager(nowMs: () => number) {
  const kept = new Map<string, PagedOutput>();

  async function readAndKeep(key: string, read: () => Promise<ToolOutput>): Promise<PagedOutput> {
    const { lines, isError } = await read();
    const output = { pages: splitIntoPages(lines), isError, readAtMs: nowMs() };
    kept.set(key, output);
    return output;
  }

  return async (key: string, page: number, read: () => Promise<ToolOutput>): Promise<Page> => {
    for (const [other, { readAtMs }] of kept) if (nowMs() - readAtMs > keepMs) kept.delete(other);
    const earlier = page > 1 ? kept.get(key) : undefined;
    const { pages, isError, readAtMs } = earlier ?? (await readAndKeep(key, read));
    const lines = pages[page - 1];
    if (lines === undefined) throw new RangeError(`The reply ends with page ${pages.length}.`);
    return { lines, isError, readAtMs, page, pageCount: pages.length };
  };
}

function splitIntoPages(lines: readonly string[]): readonly (readonly string[])[] {
  const pages: string[][] = [[]];
  let characters = 0;
  for (const line of lines.flatMap((one) => one.match(linePattern) ?? [])) {
    if (characters + line.length > maxPageCharacters) {
      pages.push([]);
      characters = 0;
    }
    pages.at(-1)?.push(line);
    characters += line.length;
  }
  return pages;
}
