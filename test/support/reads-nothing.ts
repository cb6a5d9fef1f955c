/** What a fake engine has that reads nothing and finds nothing: it is there for its recoveries. */
export const readsNothing = {
  id: "fake",
  settings: {},
  messages: { en: {}, "zh-CN": {} },
  discovery: null,
  probes: () => ({}),
  snapshot: () => ({}),
  members: () => [],
  health: [],
  balance: () => [],
  consistency: () => ({ witnesses: [], tables: [], maps: [] }),
  tolerance: () => [],
  ifGone: () => [],
  logs: null,
};
