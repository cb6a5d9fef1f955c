// Runs first in every Node process under Wine.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

// Wine overwrites these variables with the paths of its one account, so the test's profile is set here.
const profile = process.env.EVENKEEL_WINE_PROFILE;
process.env.USERPROFILE = profile;
process.env.APPDATA = `${profile}\\AppData\\Roaming`;
process.env.ProgramData = `${profile}\\ProgramData`;

// Windows denies truncation through a handle that was opened for appending. Wine allows it, which would hide the fault.
const real = { open: fs.openSync, truncate: fs.ftruncateSync };
const appendsByHandle = new Map();
fs.openSync = (path, flags = "r", mode) => {
  const handle = real.open(path, flags, mode);
  appendsByHandle.set(handle, typeof flags === "number" ? Boolean(flags & fs.constants.O_APPEND) : flags.includes("a"));
  return handle;
};
fs.ftruncateSync = (handle, length) => {
  if (appendsByHandle.get(handle))
    throw Object.assign(new Error("EPERM: ftruncate while appending"), { code: "EPERM" });
  real.truncate(handle, length);
};
syncBuiltinESMExports();
