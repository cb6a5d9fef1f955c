import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { FileFacts } from "../../../../../contract/model/message-facts";
import type { FileContent, NamedFile, StartFiles } from "./probes";

export interface FileFault {
  /** Has the facts `member` and `file`. */
  readonly message: Message;
  /** What the next start would do. It is `impaired` if the daemon starts without the file. */
  readonly start: "fails" | "may-fail" | "impaired";
  /** `value` is a setting in a site file that is otherwise sound. */
  readonly source: NamedFile["role"] | "site" | "value";
}

/** Lists the faults that any Hadoop daemon can have in its files. */
export function listCommonFileFaults(member: string, files: StartFiles | null): readonly FileFault[] {
  if (files === null) return [];
  const { engine } = files.spec;
  const listMalformed = ({ syntaxFaults }: FileContent, source: FileFault["source"]): readonly FileFault[] =>
    syntaxFaults.map((fault) => ({
      message: createMessage(`${engine}/file.malformed`, { member, ...fault } satisfies FileFacts),
      start: source === "library" ? "may-fail" : "fails",
      source,
    }));
  const missing = files.named.flatMap(({ role: source, path: file, state }): readonly FileFault[] => {
    if (state !== "absent" || !["keytab", "include", "exclude"].includes(source)) return [];
    // A NameNode or ResourceManager logs a missing host list at start, and then applies neither list.
    return source === "keytab"
      ? [
          {
            message: createMessage(`${engine}/file.missing`, { member, file } satisfies FileFacts),
            start: "fails",
            source,
          },
        ]
      : [
          {
            message: createMessage(`${engine}/file.list-missing`, { member, file } satisfies FileFacts),
            start: "impaired",
            source,
          },
        ];
  });
  return [
    ...listMalformed(files.site, "site"),
    ...files.named.flatMap((file) => listMalformed(file, file.role)),
    ...missing,
    ...listRejectedValues(member, files).map((message): FileFault => ({ message, start: "fails", source: "value" })),
  ];
}

function listRejectedValues(member: string, { site, spec }: StartFiles): readonly Message[] {
  if (site.state !== "read" || site.syntaxFaults.length > 0) return [];
  const { engine, required, integers } = spec;
  const about = { member, file: `${engine}-site.xml` };
  return [
    ...required
      .filter((setting) => site.configuration.setting(setting) === null)
      .map((setting) => createMessage(`${engine}/file.setting-missing`, { ...about, setting })),
    ...integers.flatMap((setting) => {
      const value = site.configuration.setting(setting);
      return value === null || isIntegerOrVariable(value)
        ? []
        : [createMessage(`${engine}/file.value-rejected`, { ...about, setting, value })];
    }),
  ];
}

/** A variable that is left in a value comes from the daemon's environment or Hadoop's defaults, so it may be right. */
export function isIntegerOrVariable(value: string): boolean {
  return /^(?:[+-]?\d+|-?0x[\da-f]+)$|\$\{/i.test(value);
}
