import type { Message, MessageCode } from "../../../../../contract/i18n/message";

/** What is wrong in a scheduler's settings. It becomes a message once the member and the file are added. */
export interface Mistake {
  readonly code: MessageCode;
  readonly details: Message["facts"];
}

export function createMistake(code: MessageCode, details: Message["facts"] = {}): Mistake {
  return { code, details };
}
