export function buildPackageCommand(program: string, args: readonly string[]): [file: string, args: string[]];
export function buildNpmCommand(args: readonly string[]): [file: string, args: string[]];
