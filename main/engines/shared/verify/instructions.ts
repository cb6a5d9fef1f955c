// Builds the commands and lines that an operator copies to correct a setting or to find differing data.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Guide, Instruction } from "../../../../contract/model/verification";
import type { Command } from "../../../remote/ssh/access";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { SettingChange, SettingFix } from "./api";

export function runInShell(node: string, text: string): Instruction {
  return { nodes: [node], place: createMessage("verify/place.shell", { nodes: node }), text };
}

export function runInClient(node: string, client: string, port: number, lines: readonly string[]): Instruction {
  const place = createMessage("verify/place.client", { nodes: node, client, port: String(port) });
  return { nodes: [node], place, text: lines.join("\n") };
}

export function setInFile(node: string, file: string, text: string): Instruction {
  return { nodes: [node], place: createMessage("verify/place.set", { nodes: node, file }), text };
}

export function formatCommandLine({ argv, runAs }: Command): string {
  return quoteShellArgs([...(runAs === undefined || runAs === "" ? [] : ["sudo", "-u", runAs]), ...argv]);
}

type LineFormat = (name: string, value: string) => string;

export const formatPropertyLine: LineFormat = (name, value) => `${name}=${value.replaceAll("\\", "\\\\")}`;

/** A JSON string is also a YAML string. */
export const formatYamlLine: LineFormat = (name, value) =>
  `${name}: ${/^-?[\w./][\w./, -]*$/.test(value) ? value : JSON.stringify(value)}`;

/** Corrects a setting that the server reads from `file` at its start. */
export function correctInFile(
  node: string,
  file: string | null,
  { setting, value, isInFile }: SettingChange,
  formatLine: LineFormat,
): SettingFix | Message {
  if (isInFile) return { steps: [], needsRestart: true };
  if (file === null || file === "") return createMessage("verify/drift.file-unknown");
  const step =
    value === null
      ? { nodes: [node], place: createMessage("verify/place.remove", { nodes: node, file }), text: setting }
      : setInFile(node, file, formatLine(setting, value));
  return { steps: [step], needsRestart: true };
}

/** Returns a file name that is safe in a shell without quotes. */
export function getListingName(member: string): string {
  return `${member.replace(/^-|[^\p{L}\p{N}_.-]/gu, "_")}.list`;
}

/** A listing can hold keys or values, so only its owner may read it. */
export function saveListing(member: string, command: string): string {
  return `(umask 077; ${command} >${getListingName(member)})`;
}

interface Listing {
  readonly member: string;
  readonly node: string;
  /** Prints the copy in an order that is the same on all servers. */
  readonly command: string;
}

/** Builds the guide in which each server's copy is listed into a file, and the two files are compared. */
export function compareListings(content: Message, odd: Listing, peer: Listing): Guide {
  const files = [peer, odd].map(({ member }) => getListingName(member));
  return {
    advice: [content, createMessage("verify/guide.writes")],
    steps: [
      ...[peer, odd].map(({ member, node, command }) => runInShell(node, saveListing(member, command))),
      {
        nodes: [odd.node],
        place: createMessage("verify/place.compare", { nodes: odd.node }),
        text: `diff -a ${files.join(" ")}`,
      },
    ],
  };
}
