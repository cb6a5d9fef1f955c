import { useVirtualizer, type Range } from "@tanstack/react-virtual";
import { useRef, type ReactElement } from "react";
import { useIsInSight } from "./use-is-in-sight";

interface VirtualRowsProps<Row> {
  readonly rows: readonly Row[];
  /** Renders one table row. The returned element must have role="row" and a React key. */
  readonly renderRow: (row: Row) => ReactElement;
}

/**
 * Lists with fewer rows than this are rendered whole, so that screen readers and the browser's search can see all rows.
 */
export const minVirtualRows = 50;
const viewport = { width: 0, height: 456 };

const rowsPerBlock = 6;
const marginRows = 2;

/**
 * Lists the rows to render: the visible ones and a margin, rounded to whole blocks. The browser then lays the list out
 * once per block, and only moves it in the frames between.
 */
export function listRowsInBlocks({ startIndex, endIndex, count }: Range): number[] {
  const first = Math.max(0, Math.floor((startIndex - marginRows) / rowsPerBlock) * rowsPerBlock);
  const blockCount = Math.ceil((endIndex - startIndex + 2 * marginRows) / rowsPerBlock) + 1;
  return Array.from({ length: Math.min(count - first, blockCount * rowsPerBlock) }, (_, at) => first + at);
}

/**
 * Renders the rows of a table with the CSS class `rows`. A long list is virtualised: it scrolls inside the table, and
 * only the visible rows are rendered, which is none while the list is scrolled out of the window.
 */
export function VirtualRows<Row>({ rows, renderRow }: VirtualRowsProps<Row>): ReactElement {
  const scroller = useRef<HTMLDivElement>(null);
  const isVirtual = rows.length >= minVirtualRows;
  const virtual = useVirtualizer({
    enabled: isVirtual,
    count: rows.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => 38,
    initialRect: viewport,
    rangeExtractor: listRowsInBlocks,
  });
  const isInSight = useIsInSight(scroller, isVirtual);
  if (!isVirtual) return <>{rows.map(renderRow)}</>;
  const blocks = isInSight ? virtual.getVirtualItems() : [];
  // Whole blocks help only while the list scrolls. At rest, a poll would update twice as many rows as are visible.
  const { startIndex = 0, endIndex = rows.length } = virtual.range ?? {};
  const items = virtual.isScrolling
    ? blocks
    : blocks.filter(({ index }) => index >= startIndex - marginRows && index <= endIndex + marginRows);
  return (
    <div ref={scroller} className="virtual-rows" role="rowgroup" tabIndex={0} style={{ height: viewport.height }}>
      <div style={{ boxSizing: "border-box", height: virtual.getTotalSize(), paddingTop: items[0]?.start }}>
        {items.map(({ index }) => {
          const row = renderRow(rows[index] as Row);
          return (
            <div key={row.key} data-index={index} ref={virtual.measureElement}>
              {row}
            </div>
          );
        })}
      </div>
    </div>
  );
}
