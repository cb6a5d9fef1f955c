/**
 * The window's saved size and position, in device-independent pixels. Losing this data is acceptable and must never
 * prevent startup.
 */
export interface WindowBounds {
  readonly width: number;
  readonly height: number;
  readonly x?: number;
  readonly y?: number;
  readonly isMaximized: boolean;
}

/** The area of a display that is available to windows. */
export interface DisplayWorkArea {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export const minWindowSize = { width: 900, height: 600 };
const defaultBounds: WindowBounds = { width: 1440, height: 900, isMaximized: false };
/** The minimum part of the window, in pixels, that must be on a display so that the user can drag it. */
const minVisiblePixels = 100;

/**
 * Validates saved window bounds. Uses the default size if they are invalid, and drops the position if it is not on any
 * connected display.
 */
export function restoreWindowBounds(saved: unknown, areas: readonly DisplayWorkArea[]): WindowBounds {
  const bounds = (typeof saved === "object" && saved !== null ? saved : {}) as Partial<
    Record<keyof WindowBounds, unknown>
  >;
  const { width, height, x, y } = bounds;
  if (!isInteger(width) || !isInteger(height)) return defaultBounds;
  const size = {
    width: Math.max(minWindowSize.width, width),
    height: Math.max(minWindowSize.height, height),
    isMaximized: bounds.isMaximized === true,
  };
  if (!isInteger(x) || !isInteger(y)) return size;
  const isOnDisplay = areas.some(
    (area) =>
      x + size.width - minVisiblePixels >= area.x &&
      x + minVisiblePixels <= area.x + area.width &&
      y >= area.y &&
      y + minVisiblePixels <= area.y + area.height,
  );
  return isOnDisplay ? { ...size, x, y } : size;
}

function isInteger(value: unknown): value is number {
  return Number.isInteger(value);
}
