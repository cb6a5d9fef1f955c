// The clients that keep their connections as JSON or YAML.
import { parse } from "yaml";
import { ImportLimitError } from "../budget";
import { hostLimit, maxHostRows } from "../tables/table-hosts";
import { toFields, toList, toText, type Fields } from "../untyped";
import { maxYamlBytes } from "../yaml-reader";
import { maxFolderDepth, type ClientReader, type Endpoint } from "./connection";

type Folders = ReadonlyMap<unknown, { readonly name: unknown; readonly parentId: unknown }>;

function listFolderNames(folders: Folders, id: unknown, depth = 0): readonly string[] {
  const folder = id === undefined || depth === maxFolderDepth ? undefined : folders.get(id);
  return folder === undefined ? [] : [...listFolderNames(folders, folder.parentId, depth + 1), toText(folder.name)];
}

function toEndpoint(host: unknown, port: unknown, user: unknown): Endpoint {
  return { host: toText(host), port: toText(port), user: toText(user) };
}

const finalShellProtocols = new Map([
  ["100", "SSH"],
  ["101", "RDP"],
]);

export const finalShell: ClientReader = {
  entry: /"conection_type"/g,
  // The misspelling is FinalShell's.
  signature: /"conection_type"\s*:/,
  read: (files, others) => {
    const folders: Folders = new Map(
      others
        .filter(({ name }) => name === "folder.json")
        .map(({ text }) => toFields(JSON.parse(text)))
        .map(({ id, name, parent_id }) => [id, { name, parentId: parent_id }]),
    );
    return files.flatMap(({ at, text, folder }) =>
      toList(JSON.parse(text))
        .filter((one) => !one.delete_time)
        .map((one) => ({
          ...{ at, name: toText(one.name), ...toEndpoint(one.host, one.port, one.user_name) },
          folder: folders.size > 0 ? listFolderNames(folders, one.parent_id) : folder,
          protocol: finalShellProtocols.get(toText(one.conection_type)) ?? toText(one.conection_type),
          hasProxy: !["", "0"].includes(toText(one.proxy_id)),
        })),
    );
  },
};

export const windTerm: ClientReader = {
  entry: /"session\.target"/g,
  signature: /"session\.(?:target|protocol)"\s*:/,
  read: (files) =>
    files.flatMap(({ at, text }) =>
      toList(JSON.parse(text)).map((one) => ({
        ...{ at, name: toText(one["session.label"]), folder: toText(one["session.group"]).split(">") },
        ...toEndpoint(one["session.target"], one["session.port"], ""),
        protocol: toText(one["session.protocol"]),
        keyPath: toText(one["ssh.identityFilePath"]),
        // WindTerm does not document how it stores a route, so any such setting counts as one.
        hasProxy: Object.entries(one).some(
          ([key, value]) =>
            /proxy|jump/i.test(key) && !/^"?(?:|0|false|null|none|no ?proxy|\[\])"?$/i.test(JSON.stringify(value)),
        ),
      })),
    ),
};

export const electerm: ClientReader = {
  signature: /"bookmarkGroups"\s*:/,
  read: (files) =>
    files.flatMap(({ at, text }) => {
      const { bookmarks, bookmarkGroups } = toFields(JSON.parse(text));
      if (Array.isArray(bookmarks) && bookmarks.length > maxHostRows) throw new ImportLimitError(hostLimit);
      const groups = toList(bookmarkGroups).filter(({ id }) => id !== "default");
      const parentIds = new Map(
        groups.flatMap(({ id, bookmarkIds, bookmarkGroupIds }) =>
          [bookmarkIds ?? [], bookmarkGroupIds ?? []].flat().map((child): [unknown, unknown] => [child, id]),
        ),
      );
      const folders: Folders = new Map(
        groups.map(({ id, title }) => [id, { name: title, parentId: parentIds.get(id) }]),
      );
      return toList(bookmarks).map((one) => {
        // Before `hasHopping` existed, the bookmark's own host came first and the last hop was the destination.
        const chain =
          one.hasHopping === true ? [...toList(one.connectionHoppings), one] : [one, ...toList(one.connectionHoppings)];
        const hops = chain.map(({ host, port, username }) => toEndpoint(host, port, username));
        return {
          ...{
            at,
            name: toText(one.title),
            folder: listFolderNames(folders, parentIds.get(one.id)),
            protocol: toText(one.type),
          },
          ...(hops.at(-1) ?? toEndpoint("", "", "")),
          hops: hops.slice(0, -1),
          hasProxy: [one.proxy, toFields(one.proxy).proxyIp, one.proxyCommand].some((value) => toText(value) !== ""),
        };
      });
    }),
};

export const tabby: ClientReader = {
  entry: /\btype: ssh\b/g,
  signature: /^profiles:[ \r]*\n(?: *#.*\r?\n)* *- |^(?:enableWelcomeTab|configSync):/m,
  read: (files) =>
    files.flatMap(({ at, text }) => {
      const config = parseYaml(text);
      const groups = new Map(toList(config.groups).map((group) => [group.id, group]));
      const folders: Folders = new Map(
        [...groups].map(([id, { name, parentGroupId }]) => [id, { name, parentId: parentGroupId }]),
      );
      const readDefaults = (defaults: unknown): Fields => toFields(toFields(toFields(defaults).ssh).options);
      return toList(config.profiles).map(({ id, name, type, group, options: own }) => {
        // Tabby leaves out every option that has its default value.
        const options: Fields = {
          user: "root",
          ...readDefaults(config.profileDefaults),
          ...readDefaults(groups.get(group)?.defaults),
          ...toFields(own),
        };
        return {
          ...{ at, id: toText(id), name: toText(name), protocol: toText(type), viaId: toText(options.jumpHost) },
          ...toEndpoint(options.host, options.port, options.user),
          folder: groups.has(group) ? listFolderNames(folders, group) : [toText(group)],
          keyPath: toText(toFields(options.privateKeys)[0]).replace(/^file:\/\//, ""),
          hasProxy: [options.proxyCommand, options.socksProxyHost, options.httpProxyHost].some(
            (value) => toText(value) !== "",
          ),
        };
      });
    }),
};

function parseYaml(text: string): Fields {
  if (text.length > maxYamlBytes) throw new ImportLimitError({ of: "yaml", most: maxYamlBytes });
  try {
    return toFields(parse(text, { uniqueKeys: false, logLevel: "error" }));
  } catch (error) {
    throw new SyntaxError("invalid YAML", { cause: error });
  }
}
