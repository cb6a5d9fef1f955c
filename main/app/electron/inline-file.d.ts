/** Importing a file with the `?inline` suffix bundles it as a data URL. */
declare module "*.woff2?inline" {
  const dataUrl: string;
  export default dataUrl;
}
