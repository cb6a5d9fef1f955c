export const say = (code, facts = {}) => ({ code, facts });

export const listCodes = (messages = []) => messages.map(({ code }) => code);

export const listEffectKinds = ({ effects = [] }) => effects.map(({ kind }) => kind);

/** Builds a leader with the candidates r0, r1 and so on, each from the kinds of its shortfalls. */
export const buildGroup = (leader, ...kinds) => ({
  leader,
  evidence: [],
  candidates: kinds.map((own, at) => ({
    member: `r${at}`,
    shortfalls: own.map((kind) => ({ kind, message: say(kind) })),
  })),
});
