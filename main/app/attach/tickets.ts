// Node cannot ask a Unix socket who its peer is. A client therefore creates a directory that is named after the hash of
// a secret, and sends the secret; the kernel has recorded the directory's owner. Unlike a file, another account's private
// directory can be neither linked nor moved here.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { lstatSync, rmdirSync } from "node:fs";
import { posix } from "node:path";
import { promisify } from "node:util";
import { type Message, createMessage } from "../../../contract/i18n/message";
import type { ClientIdentity } from "../../base/ipc/control-protocol";
import { getRoleGroup } from "../../../contract/ipc/roles";
import { findRoleOfGroups } from "./roles";

export const defaultAttachDirectory = "/run/evenkeel";
export const attachSocketName = "attach.sock";
export const ticketDirectoryName = "tickets";

export function getTicketPath(directory: string, secret: string): string {
  return posix.join(directory, ticketDirectoryName, createHash("sha256").update(secret).digest("hex"));
}

/** Returns the UID that made the ticket, or null if there is no valid one. A ticket works once. */
export function redeemTicket(directory: string, secret: string): number | null {
  const path = getTicketPath(directory, secret);
  const ticket = lstatSync(path, { throwIfNoEntry: false });
  if (ticket?.isDirectory() !== true || (ticket.mode & 0o077) !== 0 || ticket.dev !== lstatSync(directory).dev)
    return null;
  rmdirSync(path);
  return ticket.uid;
}

/** Asks `id`, so that accounts and groups from LDAP count too. Root and the service account can edit the data anyway. */
export async function identifyAccount(uid: number): Promise<ClientIdentity | Message> {
  const ask = async (flags: string): Promise<string> =>
    (await promisify(execFile)("id", [flags, String(uid)], { timeout: 10_000 })).stdout;
  // Directory services allow spaces in a group's name.
  const [name, groups] = await Promise.all([ask("-un"), ask("-Gnz")]);
  const person = name.trim();
  const role = uid === 0 || uid === process.getuid?.() ? "admin" : findRoleOfGroups(groups.split("\0"));
  return role === null
    ? createMessage("attach/not-allowed", { person, group: getRoleGroup("view") })
    : { person, role };
}
