// The clients that export their connections as XML.
import type { FilePosition } from "../parse-result";
import { parseXml, toFields, toList, toText, type Fields } from "../untyped";
import { splitSessionPath, type ClientFile, type ClientReader, type SavedConnection } from "./connection";
import { openSection, parseSections } from "./sections";

/** Reads the XML export, and the INI files of the Sessions folder, which have the same options. */
export const secureCrt: ClientReader = {
  entry: /name="Hostname">[^<]/g,
  signature: /<VanDyke\b|^S:"Hostname"=/m,
  read: (files) =>
    files.flatMap((file) => (file.text.includes("<VanDyke") ? readSecureCrtExport(file) : readSecureCrtIni(file))),
};

function readSecureCrtExport({ at, text }: ClientFile): readonly SavedConnection[] {
  const walk = (parent: Fields, prefix: string): readonly SavedConnection[] =>
    toList(parent.key).flatMap((key) => {
      const options = [...toList(key.string), ...toList(key.dword)];
      const get = (option: string): string => toText(options.find(({ name }) => name === option)?.["#text"]);
      const path = prefix + toText(key.name);
      return [...toSecureCrtConnection(at, path, get), ...walk(key, `${path}/`)];
    });
  return toList(toFields(parseXml(text).VanDyke).key).flatMap((key) => (key.name === "Sessions" ? walk(key, "") : []));
}

function readSecureCrtIni(file: ClientFile): readonly SavedConnection[] {
  const get = openSection(parseSections(file)[0]);
  const path = [...file.folder, file.name].join("/").replace(/^Sessions\/|\.ini$/g, "");
  return toSecureCrtConnection(file.at, path, (option) => {
    const hex = get(`D:"${option}"`);
    return hex === "" ? get(`S:"${option}"`) : String(Number(`0x${hex}`));
  });
}

function toSecureCrtConnection(
  at: FilePosition,
  path: string,
  get: (option: string) => string,
): readonly SavedConnection[] {
  if (path === "Default" || get("Hostname") === "") return [];
  const firewall = get("Firewall Name");
  const viaId = /^Session:[\\/]?(.+)/.exec(firewall)?.[1]?.replaceAll("\\", "/");
  return [
    {
      ...{ at, id: path, ...splitSessionPath(path), protocol: get("Protocol Name") },
      ...{ host: get("Hostname"), port: get("[SSH2] Port"), user: get("Username") },
      keyPath: get("Use Global Public Key") === "1" ? "" : get("Identity Filename V2").replace(/::\w+$/, ""),
      ...(viaId === undefined ? { hasProxy: firewall !== "" && firewall !== "None" } : { viaId }),
    },
  ];
}

export const mRemoteNg: ClientReader = {
  entry: /\sHostname="[^"]/g,
  signature: /<(?:mrng:)?Connections\s/,
  read: (files) =>
    files.flatMap(({ at, text }) => {
      const walk = (
        parent: Fields,
        folder: readonly string[],
        inherit: (key: string) => string,
      ): readonly SavedConnection[] =>
        toList(parent.Node).flatMap((node) => {
          const get = (key: string): string =>
            /^true$/i.test(toText(node[`Inherit${key}`])) && folder.length > 0 ? inherit(key) : toText(node[key]);
          const name = get("Name");
          if (node.Type === "Container") return walk(node, [...folder, name], get);
          return {
            ...{ at, id: name, name, folder, protocol: get("Protocol") },
            ...{
              host: get("Hostname"),
              port: get("Port"),
              user: get("Username"),
              viaId: get("SSHTunnelConnectionName"),
            },
          };
        });
      return walk(toFields(parseXml(text).Connections), [], () => "");
    }),
};

export const superPutty: ClientReader = {
  entry: /<SessionData\b/g,
  signature: /<ArrayOfSessionData\b/,
  read: (files) =>
    files.flatMap(({ at, text }) =>
      toList(toFields(parseXml(text).ArrayOfSessionData).SessionData).map((session) => ({
        ...{
          at,
          ...splitSessionPath(toText(session.SessionId ?? session.SessionName)),
          protocol: toText(session.Proto),
        },
        ...{ host: toText(session.Host), port: toText(session.Port), user: toText(session.Username) },
        hasProxy: /(?:^|\s)-proxycmd\s/.test(toText(session.ExtraArgs)),
      })),
    ),
};
