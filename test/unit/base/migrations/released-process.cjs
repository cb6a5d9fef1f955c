// Preloaded into a released build while its fixture is recorded.
const os = require("node:os");

// The journal is hash-chained, so names cannot be replaced afterwards.
const account = os.userInfo();
os.userInfo = () => ({ ...account, username: "ops" });
os.hostname = () => "desk";

// Gives core-process.cjs the message port that Electron would, on top of Node's IPC channel.
if (process.send !== undefined)
  process.parentPort = {
    postMessage: (message) => process.send(message),
    on: (name, listener) => process.on(name, (data) => listener({ data })),
  };
