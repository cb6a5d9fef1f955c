import type { Catalogue, Language } from "../../../contract/i18n/message";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";

/**
 * The engines whose members are server processes. They share common messages, each under its own prefix. An engine adds its
 * ID in its `codes.d.ts`.
 */
// oxlint-disable-next-line typescript/no-empty-object-type -- filled by the engines
export interface ServerEngines {}
export type ServerEngineId = keyof ServerEngines;
/** The engines whose members decide by majority vote. These also add their ID in their `codes.d.ts`. */
// oxlint-disable-next-line typescript/no-empty-object-type -- filled by the engines
export interface QuorumEngines {}
export type QuorumEngineId = keyof QuorumEngines;

type CataloguesByLanguage = Readonly<Record<Language, Catalogue>>;

const commonMessages: CataloguesByLanguage = { en, "zh-CN": zhCN };

/**
 * Merges an engine's messages with the shared ones. Shared messages are defined once in this folder and get the
 * engine's prefix (`role.stopped` becomes `etcd/role.stopped`). The engine's own messages take precedence.
 */
export function mergeWithSharedMessages(
  engine: ServerEngineId,
  own: CataloguesByLanguage,
  ...shared: readonly CataloguesByLanguage[]
): CataloguesByLanguage {
  const prefixWithEngine = (language: Language): Catalogue =>
    Object.fromEntries(
      [commonMessages, ...shared].flatMap((messages) =>
        Object.entries(messages[language]).map(([name, text]) => [`${engine}/${name}`, text]),
      ),
    );
  const merge = (language: Language): Catalogue => Object.assign(prefixWithEngine(language), own[language]);
  return { en: merge("en"), "zh-CN": merge("zh-CN") };
}
