"use strict";
// The window that pictures of the gallery are taken in.
const { app, BrowserWindow, protocol } = require("electron");
app.on("window-all-closed", () => app.quit());
void app.whenReady().then(() => {
  // By Node: Chromium gives up what it is loading whenever a network interface comes or goes, as when a lab starts beside it.
  protocol.handle("http", async (asked) =>
    fetch(asked.url, asked.method === "POST" ? { method: "POST", body: await asked.text() } : {}),
  );
  return new BrowserWindow({ width: 1280, height: 800, useContentSize: true }).loadURL("about:blank");
});
