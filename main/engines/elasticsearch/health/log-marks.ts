import type { MarkedLine } from "../../api/logs";

export const searchLogMarks: readonly MarkedLine[] = [
  { mark: "start", pattern: /\] version\[\d[^\]]*\], pid\[/, sample: "[es1] version[7.17.28], pid[105], build[" },
  { mark: "stop-request", pattern: /\] stopping \.\.\.$/, sample: "[es1] stopping ..." },
];
