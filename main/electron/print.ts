import { randomUUID } from "node:crypto";
import { BrowserWindow, session, type Session } from "electron";
import { appScheme, locked } from "./window";

/** What is being drawn, by its address; nothing else can be fetched where it is drawn. */
const pages = new Map<string, string>();
let own: Session | null = null;

/** Draws a page in a window that nobody sees and that runs no script, and gives it as PDF. */
export async function printPdf(html: string): Promise<Uint8Array> {
  own ??= sessionOfPages();
  const address = `${appScheme}://print/${randomUUID()}`;
  pages.set(address, html);
  // Drawn off screen there need not be a display, as under cron.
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
