import { Button, Textarea } from "@mantine/core";
import type { ReactElement } from "react";
import { useWords } from "../../i18n/words";

interface OwnCommandProps {
  readonly command: string;
  readonly typed: string;
  readonly type: (typed: string) => void;
  /** Plans anew with what was typed. */
  readonly draw: () => void;
}

/** A command of the person's own for every server that the plan stops and starts, such as an upgrade. */
export function OwnCommand({ command, typed, type, draw }: OwnCommandProps): ReactElement {
  const { word } = useWords();
  return (
    <details className="card pad" open={command !== ""}>
      <summary>{word("ui/own-command")}</summary>
      <p className="dim" style={{ margin: "6px 0" }}>
        {word("ui/own-command.help")}
      </p>
      <Textarea
        autosize
        aria-label={word("ui/own-command")}
        classNames={{ input: "mono" }}
        placeholder="apt-get install -y --only-upgrade …"
        value={typed}
        onChange={(event) => type(event.currentTarget.value)}
        spellCheck={false}
      />
      <Button variant="default" style={{ marginTop: 8 }} disabled={typed.trim() === command} onClick={draw}>
        {word("ui/own-command.plan")}
      </Button>
    </details>
  );
}
