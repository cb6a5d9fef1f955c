export function isDebian(): boolean;
export function isInstalled(name: string): boolean;
export function formatInstallLine(names: readonly string[]): string;
export function installPackages(names: readonly string[]): void;
export function isUnpacked(directory: string, names: readonly string[]): boolean;
export function unpackPackages(
  directory: string,
  names: readonly string[],
  options?: { readonly include?: RegExp; readonly adjust?: () => void },
): void;
export function listLibraryDirectories(directory: string): string[];
