/** Defaults for a fake engine with no probes and no findings, for tests that need only its recoveries. */
export const emptyEngineDefaults = {
  id: "fake",
  settings: {},
  messages: { en: {}, "zh-CN": {} },
  traits: {},
  findings: {},
  discovery: null,
  probes: () => ({}),
  snapshot: () => ({}),
  members: () => [],
  balance: () => [],
  consistency: () => ({ witnesses: [], tables: [], maps: [] }),
  tolerance: () => [],
  failureImpact: () => [],
  logs: null,
};
