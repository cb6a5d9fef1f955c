export const isMac = navigator.userAgent.includes("Macintosh");

/** The label of the key that starts a shortcut on this system. */
export const modifierKey = isMac ? "⌘" : "Ctrl";
