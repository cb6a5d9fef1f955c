import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { formatMessage } from "../../contract/i18n/format-message";
import type { Catalogue, Language } from "../../contract/i18n/message";
import { catalogues } from "../../main/catalogue";
import { hostMonitoringEngine } from "../../main/engines/registry";
import { engines } from "../../tools/setup/all-engines";
import { wireProtocolErrorKinds } from "../../main/remote/probe/wire-error";
import { sshErrorKinds } from "../../main/remote/ssh/ssh-error";
import en from "../../renderer/i18n/en.json";
import zhCN from "../../renderer/i18n/zh-CN.json";

const root = resolve(import.meta.dirname, "../..");

function texts(directory: string): string {
  return readdirSync(join(root, directory))
    .map((name) => {
      const path = join(directory, name);
      if (statSync(join(root, path)).isDirectory()) return texts(path);
      return /\.tsx?$/.test(name) ? readFileSync(join(root, path), "utf8") : "";
    })
    .join("\n");
}

const source = texts("main") + texts("renderer");
/** The prefixes of message codes: the folders that create messages, and every engine. */
const owners = [
  ...[
    "ssh",
    "files",
    "import",
    "wire",
    "probe",
    "assess",
    "readiness",
    "recovery",
    "store",
    "logs",
    "request",
    "discover",
    "report",
    "cli",
    "ui",
  ],
  ...[hostMonitoringEngine, ...engines].map(({ id }) => id),
];
/** Codes that appear as complete literals in the source. */
const written = new Set(
  [...source.matchAll(new RegExp(`["\`]((?:${owners.join("|")})/[A-Za-z0-9.-]+)["\`]`, "g"))].map(
    (found) => found[1] ?? "",
  ),
);
const english: Readonly<Record<string, string>> = { ...catalogues.en, ...en };
const chinese: Readonly<Record<string, string>> = { ...catalogues["zh-CN"], ...zhCN };
const placeholders = (template: string): readonly string[] =>
  [...template.matchAll(/\{\{\s*(\w+)/g)].map((found) => found[1] ?? "").sort();

describe("the message catalogue", () => {
  it("has every code in both languages, with the same parameters", () => {
    expect(Object.keys(chinese).sort()).toEqual(Object.keys(english).sort());
    for (const [code, template] of Object.entries(english)) {
      const translated = chinese[code] ?? "";
      expect([code, [...new Set(placeholders(translated))]]).toEqual([code, [...new Set(placeholders(template))]]);
    }
  });

  it("has messages that read correctly for any count", () => {
    const left = (language: Language, words: Catalogue): readonly string[] =>
      Object.entries(words).flatMap(([code, template]) => {
        const reported = [0, 1, 2, 12_345].map((number) => {
          const facts = Object.fromEntries(placeholders(template).map((name) => [name, number]));
          return formatMessage(words, language, { code, facts });
        });
        return reported.filter((text) => /[{}]/.test(text)).map((text) => `${code}: ${text}`);
      });
    expect([left("en", english), left("zh-CN", chinese)]).toEqual([[], []]);
  });

  it("has a message for every code that the source uses", () => {
    const files = new Set(["linux/title"]);
    const missing = [...written].filter(
      (code) => english[code] === undefined && !files.has(code) && !/\.(en|zh-CN)$/.test(code),
    );
    expect(missing).toEqual([]);
  });

  it("translates every message parameter used by the SSH and import code", () => {
    const own = texts("main/remote/ssh") + texts("main/fleet/import") + texts("main/base/files");
    const facts = own.matchAll(/\b(?:problem|what|why|stage): ("[^"]*"|`[^`]*`)/g);
    const errors = own.matchAll(/new (?:Error|RangeError|ChannelRefusedError|MasterExitedError)\(("[^"]*")\)/g);
    const reported = [...facts, ...errors].map((found) => (found[1] ?? "").slice(1, -1));
    // Skips text that starts with external output. Also skips the error for an invalid shell argument, which is a
    // programming error that users never see, and the relay's protocol errors, which are shown as `ssh/relay.garbled`.
    const others = /^(?:\$\{|an argument holds|a frame |the window is exceeded)/;
    expect(reported.filter((text) => english[text] === undefined && !others.test(text))).toEqual([]);
  });

  it("has messages for every kind of error, finding and recovery", () => {
    const codes = [
      ...sshErrorKinds.map((kind) => `ssh/${kind}`),
      ...wireProtocolErrorKinds.map((kind) => `wire/${kind}`),
      ...[hostMonitoringEngine, ...engines].flatMap((engine) => [
        ...engine.findings.flatMap((code) => [code, `${code}.meaning`]),
        ...engine.logCodes,
      ]),
      ...engines.flatMap((engine) => engine.recoveries),
    ];
    expect(codes.filter((code) => english[code] === undefined)).toEqual([]);
  });

  it("has Chinese text in every Chinese message", () => {
    const names = new Set([
      "postgresql/title",
      "postgresql/column.walStatus",
      "cassandra/title",
      "etcd/title",
      "flink/title",
      "spark/title",
      "hbase/title",
      "hdfs/title",
      "hive/title",
      "yarn/title",
      "zookeeper/title",
      "kafka/title",
      "redis-sentinel/title",
      "patroni/title",
      "ui/server.cpu",
      "problem/server.ended",
    ]);
    const latin = Object.entries(chinese).filter(
      ([code, text]) => !/[\u4e00-\u9fff，：；]/.test(text) && !names.has(code),
    );
    expect(latin).toEqual([]);
  });
});
