/** Defaults for a fake engine with no probes and no findings, for tests that need only its recoveries. */
export const emptyEngineDefaults = {
  id: "fake",
  settings: {},
  messages: { en: {}, "zh-CN": {} },
  traits: {},
  discovery: null,
  reading: { probes: () => ({}), snapshot: () => ({}) },
  model: { tolerance: () => [], failureImpact: () => [] },
  views: { members: () => [], balance: () => [], consistency: () => ({ witnesses: [], tables: [], maps: [] }) },
  health: { findings: {}, logs: null },
};
