// React takes time to load, so the core imports this file only when it writes a report.
export { renderHtmlReport, renderHtmlSummary } from "./cluster-report";
export { renderFleetHtml } from "./fleet-report";
export { renderReadinessHtml } from "./readiness-report";
