// The frame of every HTML report, and the parts that all of them use.
import { createContext, Fragment, use, type ReactElement, type ReactNode } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import type { Message, MessageParam } from "../../../../contract/i18n/message";
import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import type { ReportFormatter } from "../formatter";
import { reportStyle } from "./style";

const FormatterContext = createContext<ReportFormatter | null>(null);

/** Renders a self-contained page that allows no scripts or external resources. */
export function renderDocument(formatter: ReportFormatter, title: string, body: ReactNode): string {
  const markup = renderToStaticMarkup(
    <html lang={formatter.language}>
      <head>
        <meta charSet="utf-8" />
        <meta
          httpEquiv="Content-Security-Policy"
          content="default-src 'none'; style-src 'unsafe-inline'; font-src data:"
        />
        <title>{title}</title>
        <style>{reportStyle}</style>
      </head>
      <body>
        <FormatterContext value={formatter}>{body}</FormatterContext>
      </body>
    </html>,
  );
  // React escapes markup, but not the characters with which a host could hide or reverse a text.
  return `<!doctype html>\n${escapeInvisibleChars(markup)}\n`;
}

export function useFormatter(): ReportFormatter {
  const formatter = use(FormatterContext);
  if (formatter === null) throw new Error("A part of a report must be rendered with renderDocument.");
  return formatter;
}

/** The text of a code, which may come from an engine. */
export function Text({
  code,
  facts = {},
}: {
  readonly code: string;
  readonly facts?: Readonly<Record<string, MessageParam>>;
}): string {
  return useFormatter().translateMessage({ code, facts });
}

export function Section({ title, children }: { readonly title: string; readonly children: ReactNode }): ReactElement {
  return (
    <section>
      <h2>
        <Text code={title} />
      </h2>
      {children}
    </section>
  );
}

export function Title({ text, note = "" }: { readonly text: string; readonly note?: string }): ReactElement {
  return (
    <div className="section-title">
      <h2>{text}</h2>
      {note !== "" && <span>{note}</span>}
    </div>
  );
}

export function Note({ code }: { readonly code: string }): ReactElement {
  return (
    <p>
      <Text code={code} />
    </p>
  );
}

/** Says how many entries were left out, if any. */
export function Omitted({ code, count }: { readonly code: string; readonly count: number }): ReactNode {
  return (
    count > 0 && (
      <p>
        <Text code={code} facts={{ count }} />
      </p>
    )
  );
}

/** Says why something is missing, if it is. */
export function Problem({ message }: { readonly message: Message | null | undefined }): ReactNode {
  return (
    message != null && (
      <p className="missing">
        <Text {...message} />
      </p>
    )
  );
}

export function List({ lines }: { readonly lines: readonly string[] }): ReactNode {
  return (
    lines.length > 0 && (
      <ul>
        {lines.map((line, at) => (
          <li key={at}>{line}</li>
        ))}
      </ul>
    )
  );
}

export function Table({
  className,
  headers,
  children,
}: {
  readonly className?: string;
  readonly headers?: readonly string[];
  readonly children: ReactNode;
}): ReactElement {
  return (
    <table className={className}>
      {headers !== undefined && (
        <thead>
          <tr>
            {headers.map((header, at) => (
              <th key={at}>{header}</th>
            ))}
          </tr>
        </thead>
      )}
      <tbody>{children}</tbody>
    </table>
  );
}

export function Joined({ parts, by }: { readonly parts: readonly ReactNode[]; readonly by: ReactNode }): ReactNode {
  return parts.map((part, at) => (
    <Fragment key={at}>
      {at > 0 && by}
      {part}
    </Fragment>
  ));
}
