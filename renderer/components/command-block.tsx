import { Code } from "@mantine/core";
import type { ReactElement } from "react";
import { escapeInvisibleChars } from "../../contract/logic/escape-invisible";

/** Shows a command exactly as it is sent, without truncation. Invisible characters are displayed as code points. */
export function CommandBlock({ text }: { readonly text: string }): ReactElement {
  return (
    <Code block className="shown-command">
      {escapeInvisibleChars(text)}
    </Code>
  );
}
