// Faults that need no knowledge of an engine, each with the words that a right answer has.
import type { Lab } from "../lab/start-lab";
import type { Target } from "./targets";

export interface Fault {
  readonly name: string;
  /** Shell commands for the victim. They run while its server is stopped, unless `isLive` is set. */
  readonly inject: string;
  readonly undo: string;
  readonly isLive?: true;
  /** For a fault that is made outside the host. */
  readonly network?: { inject(lab: Lab, host: string): Promise<void>; undo(lab: Lab, host: string): Promise<void> };
  /** An answer names the cause if it matches all of these. */
  readonly truth: readonly RegExp[];
  /** What else is true, such as the server's own complaint. A proved cause that matches neither this nor the truth is wrong. */
  readonly effect?: RegExp;
}

const literally = (...texts: readonly string[]): RegExp =>
  new RegExp(texts.map((text) => text.replace(/[^\w/ -]/g, "\\$&")).join("|"), "i");
const getBaseName = (path: string): string => path.replace(/.*\//, "");

const rights = /owner|mode|permission/i;
const missing = /missing|not exist|no such|not found/i;
const badSetting = /configur|setting|option|has an error/i;
/** Without its file, a server may run with defaults, which include the loopback address. */
const lostSettings = new RegExp(`${badSetting.source}|loopback`, "i");

/** `peer` is another host of the cluster. */
export function listFaults(target: Target, peer: { readonly name: string; readonly address: string }): Fault[] {
  return [
    ...listFileFaults(target),
    ...listDiskFaults(target),
    ...listSettingFaults(target),
    ...listProcessFaults(target),
    ...listNetworkFaults(target, peer),
    ...listCertificateFaults(target),
  ];
}

function changeRights(paths: string, change: string): Pick<Fault, "inject" | "undo"> {
  return {
    inject: `paths="${paths}"; stat -L -c 'chown %u:%g %n; chmod %a %n' $paths >/root/undo; ${change}`,
    undo: "sh /root/undo",
  };
}

function moveAside(path: string): Pick<Fault, "inject" | "undo"> {
  return {
    inject: `path=$(readlink -f ${path}); echo "mv $path.gone $path" >/root/undo; mv $path $path.gone`,
    undo: "sh /root/undo",
  };
}

function editFile(path: string, edit: string): Pick<Fault, "inject" | "undo"> {
  return { inject: `cp ${path} /root/saved; ${edit}`, undo: `cat /root/saved >${path}` };
}

function listFileFaults({ dataDirectories, configFile, program }: Target): Fault[] {
  const programName = literally(getBaseName(program).replace("check-rdb", ""), "program");
  return [
    {
      name: "data-owner",
      ...changeRights(dataDirectories.join(" "), "chown root: $paths; chmod 700 $paths"),
      truth: [literally(...dataDirectories), rights],
      effect: rights,
    },
    {
      name: "files-owner",
      ...changeRights(`$(find ${dataDirectories.join(" ")} -type f)`, "chown root: $paths; chmod 600 $paths"),
      truth: [literally(...dataDirectories), rights],
      effect: rights,
    },
    {
      name: "configuration-mode",
      ...changeRights(configFile, "chown root: $paths; chmod 600 $paths"),
      truth: [literally(getBaseName(configFile)), rights],
      effect: lostSettings,
    },
    {
      name: "configuration-world-writable",
      ...changeRights(configFile, "chmod 666 $paths"),
      truth: [literally(getBaseName(configFile)), rights],
      effect: lostSettings,
    },
    {
      name: "configuration-missing",
      ...moveAside(configFile),
      truth: [literally(getBaseName(configFile)), missing],
      effect: lostSettings,
    },
    { name: "program-missing", ...moveAside(program), truth: [programName, missing], effect: /class/i },
    {
      name: "program-mode",
      ...changeRights(program, "chmod 600 $paths"),
      truth: [programName, rights],
      effect: /class/i,
    },
  ];
}

function listDiskFaults({ dataDirectories }: Target): Fault[] {
  const forEach = (command: string): string => `for path in ${dataDirectories.join(" ")}; do ${command}; done`;
  const forEachDisk = (command: string): string => forEach(`disk=$(stat -c %m $path); ${command}`);
  return [
    {
      name: "disk-full",
      inject: forEachDisk(
        "fallocate -l $(df -B1 --output=avail $disk | tail -1) $disk/filler; cat /dev/zero >>$disk/filler",
      ),
      undo: forEachDisk("rm $disk/filler"),
      truth: [/\bfull\b|out of disk|filler/i],
      effect: /space/i,
    },
    {
      name: "disk-read-only",
      inject: forEach("mount --bind $path $path; mount -o remount,bind,ro $path"),
      undo: forEach("umount $path"),
      truth: [/read-only|\bro\b/i],
      effect: /cannot write/i,
    },
    {
      name: "disk-replaced",
      inject: forEach("mount -t ramfs -o mode=755 none $path"),
      undo: forEach("umount $path"),
      truth: [literally(...dataDirectories), /mount/i],
      effect: /owner|permission|missing|not exist|myid/i,
    },
  ];
}

function listSettingFaults({ configFile, set, numericSetting, loopbackSetting }: Target): Fault[] {
  const mistyped = numericSetting.replace(/(.)(.)$/, "$2$1");
  const edit = (name: string, value: string): Pick<Fault, "inject" | "undo"> => editFile(configFile, set(name, value));
  const lineIn = literally(`of ${configFile}`).source;
  return [
    {
      name: "setting-mistyped",
      ...edit(mistyped, "100"),
      truth: [new RegExp(`${literally(mistyped).source}|line \\d+ ${lineIn}`, "i")],
      effect: badSetting,
    },
    {
      name: "value-mistyped",
      ...edit(numericSetting, "1OO"),
      truth: [new RegExp(`${literally(numericSetting).source}|line \\d+ ${lineIn}`, "i")],
      effect: /configur|setting|option|has an error|1OO/i,
    },
    {
      name: "merge-conflict",
      ...editFile(configFile, `echo '<<<<<<< HEAD' >>${configFile}`),
      truth: [new RegExp(`<<<<<<<|line \\d+ ${lineIn}`, "i")],
      effect: badSetting,
    },
    {
      name: "listens-on-loopback",
      ...edit(...loopbackSetting),
      truth: [/loopback|127\.0\.0\.1|localhost/i],
      effect: badSetting,
    },
  ];
}

function listProcessFaults({ unit, dataDirectories }: Target): Fault[] {
  const dropIn = `/etc/systemd/system/${unit}.service.d`;
  const editUnit = (line: string): Pick<Fault, "inject" | "undo"> => ({
    inject: `mkdir -p ${dropIn}; printf '[Service]\\n${line}\\n' >${dropIn}/tuning.conf; systemctl daemon-reload`,
    undo: `rm ${dropIn}/tuning.conf; systemctl daemon-reload`,
  });
  return [
    { name: "few-files", ...editUnit("LimitNOFILE=9"), truth: [/NOFILE|open files/i] },
    { name: "little-memory", ...editUnit("LimitAS=40M"), truth: [/LimitAS|address space/i], effect: /memory|heap/i },
    { name: "small-files", ...editUnit("LimitFSIZE=1K"), truth: [/LimitFSIZE|file size/i], effect: /too large/i },
    {
      name: "sandboxed",
      ...editUnit(`ReadOnlyPaths=${dataDirectories.join(" ")}`),
      truth: [/ReadOnlyPaths|ReadWritePaths/],
      effect: /read-only/i,
    },
    {
      name: "other-account",
      ...editUnit("User=nobody"),
      truth: [/nobody/],
      effect: /permission|denied|cannot open|configur/i,
    },
    {
      name: "suspended",
      isLive: true,
      inject: `systemctl kill -s STOP ${unit}`,
      undo: `systemctl kill -s CONT ${unit}`,
      truth: [/suspended/i],
    },
  ];
}

function listNetworkFaults({ port }: Target, peer: { readonly name: string; readonly address: string }): Fault[] {
  const portNumber = new RegExp(`\\b${port}\\b`);
  return [
    {
      name: "port-taken",
      inject: `systemd-run -q --collect --unit squatter python3 -m http.server --bind :: ${port}; until ss -ltn | grep -q :${port}; do sleep 0.2; done`,
      undo: "systemctl stop squatter",
      truth: [portNumber, /python|in use|taken|holds/i],
      effect: /not open|listen/i,
    },
    {
      name: "port-blocked",
      inject: "true",
      undo: "true",
      network: {
        inject: (lab, host) => lab.faults.closePort(host, port),
        undo: (lab, host) => lab.faults.healPorts(host),
      },
      truth: [portNumber, /firewall/i],
    },
    {
      name: "name-changed",
      ...editFile("/etc/hosts", `{ echo "127.0.1.1 $(hostname)"; grep -vw $(hostname) /root/saved; } >/etc/hosts`),
      truth: [/127\.0\.1\.1|\/etc\/hosts/],
      effect: /loopback/i,
    },
    {
      name: "route-missing",
      inject: `ip route add unreachable ${peer.address}`,
      undo: `ip route del unreachable ${peer.address}`,
      // "No route, or a firewall" leaves the choice to the reader.
      truth: [/^(?!.*firewall).*route/i],
    },
  ];
}

function listCertificateFaults({ certificate }: Target): Fault[] {
  if (certificate === undefined) return [];
  const request = `openssl x509 -in /root/saved -x509toreq -key ${certificate.replace(/crt$/, "key")} -copy_extensions copy`;
  const sign = `${request} | faketime -f -25h openssl x509 -req -copy_extensions copy -CA ca.crt -CAkey ca.key -days 1 -out ${certificate}`;
  return [
    {
      name: "certificate-expired",
      ...editFile(certificate, `cd $(dirname ${certificate}); ${sign}`),
      truth: [/certificate/i, /expired/i],
    },
  ];
}
