/**
 * The window's saved size and position, in device-independent pixels. Losing this data is acceptable and must never
 * prevent startup.
 */
export interface WindowPlace {
  readonly width: number;
  readonly height: number;
  readonly x?: number;
  readonly y?: number;
  readonly isMaximized: boolean;
}

/** The area of a display that is available to windows. */
export interface Area {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export const smallestWindow = { width: 900, height: 600 };
const standard: WindowPlace = { width: 1440, height: 900, isMaximized: false };
/** The minimum part of the window, in pixels, that must be on a display so that the user can drag it. */
const graspPixels = 100;

/**
 * Validates saved window bounds. Uses the default size if they are invalid, and drops the position if it is not on any
 * connected display.
 */
export function fittingPlace(kept: unknown, areas: readonly Area[]): WindowPlace {
  const place = (typeof kept === "object" && kept !== null ? kept : {}) as Partial<Record<keyof WindowPlace, unknown>>;
  const { width, height, x, y } = place;
  if (!isWhole(width) || !isWhole(height)) return standard;
  const size = {
    width: Math.max(smallestWindow.width, width),
    height: Math.max(smallestWindow.height, height),
    isMaximized: place.isMaximized === true,
  };
  if (!isWhole(x) || !isWhole(y)) return size;
  const isInReach = areas.some(
    (area) =>
      x + size.width - graspPixels >= area.x &&
      x + graspPixels <= area.x + area.width &&
      y >= area.y &&
      y + graspPixels <= area.y + area.height,
  );
  return isInReach ? { ...size, x, y } : size;
}

function isWhole(value: unknown): value is number {
  return Number.isInteger(value);
}
