import type { ReactElement, SVGProps } from "react";
import type { HealthLevel } from "../../../../contract/model/health";
import { useFormatter } from "./document";

/** Outlines on a grid of 16 by 16. They are drawn, because a font may lack a symbol or show it as an emoji. */
const outlines = {
  ok: "M3 8.5l3.2 3.2L13 4.5",
  critical: "M4 4l8 8M12 4l-8 8",
  degraded: "M8 2.2l6.3 11.3H1.7zM8 6.7v3M8 11.6v0",
  watch: "M1.5 8Q4 3.5 8 3.5T14.5 8Q12 12.5 8 12.5T1.5 8zM8 6.8a1.2 1.2 0 1 0 .01 0",
  unknown: "M8 1.5a6.5 6.5 0 1 0 .01 0M6.2 6.4a1.8 1.8 0 1 1 2.6 1.6Q8 8.4 8 9.1M8 11.4v0",
  question: "M5.2 5.6a2.8 2.8 0 1 1 4 2.5Q8 8.7 8 10M8 13v0",
  slow: "M8 1.5a6.5 6.5 0 1 0 .01 0M8 4.5V8l2.5 1.5",
  planned: "M2.5 3.5h11v10h-11zM5.5 2v3M10.5 2v3M2.5 7h11",
  accepted: "M8 1.5a6.5 6.5 0 1 0 .01 0M5.2 8.2l2 2 3.6-4",
  "not-applicable": "M4.5 8h7",
} as const;

interface IconProps extends Pick<SVGProps<SVGSVGElement>, "className" | "x" | "y" | "width" | "height"> {
  readonly name: keyof typeof outlines;
}

export function Icon({ name, className = name, ...place }: IconProps): ReactElement {
  return (
    <svg className={`icon ${className}`} viewBox="0 0 16 16" aria-hidden="true" {...place}>
      <path d={outlines[name]} />
    </svg>
  );
}

/** For a place where no text gives the level. */
export function LevelIcon({ level }: { readonly level: HealthLevel }): ReactElement {
  const { translate } = useFormatter();
  return (
    <span role="img" aria-label={translate(`report/level.${level}`)}>
      <Icon name={level} />
    </span>
  );
}

export function Logo(): ReactElement {
  return (
    <svg className="logo" viewBox="0 0 512 512" aria-hidden="true">
      <rect width="512" height="512" rx="96" fill="#0b3b5c" />
      <path d="M270 84v214h130C392 200 340 124 270 84z" fill="#f1f5f9" />
      <path d="M242 132v166H136c10-70 50-128 106-166z" fill="#9fc5de" />
      <path d="M84 326h344c-10 52-50 84-104 84H188c-54 0-94-32-104-84z" fill="#2dd4a7" />
      <path d="M60 446h392" stroke="#9fc5de" strokeWidth="20" strokeLinecap="round" />
    </svg>
  );
}
