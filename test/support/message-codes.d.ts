type Fakes = Record<`fake/${string}`, string>;

// The words of fakes and of an engine made for a test.
declare module "../../contract/i18n/message" {
  // oxlint-disable-next-line typescript/no-empty-object-type -- adds to what the parts of the app have
  interface MessageCodeRegistry extends Fakes {}
}
export {};
