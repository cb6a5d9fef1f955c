/** Returns the path of Electron for the demo and the tests: the declared one, or the substitute if that is refused. */
export function electronProgram(): string;

/** Returns the path of the Electron that package.json names, downloading it if needed, or null if that is refused. */
export function declaredProgram(): string | null;
