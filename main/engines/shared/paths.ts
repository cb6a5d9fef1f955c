/** Resolves a path on a host against a directory, and removes `.` and `..`. Hosts use slashes whatever this computer uses. */
export function resolveHostPath(directory: string, path: string): string {
  const parts: string[] = [];
  for (const part of (path.startsWith("/") ? path : `${directory}/${path}`).split("/"))
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  return `/${parts.join("/")}`;
}

export function getFileName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
