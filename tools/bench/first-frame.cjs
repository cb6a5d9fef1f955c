// Loaded with `electron -r` into both apps that start.ts compares. It prints when the window showed a text, and quits.
const { once } = require("node:events");
const { app } = require("electron");

/** Runs in the page. The second frame begins when the first has been drawn. */
function waitForText(text) {
  return new Promise((resolve) => {
    const check = () => {
      if (!document.body.textContent.includes(text)) return;
      observer.disconnect();
      requestAnimationFrame(() => requestAnimationFrame(resolve));
    };
    const observer = new MutationObserver(check);
    observer.observe(document.body, { childList: true, characterData: true, subtree: true });
    check();
  });
}

async function reportFirstFrame(browserWindow) {
  const shown = once(browserWindow, "show");
  await once(browserWindow.webContents, "dom-ready");
  const script = `(${waitForText.toString()})(${JSON.stringify(process.env.EVENKEEL_BENCH_TEXT)})`;
  await Promise.all([shown, browserWindow.webContents.mainFrame.executeJavaScript(script)]);
  const atMs = Date.now();
  const processes = app
    .getAppMetrics()
    .map(({ name, type, cpu }) => ({ name: name ?? type, cpuMs: Math.round(1_000 * cpu.cumulativeCPUUsage) }));
  console.log(JSON.stringify({ atMs, processes }));
  app.quit();
}

app.once("browser-window-created", (_event, browserWindow) => void reportFirstFrame(browserWindow));
