import type { ReactElement } from "react";

const warningUsageRatio = 0.8;
const criticalUsageRatio = 0.95;

/** A bar for a used share from 0 to 1, which changes colour near the limit. The caller shows the value beside it. */
export function UsageBar({ share, width }: { readonly share: number; readonly width?: number }): ReactElement {
  const level = share >= criticalUsageRatio ? "critical" : share >= warningUsageRatio ? "watch" : undefined;
  const backgroundSize = `${Math.min(100, Math.ceil(share * 100))}% 100%`;
  return <span className="bar filled" data-level={level} style={{ width, backgroundSize }} aria-hidden />;
}
