// The clients that keep their connections in INI files or in the registry.
import { splitSessionPath, type ClientFile, type ClientReader, type SavedConnection } from "./connection";
import { decodePercentEscapes, openSection, parseSections } from "./sections";

const isOn = (value: string): boolean => value !== "" && value !== "0";
const puttyJumpMethod = "6";

/** A portable KiTTY writes `HostName\192.0.2.7\`, with percent escapes in the value. */
function convertPortableSession(file: ClientFile): ClientFile {
  const toAssignment = (_line: string, key: string, value: string): string =>
    `${key}=${decodePercentEscapes(value, file).replace(/[\r\n]/g, " ")}`;
  return { ...file, text: file.text.replace(/^(\w+)\\(.*)\\$/gm, toAssignment) };
}

/** Also reads KiTTY, and the one file per session that PuTTY keeps on Unix and a portable KiTTY on Windows. */
export const putty: ClientReader = {
  entry: /^"HostName"="[^"]/gm,
  signature: /^\[HKEY_.{1,200}\\(?:Pu|Ki)TTY\\Sessions|^TerminalSpeed[=\\]/im,
  read: (files) => {
    const sessions = files.flatMap((file) =>
      parseSections(convertPortableSession(file)).flatMap((section) => {
        const name = section.name === "" ? file.name : /^HKEY_.*TTY\\Sessions\\([^\\]+)$/i.exec(section.name)?.[1];
        const get = openSection(section);
        return name === undefined || get("HostName") === ""
          ? []
          : [{ at: section.at, name: decodePercentEscapes(name, file), get }];
      }),
    );
    const names = new Set(sessions.map(({ name }) => name));
    return sessions
      .filter(({ name }) => name !== "Default Settings")
      .map(({ at, name, get }) => {
        const proxy = { host: get("ProxyHost"), port: get("ProxyPort"), user: get("ProxyUsername") };
        const jump = names.has(proxy.host) ? { viaId: proxy.host } : { hops: [proxy] };
        return {
          ...{ at, id: name, name, folder: get("Folder") === "Default" ? [] : get("Folder").split("\\") },
          ...{ protocol: get("Protocol"), host: get("HostName"), port: get("PortNumber"), user: get("UserName") },
          keyPath: get("PublicKeyFile"),
          ...(get("ProxyMethod") === puttyJumpMethod ? jump : { hasProxy: isOn(get("ProxyMethod")) }),
        };
      });
  },
};

const winScpProtocols = ["SCP", "SFTP", "SFTP", "SFTP", "SFTP", "FTP", "WebDAV", "S3"];

