/**
 * The tone frequencies in hertz: three rising tones for a critical alert, one low tone for a resolved alert, and two
 * tones for an automatic recovery.
 */
const toneFrequenciesHz = { critical: [660, 880, 1_100], over: [440], "by-itself": [440, 660] } as const;
const toneSeconds = 0.18;

/** Plays an alert sound. The tones are synthesised, so no audio file or system sound theme is needed. */
export function playAlertSound(kind: keyof typeof toneFrequenciesHz): void {
  const context = new AudioContext();
  const volume = new GainNode(context, { gain: 0.2 });
  volume.connect(context.destination);
  toneFrequenciesHz[kind].forEach((frequency, at) => {
    const tone = new OscillatorNode(context, { frequency });
    tone.connect(volume);
    tone.start(context.currentTime + at * toneSeconds);
    tone.stop(context.currentTime + (at + 1) * toneSeconds);
    if (at === toneFrequenciesHz[kind].length - 1) tone.addEventListener("ended", () => void context.close());
  });
}
