/** Importing a file with the `?raw` suffix bundles its contents as a string. */
declare module "*?raw" {
  const text: string;
  export default text;
}
