import { isIP } from "node:net";

export interface SshAddress {
  readonly host: string;
  readonly user: string | null;
  readonly port: string | null;
}

/**
 * Normalizes characters that input methods and web pages leave in a table cell: full-width forms, the Chinese full stop
 * and invisible characters.
 */
export function normalizeCell(text: string): string {
  return text
    .normalize("NFKC")
    .replaceAll("。", ".")
    .replace(/\p{Cf}/gu, "")
    .trim();
}

const placeholderPattern = /^(?:n\.?a\.?|none|null|nil|tbd|todo|unknown|dhcp|无|暂无|待定|未知|未分配)$/i;
const dnsLabelPattern = /^[\p{L}\p{N}_][\p{L}\p{N}_-]{0,62}$/u;

export function isHostAddress(text: string): boolean {
  if (isIP(text) !== 0) return true;
  const labels = text.replace(/\.$/, "").split(".");
  // True if the text ends in a numeric label or looks like an IPv4 address. A real host name never does, so such text
  // is a mistyped IPv4 address, an address range or a spreadsheet total.
  const isNumeric = /^[\d-]+$/.test(labels.at(-1) ?? "") || /^(?:\d+\.){3}[^.]*$/.test(text);
  return text.length <= 253 && !isNumeric && labels.every((one) => dnsLabelPattern.test(one));
}

/** Returns true for an empty cell, and for what tools and people write in place of one. */
export function isBlankCell(cell: string): boolean {
  return /^(?:[-–—/]*|<none>|n\/a|null|none|\\N|无|暂无)$/i.test(cell.trim());
}

export function holdsIp(cell: string): boolean {
  return isIP(parseSshAddress(cell)?.host ?? "") !== 0;
}

/**
 * Removes a prefix length or a remark from an IP address, as in `192.0.2.7/24` and `192.0.2.7 (private)`. The address of a
 * network, or its broadcast address, keeps its prefix length and so stays invalid.
 */
function removeIpSuffix(text: string): string {
  const [, ip = "", length] = /^([\da-f:.]+)(?:\/(\d{1,3})| ?\(\p{L}[\p{L}\d-]*\))$/iu.exec(text) ?? [];
  if (isIP(ip) === 0) return text;
  const hostBits = (isIP(ip) === 4 ? 32 : 128) - Number(length);
  if (length === undefined || hostBits === 0 || hostBits === 1) return ip;
  if (hostBits < 0) return text;
  if (isIP(ip) === 6) return /:0*$/.test(ip) ? text : ip;
  const hostPart = ip.split(".").reduce((value, byte) => value * 256 + Number(byte), 0) % 2 ** hostBits;
  return hostPart === 0 || hostPart === 2 ** hostBits - 1 ? text : ip;
}

/** Returns true if a line looks like a heading and not a host name: several words, or Chinese text. */
export function isHeadingLine(text: string): boolean {
  return /^[\p{L}\p{N} ]+[:：]?$/u.test(text) && /\p{sc=Han}| /u.test(text);
}

/** Returns true for Chinese text that is not a domain name. */
export function isChinesePhrase(text: string): boolean {
  return /\p{sc=Han}/u.test(text) && !text.includes(".");
}

/** Parses `[ssh://][user@]host[:port]`, where the host may be an IPv6 address in brackets. Returns null for anything else. */
export function parseSshAddress(cell: string): SshAddress | null {
  if (cell.length > 400) return null;
  const text = removeIpSuffix(normalizeCell(cell).replace(/^ssh:\/\//, ""));
  const at = text.lastIndexOf("@");
  const user = at < 0 ? null : text.slice(0, at);
  const rest = text.slice(at + 1);
  // Reject `user:password@host` and `user/password@host`, so that a password is never imported as part of a user name.
  if (user !== null && (!/^[^\s:,;]+$/.test(user) || /^[^/]*\/(?!\d+\.\d+\.)/.test(user))) return null;
  if (isIP(rest) === 6) return { host: rest, user, port: null };
  const [, bracketed, plain, port = null] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(rest) ?? [];
  const host = bracketed ?? plain ?? "";
  const isValid = bracketed === undefined ? isHostAddress(host) && !placeholderPattern.test(host) : isIP(host) === 6;
  return isValid ? { host, user, port } : null;
}
