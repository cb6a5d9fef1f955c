export class SetupError extends Error {}
export function reportFailuresPlainly(): void;
