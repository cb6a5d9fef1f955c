import type own from "./messages.en.json";
import type recovery from "./recovery/messages.en.json";
import type clustered from "./recovery/clustered/messages.en.json";
import type canary from "./clients/canary/messages.en.json";

type Codes = typeof own & typeof recovery & typeof clustered & typeof canary;

declare module "../../../contract/i18n/message" {
  // oxlint-disable-next-line typescript/no-empty-object-type -- adds to the registry
  interface MessageCodeRegistry extends Codes {}
}

declare module "../shared/messages" {
  interface ServerEngines {
    mysql: true;
  }
}
