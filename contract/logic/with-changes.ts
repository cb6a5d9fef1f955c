/** Copies an object with some fields replaced. Unlike a spread, it runs no getter, such as an assessment's `recoveries`. */
export function withChanges<T extends object>(original: T, changes: Partial<T>): T {
  const fields = { ...Object.getOwnPropertyDescriptors(original), ...Object.getOwnPropertyDescriptors(changes) };
  // The cast is safe because the copy has every field of the original.
  return Object.defineProperties({}, fields) as T;
}
