export function findSandboxObstacle(electron: string): string | null;
export function chooseDemoSandboxSwitches(electron: string): string[];
