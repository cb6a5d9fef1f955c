import { createMessage } from "../../../../contract/i18n/message";
import { formatReportText } from "../report-text";
import { formatAlertHeadline, listNotifiableEvents, sortEventsByUrgency, truncateBytes } from "../text";
import { readErrorCode } from "./http";
import { successfulDelivery, type DeliveryResult, type OutgoingAlertMessage, type AlertService } from "./service";

const timeoutMs = 15_000;

async function sendMail({ channel, secrets, events: all, translator }: OutgoingAlertMessage): Promise<DeliveryResult> {
  const events = listNotifiableEvents(all);
  const [worst] = sortEventsByUrgency(events);
  if (worst === undefined) return successfulDelivery;
  const url = new URL(secrets.url);
  const host = url.hostname.replace(/^\[|\]$/g, "");
  const isSecure = url.protocol === "smtps:";
  const isLocal = ["localhost", "127.0.0.1", "::1"].includes(host);
  const hasLogin = url.username !== "";
  const options = {
    host,
    port: Number(url.port) || (isSecure ? 465 : 25),
    secure: isSecure,
    // Require TLS so that a password never crosses the network unencrypted. A local relay is exempt, because its
    // certificate is rarely valid for "localhost".
    requireTLS: hasLogin && !isLocal,
    ignoreTLS: isLocal && secrets.proxy === "",
    ...(hasLogin && { auth: { user: decodeURIComponent(url.username), pass: decodeURIComponent(url.password) } }),
    ...(secrets.proxy !== "" && { proxy: secrets.proxy }),
    connectionTimeout: timeoutMs,
    greetingTimeout: timeoutMs,
    socketTimeout: timeoutMs,
  };
  const more = events.length > 1 ? ` (+${events.length - 1})` : "";
  const paragraphs = events.map((event) =>
    [
      formatAlertHeadline(event, translator),
      new Date(event.at).toISOString(),
      event.type === "firing" ? event.remedy : "",
    ]
      .join("\n")
      .trim(),
  );
  const { createTransport } = await import("nodemailer");
  const { rejected, rejectedErrors = [] } = await createTransport(options).sendMail({
    from: channel.from,
    to: worst.recipients ?? channel.to,
    subject: truncateBytes(formatAlertHeadline(worst, translator), 200) + more,
    text: `${paragraphs.join("\n\n")}\n`,
    ...(worst.report && {
      subject: worst.report.title,
      text: formatReportText(worst.report, translator),
      html: worst.report.html,
    }),
  });
  if (rejected.length === 0) return successfulDelivery;
  const recipients = rejectedErrors
    .filter(({ responseCode = 0 }) => responseCode < 500)
    .flatMap((error) => ("recipient" in error ? String(error.recipient) : []));
  if (recipients.length > 0)
    return {
      outcome: "failed",
      reason: createMessage("alerts/recipients-deferred", { count: recipients.length }),
      recipients,
    };
  // A mail that only some recipients rejected counts as delivered, because a retry would send the others a duplicate.
  return { outcome: "delivered", warning: createMessage("alerts/recipients-rejected", { count: rejected.length }) };
}

export const emailAlertService: AlertService = {
  minIntervalMs: 2_000,
  countBatch: (events) => Math.min(events.length, 500),
  send: (message) =>
    sendMail(message).catch((error: unknown): DeliveryResult => {
      const code = readErrorCode(error);
      const status = error instanceof Error && "responseCode" in error ? Number(error.responseCode) : 0;
      if (!status) return { outcome: "failed", reason: createMessage("alerts/connection-failed", { code }) };
      const reason = createMessage("alerts/smtp-status", { status: String(status), code });
      // Login and TLS errors are retried, because the settings can be corrected. A 5xx response to the envelope or the
      // message is permanent.
      return { outcome: status >= 500 && ["EENVELOPE", "EMESSAGE"].includes(code) ? "rejected" : "failed", reason };
    }),
};
