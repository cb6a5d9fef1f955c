import type { FilePosition } from "../parse-result";

/** An empty string is a value that the client does not set. */
export interface Endpoint {
  readonly host: string;
  readonly port: string;
  readonly user: string;
}

/** A connection as an SSH client saved it. It has no field for a password, so no reader can pass one on. */
export interface SavedConnection extends Endpoint {
  readonly at: FilePosition;
  /** What other connections call this one in `viaId`. */
  readonly id?: string;
  readonly name: string;
  readonly folder: readonly string[];
  /** In the client's own words. Empty means SSH. */
  readonly protocol: string;
  readonly keyPath?: string;
  /** Jump hosts, the nearest first. */
  readonly hops?: readonly Endpoint[];
  /** The connection that serves as the jump host. */
  readonly viaId?: string;
  /** Set for a route that jump hosts cannot express, such as a SOCKS proxy. */
  readonly hasProxy?: boolean;
}

export interface ClientFile {
  readonly at: FilePosition;
  readonly name: string;
  /** The folders between the imported directory or archive and the file. */
  readonly folder: readonly string[];
  readonly text: string;
  /** The encoding of the bytes that the text holds as `%XX`. */
  readonly encoding: string;
}

export interface ClientReader {
  /** Matches the text of this client's files. */
  readonly signature: RegExp;
  /** Matches once per connection, for a client that keeps many in one file. */
  readonly entry?: RegExp;
  /** `others` are the unmatched files of the same directory or archive. Throws SyntaxError for a damaged file. */
  read(files: readonly ClientFile[], others: readonly ClientFile[]): readonly SavedConnection[];
}

/** Folders that are nested deeper than this are taken for a loop. */
export const maxFolderDepth = 32;

export function splitSessionPath(path: string): Pick<SavedConnection, "name" | "folder"> {
  const folder = path.split("/");
  return { name: folder.pop() ?? "", folder };
}
