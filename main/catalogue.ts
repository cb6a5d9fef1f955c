import type { Catalogue, Language } from "../contract/i18n/message";
import type { AnyEngine } from "./engines/api/engine";
import { hostMonitoringEngine, listLoadedEngines, loadEngines } from "./engines/registry";
import { commonMessages } from "./common-messages";

const merged = new Map<Language, { readonly engines: readonly AnyEngine[]; readonly messages: Catalogue }>();

/** Merges a language at its first use, and again when more engines have been loaded. */
function getMessages(language: Language): Catalogue {
  const engines = listLoadedEngines();
  const known = merged.get(language);
  if (known?.engines === engines) return known.messages;
  const ofEngines = [hostMonitoringEngine, ...engines].map(({ messages }) => messages[language]);
  const messages = Object.assign(known?.messages ?? {}, commonMessages[language], ...ofEngines) as Catalogue;
  merged.set(language, { engines, messages });
  return messages;
}

/** The messages of the core and of the engines that are loaded. */
export const catalogues: Readonly<Record<Language, Catalogue>> = {
  get en() {
    return getMessages("en");
  },
  get "zh-CN"() {
    return getMessages("zh-CN");
  },
};

/** Returns the messages whose codes have one of the prefixes, such as `etcd` in `etcd/title`, or else all messages. */
export async function loadMessages(language: Language, prefixes?: readonly string[]): Promise<Catalogue> {
  await loadEngines(prefixes);
  if (prefixes === undefined) return { ...catalogues[language] };
  const wanted = new Set(prefixes);
  return Object.fromEntries(
    Object.entries(catalogues[language]).filter(([code]) => wanted.has(code.slice(0, code.indexOf("/")))),
  );
}
