// Asset sheets keep passwords and private keys beside the hosts, and sometimes in the same cell.
import type { HostImportColumnType } from "../../../contract/model/hosts";
import { holdsIp } from "../address";

const secretHeadingPattern =
  /pass|pwd|\bpw\b|psw|secret|token|credential|kennwort|enable|community|密[码碼]|口令|凭[据证]|憑證/i;
/** As in a connection string or a remark. */
const labelledSecretPattern = /(?:pass(?:word|wd)?|pwd|密[码碼]|口令) ?[=:：]/i;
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
  if (end >= start && end < at) return `${address.slice(0, end + 1)}…${address.slice(at)}`;
  // Replace everything after the second colon with "…", because text such as `host:port:user:password` contains a
  // secret. Text that looks like a mistyped IPv6 address is shown in full.
  return /^[\da-f:.[\]/]*$/i.test(address) ? address : address.replace(/^([^:]*:[^:]*):.*/s, "$1:…");
}

/** Returns what the preview may show of a cell. Nothing tells whether an unused column without a heading holds passwords. */
export function maskExample(cell: string, heading: string, meaning: HostImportColumnType, index: number): string {
  if (cell === "" || secretHeadingPattern.test(heading) || labelledSecretPattern.test(cell)) return "";
  if (meaning === "key" || keyHeadingPattern.test(heading)) return isKeyPath(cell) ? cell : "";
  if (meaning === "user" || /user|login|用户|[账帐][号户]/i.test(heading)) return removePasswordFromUser(cell);
  const isUnknown = meaning === "ignore" && heading === "" && index > 0;
  return isUnknown && !holdsIp(cell) && !/^\d{1,5}$/.test(cell) ? "•••" : maskPasswordInAddress(cell);
}
