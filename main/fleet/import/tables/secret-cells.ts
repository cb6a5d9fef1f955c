// Asset sheets keep passwords and private keys beside the hosts, and sometimes in the same cell.
import { mentionsSecret, passwordWords, secretStems } from "../../../../contract/logic/secret-words";
import type { HostImportColumnType } from "../../../../contract/model/hosts";
import { holdsIp } from "../address";

/** The headings of secrets that only asset sheets have, such as those of network devices. */
const secretHeadingPattern = /\bpw\b|enable|community/i;
/** As in a connection string or a remark. */
const labelledSecretPattern = new RegExp(`(?:${[...passwordWords, ...secretStems].join("|")}) ?[=:：]`, "i");
const protocolPattern =
  /^(?:ssh[12]?|s?ftps?|scp|mosh|tcp|rdp|vnc|telnet|rlogin|raw|serial|https?|winrm|ica|intapp|powershell|spice|x2go)(?:\/\d+)?$/i;
const hiddenCell = "•••";
const keyHeadingPattern = /key|[密私][钥鑰]/i;

/**
 * Returns the user of a cell such as `root/PASSWORD` or `root:PASSWORD`. Some bastion hosts take their target in the user
 * name, as in `ops/192.0.2.7/root`, which stays whole.
 */
export function removePasswordFromUser(cell: string): string {
  const [user = "", second = ""] = cell.split(/[/:／：]/);
  return holdsIp(second) ? cell : user.trim();
}

/** A key column may instead hold the key itself, its passphrase or the name of a cloud's key pair. */
export function isKeyPath(cell: string): boolean {
  const isKey = /\n|PRIVATE KEY|PuTTY-User-Key|[\w+/]{64}=|\bAAAA[\w+/]{20}|^[A-Za-z\d+/=]{200}/.test(cell);
  return !isKey && /[\\/]|^id_|\.(?:pem|key|ppk)$|_(?:rsa|ecdsa|ed25519)$/.test(cell);
}

export function maskPasswordInAddress(address: string): string {
  const at = address.lastIndexOf("@");
  const start = address.startsWith("ssh://") ? "ssh://".length : 0;
  const end = start + address.slice(start).search(/[:/]/);
  if (end >= start && end < at) {
    // In `192.0.2.7:P@ssword`, what follows the @ is the rest of the password and not a host.
    const endsInHost = !holdsIp(address.slice(start, end)) && /^@[\w.:[\]-]*$/.test(address.slice(at));
    return `${address.slice(0, end + 1)}…${endsInHost ? address.slice(at) : ""}`;
  }
  // Text that looks like a mistyped IP address is shown in full.
  if (/^[\da-f:.[\]/]*$/i.test(address) && /[.:].*[.:]/.test(address)) return address;
  // A secret may follow the host, as in `host:port:user:password`, `host:password` and `192.0.2.7 root password`.
  const shown = address
    .replace(/^([^:]*:\d*):.*/s, "$1:…")
    .replace(/^([^:[]*):(?!\d*(?::…)?$).*/s, "$1:…")
    .replace(/^(\d+(?:\.\d+){3})[\s/,;]+.*[a-z].*/is, "$1 …");
  return /[!$%^&*?~+=]/.test(shown) ? hiddenCell : shown;
}

/** In a row whose cells have slipped, the password stands where a port or a protocol should. */
export function maskPort(cell: string): string {
  return /^\d{1,5}(?:[.,]0+)?$/.test(cell) ? cell : hiddenCell;
}

export function maskProtocol(cell: string): string {
  return protocolPattern.test(cell) ? cell : hiddenCell;
}

/** Mixed case with digits, or a symbol, is rare in a host's name and required by most password policies. */
export function resemblesPassword(cell: string): boolean {
  return /[@!$%^&*?~+=#]/.test(cell) || /^(?=.*[a-z])(?=.*[A-Z])(?=.*\d)[A-Za-z\d]{8,}$/.test(cell);
}

/**
 * Returns what the preview may show of a cell. No heading proves that an unused column holds no passwords, so of such a
 * column only an IP address or one of the usual SSH ports is shown.
 */
export function maskExample(cell: string, heading: string, meaning: HostImportColumnType): string {
  if (cell === "" || mentionsSecret(heading) || secretHeadingPattern.test(heading) || labelledSecretPattern.test(cell))
    return "";
  if (meaning === "key" || (meaning === "ignore" && keyHeadingPattern.test(heading)))
    return isKeyPath(cell) && /^[~/]|^[a-z]:|\.\w+$|^id_/i.test(cell) ? cell : "";
  if (meaning === "user") return removePasswordFromUser(cell);
  if (meaning === "port") return maskPort(cell);
  if (meaning === "protocol") return maskProtocol(cell);
  if (meaning !== "ignore") return maskPasswordInAddress(cell);
  return (holdsIp(cell) && !cell.includes("@")) || /^(?:\d{0,3}22)$/.test(cell) ? cell : hiddenCell;
}
