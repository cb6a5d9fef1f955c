import { randomUUID } from "node:crypto";
import { BrowserWindow, session, type Session } from "electron";
import { appScheme, locked } from "./window";

/** The HTML of the pages being printed, keyed by URL. The print session serves only these pages. */
const pages = new Map<string, string>();
let own: Session | null = null;

/** Renders HTML to PDF in a hidden window with JavaScript disabled. */
export async function printPdf(html: string): Promise<Uint8Array> {
  own ??= sessionOfPages();
  const address = `${appScheme}://print/${randomUUID()}`;
  pages.set(address, html);
  // Offscreen rendering works without a display, for example under cron.
  const window = new BrowserWindow({
    show: false,
    webPreferences: { ...locked, session: own, javascript: false, offscreen: true },
  });
  try {
    await window.loadURL(address);
    return await window.webContents.printToPDF({
      pageSize: "A4",
      printBackground: true,
      generateDocumentOutline: true,
      displayHeaderFooter: true,
      headerTemplate: "<span></span>",
      footerTemplate: pageNumbers,
    });
  } finally {
    pages.delete(address);
    window.destroy();
  }
}

const pageNumbers =
  '<p style="width:100%;margin:0;font-size:8px;text-align:center"><span class="pageNumber"></span> / <span class="totalPages"></span></p>';

function sessionOfPages(): Session {
  const made = session.fromPartition("print");
  made.protocol.handle(appScheme, ({ url }) => {
    const page = pages.get(url);
    if (page === undefined) return new Response(null, { status: 404 });
    return new Response(page, { headers: { "content-type": "text/html; charset=utf-8" } });
  });
  made.setPermissionRequestHandler((_contents, _permission, answer) => answer(false));
  return made;
}
