import { randomUUID } from "node:crypto";
import { BrowserWindow, session, type Session } from "electron";
import interFont from "@fontsource-variable/inter/files/inter-latin-wght-normal.woff2?inline";
import { appScheme, secureWebPreferences } from "./window";

/** The HTML of the pages being printed, keyed by URL. The print session serves only these pages. */
const pages = new Map<string, string>();
let printSession: Session | null = null;

/** Renders HTML to PDF in a hidden window with JavaScript disabled. */
export async function printPdf(html: string): Promise<Uint8Array> {
  printSession ??= createPrintSession();
  const address = `${appScheme}://print/${randomUUID()}`;
  pages.set(address, html.replace("<style>", `<style>${fontFace}`));
  // Offscreen rendering works without a display, for example under cron.
  const window = new BrowserWindow({
    show: false,
    webPreferences: { ...secureWebPreferences, session: printSession, javascript: false, offscreen: true },
  });
  try {
    await window.loadURL(address);
    return await window.webContents.printToPDF({
      pageSize: "A4",
      printBackground: true,
      generateDocumentOutline: true,
      displayHeaderFooter: true,
      headerTemplate: "<span></span>",
      footerTemplate: pageNumberFooter,
    });
  } finally {
    pages.delete(address);
    window.destroy();
  }
}

/** With the window's own font, a page breaks at the same place on every computer. */
const fontFace = `@font-face{font-family:Inter;font-weight:100 900;src:url(${interFont})}`;

const pageNumberFooter =
  '<p style="width:100%;margin:0;padding-right:18.5mm;font:9px sans-serif;color:#59636e;text-align:right"><span class="pageNumber"></span> / <span class="totalPages"></span></p>';

function createPrintSession(): Session {
  const created = session.fromPartition("print");
  created.protocol.handle(appScheme, ({ url }) => {
    const page = pages.get(url);
    if (page === undefined) return new Response(null, { status: 404 });
    return new Response(page, { headers: { "content-type": "text/html; charset=utf-8" } });
  });
  created.setPermissionRequestHandler((_contents, _permission, respond) => respond(false));
  return created;
}
