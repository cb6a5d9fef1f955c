import type own from "./messages.en.json";

type Codes = typeof own;

declare module "../../../contract/i18n/message" {
  // oxlint-disable-next-line typescript/no-empty-object-type -- adds to the registry
  interface MessageCodeRegistry extends Codes {}
}

declare module "../shared/messages" {
  interface ServerEngines {
    zookeeper: true;
  }
  interface QuorumEngines {
    zookeeper: true;
  }
}