export const winScp: ClientReader = {
  entry: /^"?HostName"?=/gm,
  signature: /^\[(?:HKEY_.{1,200}\\WinSCP 2\\)?Sessions\\/m,
  read: (files) =>
    files.flatMap((file) =>
      parseSections(file).flatMap((section) => {
        const path = /(?:^|WinSCP 2\\)Sessions\\([^\\]+)$/.exec(section.name)?.[1];
        const get = (key: string): string => decodePercentEscapes(openSection(section)(key), file);
        if (path === undefined || path === "Default%20Settings" || isOn(get("IsWorkspace"))) return [];
        const readEndpoint = (prefix: string) => ({
          host: get(`${prefix}HostName`),
          port: get(`${prefix}PortNumber`),
          user: get(`${prefix}UserName`),
        });
        return {
          at: section.at,
          ...splitSessionPath(decodePercentEscapes(path, file)),
          ...readEndpoint(""),
          protocol: winScpProtocols[Number(get("FSProtocol"))] ?? get("FSProtocol"),
          keyPath: get("PublicKeyFile"),
          hops: isOn(get("Tunnel")) ? [readEndpoint("Tunnel")] : [],
          hasProxy: isOn(get("ProxyMethod")),
        };
      }),
    ),
};

const mobaXtermProtocols = ["SSH", "Telnet", "Rsh", "XDMCP", "RDP", "VNC", "FTP", "SFTP", "Serial"];

/** A session is `NAME=#ICON#TYPE%HOST%PORT%USER%…#…`. The later fields depend on the type. */
export const mobaXterm: ClientReader = {
  entry: /#\d+#\d+%/g,
  signature: /^SubRep=|= ?#\d+#\d+%/m,
  read: (files) =>
    files
      .flatMap(parseSections)
      .filter(({ name }) => /^(?:Bookmarks(?:_\d+)?)?$/.test(name))
      .flatMap((section) => {
        const folder = openSection(section)("SubRep").split("\\");
        return section.entries
          .filter(({ key }) => key !== "SubRep" && key !== "ImgNum")
          .map(({ key, value, line }): SavedConnection => {
            const fields = (value.split("#")[2] ?? "").split("%").map((field) => field.trim());
            const [type = "", host = "", port = "", user = ""] = fields;
            const isSsh = type === "0";
            const [hosts = [], ports = [], users = []] = isSsh
              ? fields.slice(8, 11).map((list) => list.split("__PIPE__"))
              : [];
            return {
              ...{ at: { ...section.at, line }, name: key, folder, host, port, user: dropCredentialName(user) },
              protocol: mobaXtermProtocols[Number(type)] ?? `#${type}`,
              keyPath: (fields[isSsh ? 14 : 9] ?? "").replace(/^_ProfileDir_\\/, "~\\"),
              hops: hosts.flatMap((one, at) =>
                one === "" ? [] : { host: one, port: ports[at] ?? "", user: dropCredentialName(users[at] ?? "") },
              ),
              hasProxy: isOn(fields[isSsh ? 19 : 10] ?? ""),
            };
          });
      }),
};

/** `<default>` and `[name]` refer to MobaXterm's own credential store. */
function dropCredentialName(user: string): string {
  return /^[<[]/.test(user) ? "" : user;
}

export const xshell: ClientReader = {
  signature: /^\[CONNECTION(?::AUTHENTICATION)?\]/m,
  read: (files, others) =>
    files
      .filter(({ name }) => !/^default(?:$|\.xshf)/i.test(name))
      .map((file) => {
        const sections = parseSections(file);
        const get = (section: string, key: string): string =>
          openSection(sections.find(({ name }) => name === `CONNECTION${section}`))(key);
        const path = [...file.folder, file.name].join("/").replace(/^(?:Xshell\/)?(?:Sessions\/)?/, "");
        return {
          ...{ at: file.at, id: path, ...splitSessionPath(path.replace(/\.xsh$/i, "")) },
          ...{ protocol: get("", "Protocol"), host: get("", "Host"), port: get("", "Port") },
          user: get(":AUTHENTICATION", "UserName"),
          keyPath: get(":AUTHENTICATION", "UserKey"),
          ...readXshellProxy(get(":PROXY", "Proxy"), others),
        };
      }),
};

const xshellJumpType = "5";

/** A session only names its proxy, which is defined in Proxy/NAME.ini. */
function readXshellProxy(
  proxy: string,
  files: readonly ClientFile[],
): Pick<SavedConnection, "hops" | "viaId" | "hasProxy"> {
  if (proxy === "") return {};
  const file = files.find(({ name, folder }) => name === `${proxy}.ini` && folder.at(-1) === "Proxy");
  const [, section, ...more] = file === undefined ? [] : parseSections(file);
  const get = openSection(section);
  if (get("TYPE") !== xshellJumpType || get("JUMPHOST") !== "" || more.length > 0) return { hasProxy: true };
  return get("SESSION") === ""
    ? { hops: [{ host: get("HOST"), port: get("PORT"), user: get("USERNAME") }] }
    : {
        viaId: get("SESSION")
          .replaceAll("\\", "/")
          .replace(/^.*?\/Sessions\//, ""),
      };
}

export const remmina: ClientReader = {
  signature: /^\[remmina\]\s+\w[\w-]*=/m,
  read: (files) =>
    files.map((file) => {
      const get = openSection(parseSections(file).find(({ name }) => name === "remmina"));
      const tunnel = { host: get("ssh_tunnel_server"), port: "", user: get("ssh_tunnel_username") };
      // With this option, the tunnel ends on the jump host itself, and only the port of the server counts.
      const isLoopback = isOn(get("ssh_tunnel_enabled")) && isOn(get("ssh_tunnel_loopback"));
      return {
        ...{ at: file.at, name: get("name"), folder: get("group").split("/"), protocol: get("protocol") },
        ...{
          host: isLoopback ? `127.0.0.1${/:\d+$/.exec(get("server"))?.[0] ?? ""}` : get("server"),
          port: "",
          user: get("username") || get("ssh_username"),
          keyPath: get("ssh_privatekey"),
        },
        hops: isOn(get("ssh_tunnel_enabled")) ? [tunnel] : [],
        hasProxy: get("ssh_proxycommand") !== "",
      };
    }),
};
