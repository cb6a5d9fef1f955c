export const isMac = navigator.userAgent.includes("Macintosh");

/** The name of the keyboard shortcut modifier to display: ⌘ on macOS, and Ctrl elsewhere. */
export const modifierKeyLabel = isMac ? "⌘" : "Ctrl";
