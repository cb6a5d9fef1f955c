import type { ReactElement } from "react";

interface SearchFieldProps {
  readonly label: string;
  readonly text: string;
  readonly setText: (text: string) => void;
}

export function SearchField({ label, text, setText }: SearchFieldProps): ReactElement {
  return (
    <span className="filter">
      <input
        type="search"
        value={text}
        onChange={(event) => setText(event.currentTarget.value)}
        placeholder={label}
        aria-label={label}
      />
    </span>
  );
}
