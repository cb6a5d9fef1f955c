export function unpackTools(names: readonly string[]): void;
export function findUnpacked(path: string): string | null;
export function useUnpackedTools(): void;
