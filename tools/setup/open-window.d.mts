export function hasDisplay(): boolean;
export function describeMissingLibraries(electron: string): string | null;
export function describeCrash(electron: string, ending: string): string;
export function runElectron(
  electron: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  input?: "inherit" | "ignore",
): Promise<number>;
